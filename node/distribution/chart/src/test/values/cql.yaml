cql:
  enabled: true
  tls: {secretName: drivers}
drainSeconds: 45
config:
  cql: {share: "off", tables: [chat.messages, chat.users]}
database:
  contactPoints: [scylla:9042]
  plaintext: true
