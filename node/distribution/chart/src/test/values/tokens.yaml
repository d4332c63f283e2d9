tls:
  secretName: certificates
  issuerRef: {name: weir-ca, kind: ClusterIssuer}
auth: {secretName: weir-auth, revocations: true}
config:
  auth: {audience: chat}
database:
  contactPoints: [scylla:9042]
