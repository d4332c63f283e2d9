apiVersion: v2
name: weir
description: One region of Weir, a proxy that protects ScyllaDB and Cassandra from hot partitions
type: application
version: "${project.version}"
appVersion: "${project.version}"
keywords: [cassandra, scylladb, chat]
