# One host of a tier of proxies. Only host differs between the hosts.
# Run it with `weir node --config FILE`, or copy it to /etc/weir/node.yaml for the systemd unit.

# The node is only a CQL endpoint, on port 9142, and needs no keyspace.
messages: false
host: 10.0.0.1
# `weir secret create weir.secret` writes this file. All hosts share it.
secret-file: weir.secret

cluster:
  members: [10.0.0.1, 10.0.0.2]

cql:
  tls: {certificate: cql.pem, key: cql.key}
  # In a private network, this can replace tls. Passwords and rows then travel unencrypted.
  # plaintext: true

database:
  contact-points: [10.0.1.1, 10.0.1.2]
  username: weir
  password-file: password
  # The authority of the database's certificates. In a private network, `plaintext: true` can replace it.
  tls: {authorities: database-ca.pem}
