{{- if (.Values.serviceMonitor).enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "weir.metadataWith" (list . "" .Values.serviceMonitor) | nindent 2 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
  endpoints:
    {{- $endpoint := include "weir.scrape" . | fromYaml }}
    {{- $given := .Values.serviceMonitor.endpoint | default dict }}
    {{- $relabelings := concat $endpoint.relabelings ($given.relabelings | default list) }}
    {{- mustMergeOverwrite $endpoint $given (dict "relabelings" $relabelings) | list | toYaml | nindent 4 }}
{{- end }}

{{- define "weir.scrape" -}}
port: admin
interval: 15s
{{- if not .Values.insecure }}
scheme: https
tlsConfig:
  {{- if include "weir.secretFile" . }}
  # The name in every secret file's certificate. The file is no ca here, because it holds the private key.
  serverName: weir.invalid
  {{- else }}
  serverName: {{ include "weir.service" . }}
  ca:
    secret: {name: {{ include "weir.tlsSecret" . | quote }}, key: ca.crt}
  {{- end }}
{{- end }}
# The alerts rely on job and home_region, and on an instance that outlasts the pod's IP address.
relabelings:
  - {targetLabel: job, replacement: weir}
  - {targetLabel: home_region, replacement: {{ quote .Values.region.name }}}
  - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name], replacement: "${1}.{{ include "weir.domain" . }}:7480"}
{{- end }}
