# The names of the pods, which keep them when their addresses change.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "muster.name" . }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 7440}
    - {name: raft, port: 7441}
    - {name: http, port: 7442}
---
# One address that leads only to ready nodes.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "muster.name" . }}-client
  labels: {{- include "muster.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 7440}
    - {name: http, port: 7442}
    {{- if has (toString .Values.settings.dns) (list "on" "true") }}
    - {name: dns, port: 7443, protocol: UDP}
    - {name: dns-tcp, port: 7443}
    {{- end }}
{{- if has (toString .Values.settings.dns) (list "on" "true") }}
---
# A patch by the client merges ports by their number alone, so an upgrade adds only one of the two ports for DNS to the service
# above. This one is created with both.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "muster.name" . }}-dns
  labels: {{- include "muster.labels" . | nindent 4 }}
  {{- with dig "dns" "annotations" dict .Values.service }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ dig "dns" "type" "ClusterIP" .Values.service }}
  selector: {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: dns, port: 7443, protocol: UDP}
    - {name: dns-tcp, port: 7443}
{{- end }}
