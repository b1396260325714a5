{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The value of this label becomes the name of the job.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "muster.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: monitoring
{{- end }}
