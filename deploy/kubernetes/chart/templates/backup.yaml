{{- if .Values.backup.enabled }}
{{- $name := print (include "muster.name" .) "-backup" }}
{{- $backup := .Values.backup }}
{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  secretName: {{ include "muster.backupSecret" . }}
  commonName: backup
  usages: [client auth]
  issuerRef: {{- include "muster.issuerRef" . | nindent 4 }}
---
{{- end }}
{{- with $backup.then }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" $ | nindent 4 }}
data:
  then: |
    #!/bin/bash
    set -euo pipefail
    {{- . | nindent 4 }}
---
{{- end }}
# A StatefulSet, because the registry knows a folder of backups by the name of its host.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: 1
  # Lets an update replace a pod that has never been ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "muster.backupSelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "muster.backupSelector" . | nindent 8 }}
        {{- include "muster.podLabels" . | nindent 8 }}
    spec:
      {{- include "muster.pod" . | nindent 6 }}
      # The first process of the pod then removes the ended processes that a script leaves behind.
      shareProcessNamespace: true
      {{- with $backup.serviceAccountName }}
      serviceAccountName: {{ . }}
      {{- end }}
      {{- with $backup.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: backup
          image: {{ $backup.image | default (include "muster.image" .) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - backup
            - run
            - /backups
            - --every={{ $backup.every }}
            - --keep={{ int $backup.keep }}
            {{- if $backup.then }}
            - --then=/run/script/then
            {{- end }}
          env:
            - {name: MUSTER_ENDPOINTS, value: "{{ include "muster.name" . }}:7440"}
            - {name: MUSTER_JAVA_OPTS, value: "-XX:MaxRAMPercentage=50"}
            {{- if .Values.tls.enabled }}
            {{- include "muster.credentials" "/etc/muster/backup" | nindent 12 }}
            {{- end }}
            {{- with $backup.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $backup.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          resources: {{- toYaml $backup.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: backups, mountPath: /backups}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.enabled }}
            - {name: certificate, mountPath: /etc/muster, readOnly: true}
            {{- end }}
            {{- if $backup.then }}
            - {name: script, mountPath: /run/script, readOnly: true}
            {{- end }}
            {{- with $backup.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.enabled }}
        - name: certificate
          projected:
            defaultMode: 0440
            sources: {{- include "muster.secretSource" (list (include "muster.backupSecret" .) "backup") | nindent 14 }}
        {{- end }}
        {{- if $backup.then }}
        - name: script
          configMap: {name: {{ $name }}, defaultMode: 0555}
        {{- end }}
        {{- with $backup.persistence.existingClaim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ . }}}
        {{- end }}
        {{- with $backup.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if not $backup.persistence.existingClaim }}
  volumeClaimTemplates:
    - metadata:
        name: backups
      spec: {{- include "muster.claim" $backup.persistence | nindent 8 }}
  {{- end }}
{{- end }}
