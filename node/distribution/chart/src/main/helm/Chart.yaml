apiVersion: v2
name: weir
description: One region of Weir, a data service for chat messages on ScyllaDB or Cassandra
type: application
version: "${project.version}"
appVersion: "${project.version}"
keywords: [cassandra, scylladb, chat]
