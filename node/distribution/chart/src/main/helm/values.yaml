# One release is one region. database.contactPoints has no default.
# No value holds a secret: the chart mounts existing Secrets as files.

image:
  repository: weir
  # If empty, the chart's version.
  tag: ""
  # sha256:... Replaces the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

replicas: 3

# Runs only the CQL endpoint, as weir proxy does. It needs no keyspace, unless config.cql.failover is auto or region.
proxy: false

# NAME, the name of all objects. If empty, RELEASE-REGION.
# Pod names are node ids, so NAME must differ between regions.
fullnameOverride: ""

region:
  name: eu
  # The number in message ids, 0 to 7. Each region needs a different one.
  number: 0

# The other regions in failover order, such as {name: us, number: 1, domain: weir-us.chat.svc.us.example}.
remoteRegions: []

clusterDomain: cluster.local
# Clients and other nodes reach a node at POD.DOMAIN, and DOMAIN resolves to all nodes.
# If empty, the Service's name: NAME.NAMESPACE.svc.CLUSTER_DOMAIN.
domain: ""

database:
  # HOST[:PORT] of some nodes of the region's ScyllaDB or Cassandra.
  contactPoints: []
  # If empty, the one with the region's name, or else the only one for a region 0 without remoteRegions.
  localDatacenter: ""
  keyspace: weir
  # Replicas per data centre for a missing keyspace, such as {eu-west-1: 3}. If empty, the keyspace must exist.
  createReplication: {}
  # Set both the user and its password, or neither.
  username: ""
  password:
    secretName: ""
    key: password
  tls:
    # A Secret with ca.crt. If empty, database connections are not encrypted.
    secretName: ""
    # Whether the nodes present that Secret's tls.crt and tls.key.
    clientCertificate: false
  # Lets an endpoint whose drivers use TLS reach the database without it, for a private network or a mesh.
  plaintext: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. If empty, NAME-tls.
  secretName: ""
  # A cert-manager issuer that creates this Secret, such as {name: weir-ca}.
  # Use it for Weir alone, because each of its certificates has all permissions.
  issuerRef: {}

# A Secret with the file of weir secret create. It replaces tls, and protects all ports but the CQL endpoint.
secretFile:
  secretName: ""
  key: weir.secret

auth:
  # A Secret with issuers.pem, the public keys for access tokens. If empty, callers need a certificate.
  secretName: ""
  # Whether that Secret also has revoked.txt, with revoked tokens and certificates.
  revocations: false

# Turns TLS and authentication off. For closed test networks only.
insecure: false

cql:
  # Serves CQL drivers on port 9142. A proxy always does.
  enabled: false
  # Serves drivers without TLS, for a private network or a mesh. The other ports stay protected.
  plaintext: false
  tls:
    # A Secret with the endpoint's own tls.crt and tls.key. If empty, the endpoint presents those of tls.
    certificateSecretName: ""
    # A Secret with ca.crt, the authority of the drivers' certificates. No other port accepts them.
    # Drivers need one with database.tls.clientCertificate, or with tls and without database.username.
    secretName: ""
  zones:
    # Whether a pod's zone is its rack, unless config.rack is set. The endpoint prefers replicas in its rack.
    enabled: true
    # The database's racks whose names differ from their zones', such as {eu-west-1a: rack1}.
    racks: {}
    # Kubernetes 1.35 and newer tell a pod its zone. For older ones, name an image with sh and kubectl.
    # An init container then reads the zone, and the chart adds a ClusterRole that may get nodes.
    lookupImage: ""

copy:
  # A Secret with the password and TLS files of a weir copy's target. A copy names them by their keys.
  secretName: ""

# For the Service NAME, which lists all pods. ExternalDNS and cluster meshes read these.
service:
  annotations: {}
  labels: {}
# For the Service NAME-clients, which lists the ready pods.
clientService:
  annotations: {}
  labels: {}

# The next two need the Prometheus Operator. Their labels must match its selectors.
serviceMonitor:
  enabled: false
  labels: {}
  # Further fields of the endpoint. With TLS, it needs authorization, or tlsConfig with cert and keySecret.
  # With secretFile, tlsConfig.ca must hold that file's certificate.
  endpoint: {}
# Weir's alerts. They cover all regions, so enable them once per Prometheus.
prometheusRule:
  enabled: false
  labels: {}

# Admits only this release's pods and the listed peers, such as {podSelector: {}} or {ipBlock: {cidr: 10.2.0.0/16}}.
networkPolicy:
  enabled: false
  # To the client port and the CQL endpoint.
  clients: []
  # To the admin port. Include Prometheus.
  operators: []
  # The pods of remoteRegions.
  regions: []

# How long a stopping node waits for requests. The pod's grace period follows from it.
drainSeconds: 10

# Further keys of node.yaml, such as {log: {format: json}}. Quote "on" and "off", which YAML reads as booleans.
config: {}

heap: 512m
# Added to the image's conf/jvm.options. Other commands in the pod run without them.
javaOptions: []
# The memory limit must be at least twice the heap, because network buffers can grow as large as the heap.
# -XX:MaxDirectMemorySize in javaOptions bounds them, and allows a lower limit.
resources:
  requests: {cpu: "1", memory: 1Gi}
  limits: {memory: 1536Mi}

disruptionBudget:
  enabled: true
  # A number, or a percentage such as 25%.
  maxUnavailable: 1

# What the scheduler does if it cannot spread the pods evenly: ScheduleAnyway or DoNotSchedule.
spread:
  zones: ScheduleAnyway
  hosts: ScheduleAnyway

# The remaining values pass to the pod unchanged.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
podLabels: {}
podAnnotations: {}
serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
