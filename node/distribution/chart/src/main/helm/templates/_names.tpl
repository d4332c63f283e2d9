{{- define "weir.name" -}}
{{ .Values.fullnameOverride | default (printf "%s-%s" .Release.Name .Values.region.name) }}
{{- end }}

{{- define "weir.service" -}}
{{ include "weir.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "weir.domain" -}}
{{ .Values.domain | default (include "weir.service" .) }}
{{- end }}

{{- define "weir.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "weir.name" .)) }}
{{- end }}

{{- define "weir.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{- define "weir.selector" -}}
app.kubernetes.io/name: weir
app.kubernetes.io/instance: {{ include "weir.name" . | quote }}
{{- end }}

{{- define "weir.metadata" -}}
name: {{ include "weir.name" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "weir.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
  helm.sh/chart: weir-{{ .Chart.Version }}
{{- end }}
