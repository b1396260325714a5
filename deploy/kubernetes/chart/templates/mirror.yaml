{{- if .Values.mirror.enabled }}
{{- $name := print (include "muster.name" .) "-mirror" }}
{{- $mirror := .Values.mirror }}
{{- $secret := .Values.tls.secrets.mirror | default $name }}
{{- $readsPods := include "muster.mirrorNamespaces" . | fromJsonArray }}
{{- if not $mirror.file.sites }}
{{- fail "mirror.file.sites: empty (expected: the other sites, see docs/operating/sites.md)" }}
{{- end }}
{{- range $site := $mirror.file.sites }}
{{- range $key, $file := pick $site "token-file" "cacert" "cert" "key" }}
{{- if not (or $mirror.secret (contains "/" $file)) }}
{{- fail (printf "mirror.secret: empty (expected: a secret with the key %s, the %s of the site %s)" $file $key $site.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  secretName: {{ $secret }}
  commonName: mirror
  usages: [client auth]
  issuerRef: {{- include "muster.issuerRef" . | nindent 4 }}
---
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
data:
  sites.yaml: | {{- toYaml $mirror.file | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  replicas: {{ int $mirror.replicas }}
  # A mirror has no port for a readiness probe. An update stops at a pod that ends within this time.
  minReadySeconds: 20
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  template:
    metadata:
      # A mirror reads its file only when it starts.
      annotations: {checksum/sites: {{ toYaml $mirror.file | sha256sum | quote }}}
      labels:
        app.kubernetes.io/name: {{ $name }}
        {{- include "muster.podLabels" . | nindent 8 }}
    spec:
      {{- include "muster.pod" . | nindent 6 }}
      {{- if $readsPods }}
      serviceAccountName: {{ $name }}
      {{- end }}
      # The second mirror has to outlast the host of the first.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: {{ $name }}}
      {{- if .Values.tls.enabled }}
      initContainers:
        # Without its role a mirror exits with 4, and Kubernetes would restart it with growing pauses.
        # 2 means that no node serves yet, as in a new installation.
        - name: await-role
          image: {{ include "muster.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - bash
            - -c
            - |
              trap "exit 1" TERM
              until muster services get mirror.lease --namespace muster >/dev/null || (($? != 4 && $? != 2)); do sleep 10 & wait; done
          env:
            - {name: MUSTER_ENDPOINTS, value: "{{ include "muster.name" . }}:7440"}
            {{- include "muster.credentials" "/etc/muster/mirror" | nindent 12 }}
            {{- with $mirror.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- toYaml $mirror.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
      {{- end }}
      containers:
        - name: mirror
          image: {{ include "muster.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [mirror, /etc/muster/sites.yaml]
          env:
            - {name: MUSTER_ENDPOINTS, value: "{{ include "muster.name" . }}:7440"}
            {{- if .Values.tls.enabled }}
            {{- include "muster.credentials" "/etc/muster/mirror" | nindent 12 }}
            {{- end }}
            {{- with $mirror.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- toYaml $mirror.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
            {{- if $readsPods }}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- with $mirror.secret }}
              - secret: {name: {{ quote . }}}
              {{- end }}
              {{- if .Values.tls.enabled }}
              {{- include "muster.secretSource" (list $secret "mirror") | nindent 14 }}
              {{- end }}
        {{- if $readsPods }}
        # Kubernetes renews both files. Unlike those of the automatic mount, they are not readable for all users.
        - name: account
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
{{- end }}
