{{- $name := include "muster.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "muster.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # After a failure of all pods, none is ready before a majority runs.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and can stop a pod while another one is down. "pods.sh restart"
  # replaces the pods.
  updateStrategy:
    type: OnDelete
    # Removes what Kubernetes has added to the StatefulSet of release 0.3.0.
    rollingUpdate: null
  selector:
    matchLabels: {{- include "muster.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "muster.selector" . | nindent 8 }}
        {{- include "muster.podLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/settings: {{ include "muster.settings" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 30
      {{- include "muster.pod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ . }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      {{- $nodes := dict "matchLabels" (include "muster.selector" $ | fromYaml) }}
      topologySpreadConstraints:
        {{- range . }}
        - {{ merge (dict "labelSelector" (.labelSelector | default $nodes)) . | toYaml | nindent 10 | trim }}
        {{- end }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else if eq .Values.antiAffinity "required" }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "muster.selector" . | nindent 18 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "muster.selector" . | nindent 20 }}
        {{- end }}
      initContainers:
        # Copies the settings, because the kubelet would bring a wrong change also to the pods that are not replaced.
        # Then keeps the node from starting while pods.sh works on its volume.
        - name: hold
          command:
            - bash
            - -c
            - |
              trap "exit 1" TERM
              set -e
              if [[ ! -s /run/settings/muster.yaml ]]; then
                cat /etc/muster/muster.yaml >/run/settings/new
                mv /run/settings/new /run/settings/muster.yaml
              fi
              while [[ -e /run/hold/$MUSTER_NODE ]]; do sleep 1; done
          {{- include "muster.nodeContainer" . | nindent 10 }}
      containers:
        - name: muster
          {{- include "muster.nodeContainer" . | nindent 10 }}
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - {name: grpc, containerPort: 7440}
            - {name: raft, containerPort: 7441}
            - {name: http, containerPort: 7442}
            - {name: monitoring, containerPort: 7449}
          # Passes also while a node waits for disk space, for its peers or for its admission.
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            {{- with .Values.livenessProbe }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            {{- with .Values.readinessProbe }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- if .Values.tls.enabled }}
              {{- include "muster.secretSource" (list (include "muster.nodeSecret" .) "tls") | nindent 14 }}
              {{- include "muster.secretSource" (list (include "muster.operatorSecret" .) "operator") | nindent 14 }}
              {{- end }}
        - name: kept-settings
          emptyDir: {}
        - name: hold
          configMap: {name: {{ $name }}-hold, optional: true}
        - name: tmp
          emptyDir: {}
  # Cannot be changed, so it has no labels.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "muster.claim" .Values.persistence | nindent 8 }}
