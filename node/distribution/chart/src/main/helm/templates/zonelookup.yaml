{{- if (include "weir.zones" . | fromYaml).lookupImage }}
{{- $role := printf "%s:%s:zone" .Release.Namespace (include "weir.name" .) }}
{{- $metadata := dict "name" $role "labels" (include "weir.metadata" . | fromYaml).labels }}
{{- if not .Values.serviceAccountName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "weir.metadata" . | nindent 2 }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }}}
subjects:
  - kind: ServiceAccount
    name: {{ .Values.serviceAccountName | default (include "weir.name" .) | quote }}
    namespace: {{ quote .Release.Namespace }}
{{- end }}
