{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
{{- $name := include "muster.name" . }}
{{- /* Without a cluster, as in "helm template", the lookup finds nothing. */}}
{{- if not (.Capabilities.APIVersions.Has "cert-manager.io/v1") }}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt" }}
{{- fail "tls.certManager.enabled: true, but this cluster has no cert-manager; install it, or set the value to false and create the secrets of docs/reference/kubernetes.md#certificates" }}
{{- end }}
{{- end }}
{{- if not .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-root
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-authority
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }}-authority
  secretName: {{ $name }}-authority
  duration: 87600h
  # A renewal keeps the key, because cert-manager would not issue the other certificates again for a new one.
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-authority}
---
{{- end }}
# All nodes share this one. It names those of a later extension, too.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-tls
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  secretName: {{ include "muster.nodeSecret" . }}
  commonName: {{ $name }}
  dnsNames:
    {{- range concat (include "muster.serviceNames" . | fromJsonArray) .Values.tls.certManager.dnsNames }}
    - {{ quote . }}
    {{- end }}
    - "*.{{ $name }}.{{ .Release.Namespace }}"
    - "*.{{ $name }}.{{ .Release.Namespace }}.svc"
    - "*.{{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
    # Many clients accept a wildcard only before two further labels.
    {{- range until 9 }}
    - {{ $name }}-{{ . }}.{{ $name }}
    {{- end }}
  uris:
    {{- range until 9 }}
    - muster://node/{{ $name }}-{{ . }}
    {{- end }}
  usages: [server auth, client auth]
  issuerRef: {{- include "muster.issuerRef" . | nindent 4 }}
---
# Whoever has this one may do everything, see docs/operating/security.md#access.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-operator
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  secretName: {{ include "muster.operatorSecret" . }}
  commonName: operator
  usages: [client auth]
  issuerRef: {{- include "muster.issuerRef" . | nindent 4 }}
{{- end }}
