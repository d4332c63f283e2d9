database:
  contactPoints: [scylla:9042]
