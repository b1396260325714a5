# Refuses to evict a pod while another one is not ready. Upgrades rely on it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "muster.name" . }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  {{- if and (eq (int .Values.replicas) 1) (semverCompare ">=1.27.0-0" .Capabilities.KubeVersion.Version) }}
  # Otherwise the only pod could not be evicted while it is not ready, and would block the drain of its host.
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels: {{- include "muster.selector" . | nindent 6 }}
