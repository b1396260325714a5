# Each value of the chart that adds something to its objects.
fullnameOverride: registry
replicas: 5
image: {repository: example.org/muster, digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
imagePullSecrets: [{name: example}]
settings: {dns: on, eureka: "on", events.keep-count: 10000000}
tls:
  certManager: {issuerRef: {name: company, kind: ClusterIssuer}, dnsNames: [registry.example.org]}
  secrets: {nodes: mine, operator: yours, backup: theirs}
service: {type: NodePort, annotations: {example.org/a: b}, dns: {type: NodePort, annotations: {example.org/c: d}}}
persistence: {size: 1Gi, storageClass: fast}
serviceAccountName: default
antiAffinity: preferred
nodeSelector: {disk: ssd}
tolerations: [{key: registry, operator: Exists}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}]
priorityClassName: high
commonLabels: {team: platform}
podLabels: {tier: registry}
extraEnv: [{name: MUSTER_LOG_LEVEL, value: debug}]
podMonitor: {enabled: true, services: true, labels: {release: prometheus}}
backup:
  enabled: true
  every: 1h30m
  then: |
    cp "$1" /copies
  persistence: {existingClaim: archive}
  serviceAccountName: default
  extraEnv: [{name: TARGET, value: copies}]
  extraEnvFrom: [{secretRef: {name: store}}]
  extraVolumes: [{name: copies, emptyDir: {}}]
  extraVolumeMounts: [{name: copies, mountPath: /copies}]
  initContainers:
    - name: tools
      image: example.org/tools
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
checker:
  enabled: true
  allow: ["10.1.0.0/16:5432,8008", "[fd00::/8]:*"]
  group: dmz
  services: ["*/db*"]
  targetCaConfigMap: company
  extraEnv: [{name: MUSTER_TIMEOUT, value: 10s}]
mirror:
  enabled: true
  secret: other-sites
  file:
    sites:
      - {name: east, endpoints: ["east.example.org:7440"], token-file: east.token, services: ["*/*"]}
    failover:
      orders: {below: 2}
  extraEnv: [{name: MUSTER_TIMEOUT, value: 10s}]
