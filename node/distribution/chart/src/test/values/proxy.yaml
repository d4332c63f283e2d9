proxy: true
secretFile: {secretName: weir-secret}
cql: {plaintext: true}
database:
  contactPoints: [scylla:9042]
