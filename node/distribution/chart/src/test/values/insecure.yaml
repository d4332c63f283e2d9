replicas: 1
insecure: true
disruptionBudget: {enabled: false}
database:
  contactPoints: [scylla:9042]
  createReplication: {eu: 1}
