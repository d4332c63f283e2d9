fullnameOverride: messages
replicas: 9
image:
  repository: registry.example/weir
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullSecrets: [registry]
heap: 2g
javaOptions: [-XX:+UseZGC, -Xss512k]
resources:
  limits: {memory: 5Gi}
disruptionBudget: {maxUnavailable: 2}
spread: {zones: DoNotSchedule}
podLabels: {team: chat}
podAnnotations: {owner: chat}
serviceAccountName: weir
priorityClassName: high
nodeSelector: {pool: data}
tolerations:
  - {key: data, operator: Exists}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: spot, operator: DoesNotExist}]
config:
  flights: {waiters: 5000000}
  limits: {adaptive: false}
database:
  contactPoints: [scylla:9042]
