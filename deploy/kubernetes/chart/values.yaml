# docs/operating/kubernetes.md in the distribution describes how to install, upgrade, resize and restore the cluster.

# The name of the StatefulSet, and the first part of all other names. It cannot be changed later.
# Default: the name of the release if that contains "muster", else RELEASE-muster.
fullnameOverride: ""

# The number of nodes, 1 to 9. To change it later, also add or remove members.
replicas: 3

image:
  # Push the image to your registry, and name it here.
  repository: muster
  # Default: the version of the chart.
  tag: ""
  # sha256:..., in place of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# For example: [{name: my-registry}]
imagePullSecrets: []

# Further keys for the nodes, see docs/reference/settings.md. For example: {preset: wan, eureka: "on", disk.reserve: 1GiB}
settings: {}

tls:
  # Without TLS, whoever reaches a pod can read and change the registry.
  enabled: true
  certManager:
    # If this is false, create the secrets below yourself.
    enabled: true
    # An issuer of yours, such as {name: company, kind: ClusterIssuer}. Whoever gets the common name "operator" from it
    # may do everything. Default: a new authority only for this cluster.
    issuerRef: {}
    # Further names in the certificate of the nodes, such as that of a load balancer.
    dnsNames: []
  # Secrets with the keys ca.crt, tls.crt and tls.key.
  secrets:
    # For all nodes, with the URI muster://node/POD of each. Default: FULLNAME-tls
    nodes: ""
    # With the common name "operator", for commands in the pods. Default: FULLNAME-operator
    operator: ""
    # With the common name "backup", only for regular backups. Default: FULLNAME-backup
    backup: ""
    # With the common name "checker", only for checkers. Default: FULLNAME-checker
    checker: ""
    # With the common name "mirror", only for mirrors. Default: FULLNAME-mirror
    mirror: ""
    # With the common name "prometheus", only for podMonitor.services. Default: FULLNAME-prometheus
    prometheus: ""

# The DNS domain of the Kubernetes cluster, for the names in certificates.
clusterDomain: cluster.local

# The service FULLNAME-client, which leads only to ready nodes.
service:
  type: ClusterIP
  annotations: {}
  # The service FULLNAME-dns, which exists while settings.dns is on.
  dns:
    type: ClusterIP
    annotations: {}

# The volume of each node. Kubernetes refuses later changes of these values.
persistence:
  size: 10Gi
  # Default: the default class.
  storageClass: ""

# The heap of a node is half of the memory limit that you set. With "auto", the heap is 256 MiB and the limit 1Gi, which leaves room
# for a command beside the node.
resources:
  requests: {cpu: 200m, memory: 512Mi}
  limits: {memory: auto}

# OpenShift assigns the ids of user and group. If this is true, runAsUser, runAsGroup and fsGroup are left out.
# "auto" asks the cluster.
openShift: auto
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
# The pods do not use the API of Kubernetes, and get no token for it.
serviceAccountName: ""

# "required": each node needs a host of its own. "preferred": nodes share a host if they must; its failure can then stop
# the cluster.
antiAffinity: required
# Replaces the rule of antiAffinity.
affinity: {}
nodeSelector: {}
tolerations: []
# A constraint without a labelSelector selects the nodes.
topologySpreadConstraints: []
priorityClassName: ""

# The times of the probes.
livenessProbe: {initialDelaySeconds: 30, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {periodSeconds: 2, timeoutSeconds: 2}

# Labels of all objects, and labels and annotations of the pods of the nodes.
commonLabels: {}
podLabels: {}
podAnnotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: "7449"
# Further variables of the nodes. For example: [{name: MUSTER_LOG_LEVEL, value: debug}]
extraEnv: []

# For the Prometheus Operator.
podMonitor:
  enabled: false
  # Also scrapes /metrics/services, which the alerts about services and hosts need. With TLS, Prometheus then needs a role.
  services: false
  labels: {}

# Regular backups to a volume of their own, by the pod FULLNAME-backup-0.
backup:
  enabled: false
  every: 24h
  keep: 30
  # A bash script that copies a backup elsewhere; $1 is its path. It gets the backup again after a failure. The image of
  # Muster has only bash and busybox: add your program by an init container and a volume, or use another image.
  then: ""
  # A whole reference to an image that is built on that of Muster. Default: the image of the nodes.
  image: ""
  persistence:
    size: 10Gi
    # Best another kind of storage than that of the nodes.
    storageClass: ""
    # A claim of yours, in place of a new one.
    existingClaim: ""
  resources:
    requests: {cpu: 50m, memory: 512Mi}
    limits: {memory: 512Mi}
  # For the script: its credentials, programs and destinations.
  serviceAccountName: ""
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  initContainers: []

# Pods that run the health checks of instances, see docs/using/checks.md.
checker:
  enabled: false
  # The networks and ports that they may probe. Required. For example: ["10.1.0.0/16:5432,8000-8999"]
  allow: []
  # A second checker confirms that a target is silent.
  replicas: 2
  group: default
  # Only the checks of these services, such as [default/billing*]. Default: all.
  services: []
  # A ConfigMap whose key ca.crt has the authorities of targets with TLS.
  targetCaConfigMap: ""
  resources:
    requests: {cpu: 100m, memory: 384Mi}
    limits: {memory: 384Mi}
  extraEnv: []

# Pods that copy the services of other sites, see docs/operating/sites.md.
mirror:
  enabled: false
  # The content of sites.yaml. Required.
  file: {}
  # A secret with the tokens and certificates for the other sites. Its keys become files beside sites.yaml.
  secret: ""
  # Whether the chart creates the roles for a site with "kubernetes: in-cluster", see docs/operating/pods.md.
  # It gives the service account muster-mirror a Role with "list" and "watch" on endpointslices in each named namespace. A
  # pattern for the namespace, such as "*/orders", needs a ClusterRole instead. With false, you grant these rights yourself.
  rbac: true
  # One is active.
  replicas: 2
  # The heap is 256 MiB whatever the limit is. For more than 50,000 copies or 28,000 addresses of pods, raise the limit and set
  # MUSTER_JAVA_OPTS in extraEnv, such as -Xmx512m. At about 35,000 addresses, whole namespaces are no longer updated.
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  extraEnv: []
