{{/* The rules that span several values, or need advice. values.schema.json has the others. */}}
{{- define "weir.check" }}
  {{- $name := include "weir.name" . }}
  {{- /* Kubernetes appends 11 characters to the name, in a label of at most 63. */}}
  {{- if not (regexMatch "^[a-z]([a-z0-9-]{0,50}[a-z0-9])?$" $name) }}
    {{- fail (printf "the name %s is not a DNS label of at most 52 characters: set fullnameOverride" $name) }}
  {{- end }}
  {{- with .Values.database }}
    {{- if not .contactPoints }}
      {{- fail "database.contactPoints is empty: list HOST[:PORT] of some database nodes" }}
    {{- end }}
    {{- if ne (empty .username) (empty .password.secretName) }}
      {{- fail "set database.username and database.password.secretName together" }}
    {{- end }}
    {{- if and .tls.clientCertificate (not .tls.secretName) }}
      {{- fail "database.tls.clientCertificate needs database.tls.secretName" }}
    {{- end }}
    {{- if and .plaintext .tls.secretName }}
      {{- fail "database.plaintext turns database.tls off: remove one" }}
    {{- end }}
  {{- end }}
  {{- if and .Values.auth.revocations (not .Values.auth.secretName) }}
    {{- fail "auth.revocations needs auth.secretName" }}
  {{- end }}
  {{- $secretFile := include "weir.secretFile" . }}
  {{- $tls := or .Values.tls.secretName .Values.tls.issuerRef }}
  {{- $cqlTls := or (.Values.cql.tls).certificateSecretName (.Values.cql.tls).secretName }}
  {{- if and .Values.insecure (or $tls $secretFile $cqlTls .Values.auth.secretName) }}
    {{- fail "insecure turns tls and auth off: remove either insecure or their values" }}
  {{- end }}
  {{- if and $secretFile $tls }}
    {{- fail "secretFile replaces tls: remove one" }}
  {{- end }}
  {{- if and .Values.cql.plaintext $cqlTls }}
    {{- fail "cql.plaintext turns cql.tls off: remove one" }}
  {{- end }}
  {{- if and $secretFile (include "weir.hasCql" .) (not (or .Values.cql.plaintext (.Values.cql.tls).certificateSecretName)) }}
    {{- fail "secretFile does not cover the CQL endpoint: set cql.tls.certificateSecretName, or cql.plaintext in a private network" }}
  {{- end }}
  {{- if eq ((.Values.cql.tls).secretName | default "") (include "weir.tlsSecret" .) }}
    {{- fail "cql.tls.secretName names the nodes' Secret: give drivers an authority of their own" }}
  {{- end }}
  {{- if and (include "weir.hasCql" .) (not (.Values.cql.tls).secretName) }}
    {{- if and .Values.database.tls.clientCertificate (or .Values.cql.plaintext (not .Values.insecure)) }}
      {{- fail "with database.tls.clientCertificate, drivers need a certificate too: serve them with TLS, and name their own authority in cql.tls.secretName" }}
    {{- else if not (or .Values.database.username .Values.insecure .Values.cql.plaintext $secretFile) }}
      {{- fail "without database.username, drivers need a certificate: name their own authority in cql.tls.secretName" }}
    {{- end }}
  {{- end }}
  {{- if and (include "weir.hasCql" .) (not (or .Values.insecure .Values.cql.plaintext .Values.database.tls.secretName .Values.database.plaintext)) }}
    {{- fail "drivers use TLS, but their passwords and rows would reach the database unencrypted: set database.tls.secretName, or database.plaintext in a private network" }}
  {{- end }}
  {{- /* A release that runs stays upgradable. NOTES.txt warns it. */}}
  {{- with include "weir.memoryShortage" . }}
    {{- if $.Release.IsInstall }}
      {{- fail . }}
    {{- end }}
  {{- end }}
  {{- if and (.Values.copy).secretName (.Values.config.copy).secrets }}
    {{- fail "copy.secretName sets config.copy.secrets: remove one" }}
  {{- end }}
  {{- with .Values.serviceMonitor }}
    {{- if and .enabled (not (or $.Values.insecure (.endpoint).authorization ((.endpoint).tlsConfig).cert)) }}
      {{- fail "the nodes would refuse Prometheus: set serviceMonitor.endpoint.authorization, or its tlsConfig.cert" }}
    {{- end }}
    {{- if and .enabled $secretFile (not (.endpoint).tlsConfig) }}
      {{- fail "Prometheus would not trust the nodes: put the output of openssl x509 -in weir.secret into a Secret, and name it in serviceMonitor.endpoint.tlsConfig.ca" }}
    {{- end }}
  {{- end }}
  {{- if and (.Values.networkPolicy).enabled .Values.remoteRegions (not (.Values.networkPolicy).regions) }}
    {{- fail "the policy would cut off remoteRegions: list their pods in networkPolicy.regions" }}
  {{- end }}
  {{- $taken := list }}
  {{- range prepend .Values.remoteRegions .Values.region }}
    {{- if or (has .name $taken) (has (int .number) $taken) }}
      {{- fail (printf "remoteRegions has %s/%d: give each region its own name and number" .name (int .number)) }}
    {{- end }}
    {{- $taken = concat $taken (list .name (int .number)) }}
  {{- end }}
{{- end }}

{{/* Fails if the heap alone fills the limit. Returns a message if the network buffers lack room. */}}
{{- define "weir.memoryShortage" }}
  {{- $limit := dig "limits" "memory" "" (.Values.resources | default dict) | toString }}
  {{- if regexMatch "^[0-9.]+[MG]i?$" $limit }}
    {{- $heap := include "weir.megabytes" .Values.heap | int }}
    {{- $room := include "weir.megabytes" $limit | int }}
    {{- if ge $heap $room }}
      {{- fail (printf "heap %s does not fit into %s: raise resources.limits.memory" .Values.heap $limit) }}
    {{- else if and (gt (mul 2 $heap) $room) (not (join " " .Values.javaOptions | contains "MaxDirectMemorySize")) }}
      {{- printf "heap %s and network buffers of that size do not fit into %s: raise resources.limits.memory to at least %dMi" .Values.heap $limit (mul 2 $heap) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "weir.megabytes" -}}
{{ mulf (regexFind "^[0-9.]+" .) (ternary 1024 1 (contains "g" (lower .))) | int }}
{{- end }}
