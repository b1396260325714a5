# A cluster of three nodes with TLS. docs/PACKAGES.md describes how to install, scale, upgrade and restore it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster
  labels: {app.kubernetes.io/name: muster}
data:
  # The settings of all nodes. The name of each node is that of its pod.
  muster.yaml: |
    peers:
      - muster-0=muster-0.muster:7440
      - muster-1=muster-1.muster:7440
      - muster-2=muster-2.muster:7440
    listen: 0.0.0.0:7440
    tls:
      mode: require
      ca: /etc/muster/tls/ca.crt
      cert: /etc/muster/tls/tls.crt
      key: /etc/muster/tls/tls.key
    http.monitoring: 0.0.0.0:7449
---
# The names of the pods, which keep them when their addresses change.
apiVersion: v1
kind: Service
metadata:
  name: muster
  labels: {app.kubernetes.io/name: muster}
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: muster}
  ports:
    - {name: grpc, port: 7440}
    - {name: raft, port: 7441}
    - {name: http, port: 7442}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster
  labels: {app.kubernetes.io/name: muster}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: muster}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
  labels: {app.kubernetes.io/name: muster}
spec:
  serviceName: muster
  replicas: 3
  # After a failure of all pods, none is ready before a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: muster}
  template:
    metadata:
      labels: {app.kubernetes.io/name: muster}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7449"
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Variables of services have names like settings: MUSTER_PORT.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: muster}
      containers:
        - name: muster
          image: muster:0.3.0
          env:
            - name: MUSTER_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: MUSTER_CONFIG, value: /etc/muster/muster.yaml}
            # For the commands of "kubectl exec".
            - {name: MUSTER_CACERT, value: /etc/muster/operator/ca.crt}
            - {name: MUSTER_CERT, value: /etc/muster/operator/tls.crt}
            - {name: MUSTER_KEY, value: /etc/muster/operator/tls.key}
          ports:
            - {name: grpc, containerPort: 7440}
            - {name: raft, containerPort: 7441}
            - {name: http, containerPort: 7442}
            - {name: monitoring, containerPort: 7449}
          # A node waits for free disk space and for its admission, so it has time to start.
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 200m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: muster}
              - secret:
                  name: muster-tls
                  items:
                    - {key: ca.crt, path: tls/ca.crt}
                    - {key: tls.crt, path: tls/tls.crt}
                    - {key: tls.key, path: tls/tls.key}
              - secret:
                  name: muster-operator
                  items:
                    - {key: ca.crt, path: operator/ca.crt}
                    - {key: tls.crt, path: operator/tls.crt}
                    - {key: tls.key, path: operator/tls.key}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
