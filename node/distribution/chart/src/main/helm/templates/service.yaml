apiVersion: v1
kind: Service
metadata:
  {{- include "weir.metadataWith" (list . "" .Values.service) | nindent 2 }}
spec:
  # Headless, because clients choose the node for each channel.
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "weir.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 7400}
    - {name: admin, port: 7480}
    {{- if include "weir.hasCql" . }}
    - {name: cql, port: 9142}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "weir.metadataWith" (list . "-clients" .Values.clientService) | nindent 2 }}
spec:
  # Lists only ready pods. It has no admin port, so Prometheus finds each pod once.
  clusterIP: None
  selector:
    {{- include "weir.selector" . | nindent 4 }}
  ports:
    {{- if not .Values.proxy }}
    - {name: client, port: 7400}
    {{- end }}
    {{- if include "weir.hasCql" . }}
    - {name: cql, port: 9142}
    {{- end }}
