# A backup each day, on a volume of its own.
# Rendered from the chart. docs/operating/kubernetes.md describes how to use this file.
---
# A StatefulSet, because the registry knows a folder of backups by the name of its host.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster-backup
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  serviceName: muster-backup
  replicas: 1
  # Lets an update replace a pod that has never been ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: muster-backup
  template:
    metadata:
      labels:
        app.kubernetes.io/name: muster-backup
        app.kubernetes.io/instance: "muster"
    spec:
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
      # The first process of the pod then removes the ended processes that a script leaves behind.
      shareProcessNamespace: true
      containers:
        - name: backup
          image: muster:0.9.0
          imagePullPolicy: IfNotPresent
          args:
            - backup
            - run
            - /backups
            - --every=24h
            - --keep=30
          env:
            - {name: MUSTER_ENDPOINTS, value: "muster:7440"}
            - {name: MUSTER_JAVA_OPTS, value: "-XX:MaxRAMPercentage=50"}
            - {name: MUSTER_CACERT, value: /etc/muster/backup/ca.crt}
            - {name: MUSTER_CERT, value: /etc/muster/backup/tls.crt}
            - {name: MUSTER_KEY, value: /etc/muster/backup/tls.key}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: backups, mountPath: /backups}
            - {name: tmp, mountPath: /tmp}
            - {name: certificate, mountPath: /etc/muster, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: certificate
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: muster-backup
                  items:
                    - {key: ca.crt, path: backup/ca.crt}
                    - {key: tls.crt, path: backup/tls.crt}
                    - {key: tls.key, path: backup/tls.key}
  volumeClaimTemplates:
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-backup
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  secretName: muster-backup
  commonName: backup
  usages: [client auth]
  issuerRef:
    name: muster
