apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "muster.name" . }}
  labels: {{- include "muster.labels" . | nindent 4 }}
data:
  # The settings of all nodes. The name of each node is that of its pod.
  muster.yaml: |
    {{- include "muster.settings" . | nindent 4 }}
