{{/* At most 40 characters, because Kubernetes makes labels of the names of StatefulSets with a hash. */}}
{{- define "muster.name" -}}
{{- $name := contains "muster" .Release.Name | ternary .Release.Name (print .Release.Name "-muster") -}}
{{- .Values.fullnameOverride | default $name | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{/*
Selects the pods of the nodes. The selector of a StatefulSet cannot be changed, and that of release 0.3.0 has only this
label. So its value also has to tell apart the clusters of one namespace.
*/}}
{{- define "muster.selector" -}}
app.kubernetes.io/name: {{ include "muster.name" . }}
{{- end }}

{{- define "muster.backupSelector" -}}
app.kubernetes.io/name: {{ include "muster.name" . }}-backup
{{- end }}

{{/* Labels that stay the same in each release, so that they replace no pod. */}}
{{- define "muster.podLabels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "muster.labels" -}}
{{ include "muster.selector" . }}
{{ include "muster.podLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "muster.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end }}

{{- define "muster.nodeSecret" -}}
{{ .Values.tls.secrets.nodes | default (print (include "muster.name" .) "-tls") }}
{{- end }}

{{- define "muster.operatorSecret" -}}
{{ .Values.tls.secrets.operator | default (print (include "muster.name" .) "-operator") }}
{{- end }}

{{- define "muster.backupSecret" -}}
{{ .Values.tls.secrets.backup | default (print (include "muster.name" .) "-backup") }}
{{- end }}

{{- define "muster.issuerRef" -}}
{{ .Values.tls.certManager.issuerRef | default (dict "name" (include "muster.name" .)) | toYaml }}
{{- end }}

{{/* A JSON list of the names of both services, from the shortest to the complete one. */}}
{{- define "muster.serviceNames" -}}
{{- $names := list -}}
{{- $namespace := print "." .Release.Namespace -}}
{{- range $service := list (include "muster.name" .) (print (include "muster.name" .) "-client") -}}
{{- range list "" $namespace (print $namespace ".svc") (print $namespace ".svc." $.Values.clusterDomain) -}}
{{- $names = append $names (print $service .) -}}
{{- end -}}
{{- end -}}
{{- toJson $names -}}
{{- end }}

{{/* The file muster.yaml of the nodes. */}}
{{- define "muster.settings" -}}
{{- $name := include "muster.name" . -}}
{{- range $key, $_ := .Values.settings -}}
{{- if regexMatch "^(node|data|peers|listen|advertise|insecure|tls(\\..*)?|http\\.monitoring)$" $key -}}
{{- fail (printf "settings.%s: the chart sets this key (expected: other keys; see the values replicas and tls)" $key) -}}
{{- end -}}
{{- end -}}
# For the commands in the pods. The nodes use MUSTER_PEERS, whose names also work in other namespaces.
peers:
  {{- range until (int .Values.replicas) }}
  - {{ $name }}-{{ . }}={{ $name }}-{{ . }}.{{ $name }}:7440
  {{- end }}
listen: 0.0.0.0:7440
http.monitoring: 0.0.0.0:7449
{{- if .Values.tls.enabled }}
tls:
  mode: require
  ca: /etc/muster/tls/ca.crt
  cert: /etc/muster/tls/tls.crt
  key: /etc/muster/tls/tls.key
{{- else }}
insecure: true
{{- $hosts := include "muster.serviceNames" . | fromJsonArray }}
{{- with get .Values.settings "http.hosts" }}
{{- $hosts = append $hosts (join "," .) }}
{{- end }}
http.hosts: {{ join "," $hosts }}
{{- end }}
{{- with .Values.tls.enabled | ternary .Values.settings (omit .Values.settings "http.hosts") }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "muster.peers" -}}
{{- $name := include "muster.name" . -}}
{{- range until (int .Values.replicas) -}}
{{ if . }},{{ end }}{{ $name }}-{{ . }}={{ $name }}-{{ . }}.{{ $name }}.$(POD_NAMESPACE).svc:7440
{{- end -}}
{{- end }}

{{/* The variables with which commands use the secret in a folder. */}}
{{- define "muster.credentials" -}}
- {name: MUSTER_CACERT, value: {{ . }}/ca.crt}
- {name: MUSTER_CERT, value: {{ . }}/tls.crt}
- {name: MUSTER_KEY, value: {{ . }}/tls.key}
{{- end }}

{{/* A source of a projected volume. Takes a list of the name of the secret and its folder. */}}
{{- define "muster.secretSource" -}}
- secret:
    name: {{ first . }}
    items:
      {{- range $key := list "ca.crt" "tls.crt" "tls.key" }}
      - {key: {{ $key }}, path: {{ last $ }}/{{ $key }}}
      {{- end }}
{{- end }}

{{/* Takes the values "persistence". */}}
{{- define "muster.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .storageClass }}
storageClassName: {{ . | quote }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}

{{/* What all pods have in common. */}}
{{- define "muster.pod" -}}
automountServiceAccountToken: false
# Variables of services have names like settings: MUSTER_PORT.
enableServiceLinks: false
{{- $security := .Values.podSecurityContext }}
{{- $openShift := toString .Values.openShift }}
{{- if or (eq $openShift "true") (and (eq $openShift "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $security = omit $security "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext: {{- toYaml $security | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ $key }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{/* What the container of a node and the one that holds it have in common. */}}
{{- define "muster.nodeContainer" -}}
{{- $resources := .Values.resources }}
{{- $needsHeap := eq (toString (($resources).limits).memory) "auto" }}
{{- if $needsHeap }}
{{- $resources = mergeOverwrite (deepCopy $resources) (dict "limits" (dict "memory" "1Gi")) }}
{{- end }}
{{- range .Values.extraEnv }}
{{- $needsHeap = and $needsHeap (ne (toString .name) "MUSTER_HEAP") }}
{{- end -}}
image: {{ include "muster.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - name: MUSTER_NODE
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - name: POD_NAMESPACE
    valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
  - {name: MUSTER_CONFIG, value: /run/settings/muster.yaml}
  {{- if $needsHeap }}
  - {name: MUSTER_HEAP, value: 256m}
  {{- end }}
  - name: MUSTER_PEERS
    value: {{ include "muster.peers" . }}
  {{- if .Values.tls.enabled }}
  # For the commands of "kubectl exec".
  {{- include "muster.credentials" "/etc/muster/operator" | nindent 2 }}
  {{- end }}
  {{- with .Values.extraEnv }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
resources: {{- toYaml $resources | nindent 2 }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
volumeMounts:
  - {name: data, mountPath: /var/lib/muster}
  - {name: settings, mountPath: /etc/muster, readOnly: true}
  - {name: kept-settings, mountPath: /run/settings}
  - {name: hold, mountPath: /run/hold, readOnly: true}
  - {name: tmp, mountPath: /tmp}
{{- end }}

{{/* The namespaces whose pods the mirrors copy from this cluster, as JSON. ["*"] if one of them is a pattern. */}}
{{- define "muster.mirrorNamespaces" -}}
{{- $all := list }}
{{- range $site := .Values.mirror.file.sites }}
{{- if eq (toString $site.kubernetes) "in-cluster" }}
{{- range $pattern := toStrings $site.services }}
{{- $all = contains "/" $pattern | ternary (splitList "/" $pattern | first | lower) "default" | append $all }}
{{- end }}
{{- else if and (hasKey $site "kubernetes") (not (hasPrefix "https://" (toString $site.kubernetes))) }}
{{- fail (printf "mirror.file.sites: kubernetes: %v (expected: in-cluster, or https://HOST:PORT of the API server)" $site.kubernetes) }}
{{- end }}
{{- end }}
{{- join "," $all | contains "*" | ternary (list "*") (uniq $all) | toJson }}
{{- end }}
