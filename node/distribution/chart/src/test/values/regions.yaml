region: {name: "no", number: 2}
clusterDomain: no.internal
domain: weir.no.example
remoteRegions:
  - {name: us, number: 1, domain: weir.us.example}
  - {name: eu, number: 0, domain: weir.eu.example}
tls:
  issuerRef: {name: weir-ca}
database:
  contactPoints: [scylla:9042]
  createReplication: {eu: 3, "no": 2, us: 3}
