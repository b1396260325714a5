{{- if .Values.podMonitor.enabled }}
{{- $name := include "muster.name" . }}
{{- $secret := .Values.tls.secrets.prometheus | default (print $name "-prometheus") }}
{{- if and .Values.podMonitor.services .Values.tls.enabled .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-prometheus
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  secretName: {{ $secret }}
  commonName: prometheus
  usages: [client auth]
  issuerRef: {{- include "muster.issuerRef" . | nindent 4 }}
---
{{- end }}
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
    {{- if .Values.podMonitor.services }}
    - port: http
      path: /metrics/services
      # Otherwise the namespace of the pod replaces that of each service.
      honorLabels: true
      relabelings:
        - {action: replace, targetLabel: page, replacement: services}
        # A node has the same label "instance" on both pages.
        - {action: replace, sourceLabels: [__address__], regex: '(.+):\d+', targetLabel: instance, replacement: '${1}:7449'}
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ $secret }}, key: ca.crt}
        cert:
          secret: {name: {{ $secret }}, key: tls.crt}
        keySecret: {name: {{ $secret }}, key: tls.key}
      {{- end }}
    {{- end }}
{{- end }}
