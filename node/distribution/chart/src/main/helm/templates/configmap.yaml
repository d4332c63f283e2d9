{{- include "weir.check" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "weir.metadata" . | nindent 2 }}
data:
  node.yaml: |
    {{- include "weir.nodeYaml" . | nindent 4 }}
