{{/* node.yaml. The keys that differ between pods are variables in statefulset.yaml. */}}
{{- define "weir.nodeYaml" -}}
{{ mustMergeOverwrite (deepCopy .Values.config) (include "weir.derivedKeys" . | fromYaml) | toYaml }}
{{- end }}

{{/* Empty unless the nodes serve CQL drivers. */}}
{{- define "weir.hasCql" -}}
{{ if or .Values.proxy .Values.cql.enabled }}true{{ end }}
{{- end }}

{{/* The path of the file of weir secret create, if the release has one. --reuse-values may omit the key. */}}
{{- define "weir.secretFile" -}}
{{ if (.Values.secretFile).secretName }}/etc/weir/secret/{{ .Values.secretFile.key | default "weir.secret" }}{{ end }}
{{- end }}

{{- define "weir.derivedKeys" -}}
region: {{ .Values.region.name | quote }}
ids:
  region: {{ .Values.region.number }}
listen: 0.0.0.0:7400
admin:
  listen: 0.0.0.0:7480
drain:
  timeout: {{ .Values.drainSeconds }}s
cluster:
  discovery: dns
  dns-name: {{ include "weir.service" . }}

{{- if .Values.proxy }}
messages: false
{{- end }}

{{- if include "weir.hasCql" . }}
cql:
  listen: 0.0.0.0:9142
  {{- if .Values.cql.plaintext }}
  plaintext: true
  {{- else if or (.Values.cql.tls).certificateSecretName (.Values.cql.tls).secretName }}
  tls:
    {{- if .Values.cql.tls.certificateSecretName }}
    certificate: /etc/weir/cql-certificate/tls.crt
    key: /etc/weir/cql-certificate/tls.key
    {{- end }}
    {{- if .Values.cql.tls.secretName }}
    authorities: /etc/weir/cql-tls/ca.crt
    {{- end }}
  {{- end }}
{{- end }}

{{- if (.Values.copy).secretName }}
copy:
  secrets: /etc/weir/copy
{{- end }}

{{- if .Values.insecure }}
insecure: true
{{- else if include "weir.secretFile" . }}
secret-file: {{ include "weir.secretFile" . }}
{{- else }}
server:
  tls:
    certificate: /etc/weir/tls/tls.crt
    key: /etc/weir/tls/tls.key
    authorities: /etc/weir/tls/ca.crt
{{- end }}

{{- if .Values.auth.secretName }}
auth:
  keys: /etc/weir/auth/issuers.pem
  {{- if .Values.auth.revocations }}
  revoked: /etc/weir/auth/revoked.txt
  {{- end }}
{{- end }}

{{- if .Values.remoteRegions }}
{{- $peers := list }}
{{- range .Values.remoteRegions }}
{{- $peers = append $peers (printf "%s/%d = dns:%s" .name (int .number) .domain) }}
{{- end }}
regions:
  peers: {{ join "; " $peers }}
bridge:
  members: {{ .Values.region.name }}/{{ .Values.region.number }} = dns:{{ include "weir.service" . }}; {{ join "; " $peers }}
{{- end }}

{{- with .Values.database }}
database:
  contact-points: {{ toJson .contactPoints }}
  local-datacenter: {{ .localDatacenter | default "" | quote }}
  keyspace: {{ .keyspace | quote }}
  {{- with .createReplication }}
  create-replication:
    {{- range $datacenter, $replicas := . }}
    - "{{ $datacenter }}={{ $replicas }}"
    {{- end }}
  {{- end }}
  {{- if .username }}
  username: {{ .username | quote }}
  password-file: /etc/weir/database/{{ .password.key }}
  {{- end }}
  {{- if .plaintext }}
  plaintext: true
  {{- end }}
  {{- if .tls.secretName }}
  tls:
    authorities: /etc/weir/database-tls/ca.crt
    {{- if .tls.clientCertificate }}
    certificate: /etc/weir/database-tls/tls.crt
    key: /etc/weir/database-tls/tls.key
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The Secrets behind those files, by directory. If keys are listed, only those reach the pod. */}}
{{- define "weir.secrets" -}}
{{- if include "weir.secretFile" . }}
secret:
  name: {{ quote .Values.secretFile.secretName }}
  keys: [{{ include "weir.secretFile" . | base | quote }}]
{{- else if not .Values.insecure }}
tls:
  name: {{ include "weir.tlsSecret" . | quote }}
  keys: [tls.crt, tls.key, ca.crt]
{{- end }}
{{- if and (include "weir.hasCql" .) (.Values.cql.tls).secretName }}
cql-tls:
  name: {{ quote .Values.cql.tls.secretName }}
  keys: [ca.crt]
{{- end }}
{{- if and (include "weir.hasCql" .) (.Values.cql.tls).certificateSecretName }}
cql-certificate:
  name: {{ quote .Values.cql.tls.certificateSecretName }}
  keys: [tls.crt, tls.key]
{{- end }}
{{- with (.Values.copy).secretName }}
copy:
  name: {{ quote . }}
{{- end }}
{{- with .Values.auth.secretName }}
auth:
  name: {{ quote . }}
  keys: [issuers.pem{{ if $.Values.auth.revocations }}, revoked.txt{{ end }}]
{{- end }}
{{- with .Values.database.password.secretName }}
database:
  name: {{ quote . }}
  keys: [{{ quote $.Values.database.password.key }}]
{{- end }}
{{- with .Values.database.tls.secretName }}
database-tls:
  name: {{ quote . }}
  keys: [ca.crt{{ if $.Values.database.tls.clientCertificate }}, tls.crt, tls.key{{ end }}]
{{- end }}
{{- end }}

{{/* cql.zones, if the pods take their racks from their zones. */}}
{{- define "weir.zones" -}}
{{- if and (include "weir.hasCql" .) (.Values.cql.zones).enabled (not .Values.config.rack) }}
{{- toYaml .Values.cql.zones }}
{{- end }}
{{- end }}

{{/* The shell's steps before the node starts. Most releases need none. */}}
{{- define "weir.startSteps" -}}
{{- $zones := include "weir.zones" . | fromYaml }}
{{- if $zones.lookupImage }}read -r WEIR_RACK < /tmp/zone; {{ end }}
{{- with $zones.racks }}case "$WEIR_RACK" in {{ range $zone, $rack := . }}{{ quote $zone }}) WEIR_RACK={{ quote $rack }};; {{ end }}esac; {{ end }}
{{- /* Only the node gets the options. Commands in the pod would inherit the container's WEIR_JAVA_OPTS. */}}
{{- if .Values.javaOptions }}export WEIR_JAVA_OPTS="$WEIR_JAVA_OPTS $NODE_JAVA_OPTS"; {{ end }}
{{- end }}
