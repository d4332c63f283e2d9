database:
  contactPoints: [scylla-0:9142, "[fd00::7]:9142"]
  localDatacenter: eu-west-1
  keyspace: chat
  username: "007"
  password: {secretName: scylla-users, key: weir}
  tls: {secretName: certificates, clientCertificate: true}
config:
  database:
    tls: {verify-hosts: false}
