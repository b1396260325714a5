# A cluster of three nodes with TLS.
# Rendered from the chart. docs/operating/kubernetes.md describes how to use this file.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
data:
  # The settings of all nodes. The name of each node is that of its pod.
  muster.yaml: |
    # For the commands in the pods. The nodes use MUSTER_PEERS, whose names also work in other namespaces.
    peers:
      - muster-0=muster-0.muster:7440
      - muster-1=muster-1.muster:7440
      - muster-2=muster-2.muster:7440
    listen: 0.0.0.0:7440
    http.monitoring: 0.0.0.0:7449
    tls:
      mode: require
      ca: /etc/muster/tls/ca.crt
      cert: /etc/muster/tls/tls.crt
      key: /etc/muster/tls/tls.key
---
# The names of the pods, which keep them when their addresses change.
apiVersion: v1
kind: Service
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: muster
  ports:
    - {name: grpc, port: 7440}
    - {name: raft, port: 7441}
    - {name: http, port: 7442}
---
# One address that leads only to ready nodes.
apiVersion: v1
kind: Service
metadata:
  name: muster-client
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: muster
  ports:
    - {name: grpc, port: 7440}
    - {name: http, port: 7442}
---
# Refuses to evict a pod while another one is not ready. Upgrades rely on it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: muster
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  serviceName: muster
  replicas: 3
  # After a failure of all pods, none is ready before a majority runs.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and can stop a pod while another one is down. "pods.sh restart"
  # replaces the pods.
  updateStrategy:
    type: OnDelete
    # Removes what Kubernetes has added to the StatefulSet of release 0.3.0.
    rollingUpdate: null
  selector:
    matchLabels:
      app.kubernetes.io/name: muster
  template:
    metadata:
      labels:
        app.kubernetes.io/name: muster
        app.kubernetes.io/instance: "muster"
      annotations:
        checksum/settings: 2690584581c334fab0132c5c8ca8eb82710b3218d47c7fcb5a4e793f37f4988d
        prometheus.io/port: "7449"
        prometheus.io/scrape: "true"
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Variables of services have names like settings: MUSTER_PORT.
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: muster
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
          image: muster:0.9.0
          imagePullPolicy: IfNotPresent
          env:
            - name: MUSTER_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: MUSTER_CONFIG, value: /run/settings/muster.yaml}
            - name: MUSTER_PEERS
              value: muster-0=muster-0.muster.$(POD_NAMESPACE).svc:7440,muster-1=muster-1.muster.$(POD_NAMESPACE).svc:7440,muster-2=muster-2.muster.$(POD_NAMESPACE).svc:7440
            # For the commands of "kubectl exec".
            - {name: MUSTER_CACERT, value: /etc/muster/operator/ca.crt}
            - {name: MUSTER_CERT, value: /etc/muster/operator/tls.crt}
            - {name: MUSTER_KEY, value: /etc/muster/operator/tls.key}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 200m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
            - {name: kept-settings, mountPath: /run/settings}
            - {name: hold, mountPath: /run/hold, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: muster
          image: muster:0.9.0
          imagePullPolicy: IfNotPresent
          env:
            - name: MUSTER_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: MUSTER_CONFIG, value: /run/settings/muster.yaml}
            - name: MUSTER_PEERS
              value: muster-0=muster-0.muster.$(POD_NAMESPACE).svc:7440,muster-1=muster-1.muster.$(POD_NAMESPACE).svc:7440,muster-2=muster-2.muster.$(POD_NAMESPACE).svc:7440
            # For the commands of "kubectl exec".
            - {name: MUSTER_CACERT, value: /etc/muster/operator/ca.crt}
            - {name: MUSTER_CERT, value: /etc/muster/operator/tls.crt}
            - {name: MUSTER_KEY, value: /etc/muster/operator/tls.key}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 200m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
            - {name: kept-settings, mountPath: /run/settings}
            - {name: hold, mountPath: /run/hold, readOnly: true}
            - {name: tmp, mountPath: /tmp}
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - {name: grpc, containerPort: 7440}
            - {name: raft, containerPort: 7441}
            - {name: http, containerPort: 7442}
            - {name: monitoring, containerPort: 7449}
          # Passes also while a node waits for disk space, for its peers or for its admission.
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            failureThreshold: 6
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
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
        - name: kept-settings
          emptyDir: {}
        - name: hold
          configMap: {name: muster-hold, optional: true}
        - name: tmp
          emptyDir: {}
  # Cannot be changed, so it has no labels.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
