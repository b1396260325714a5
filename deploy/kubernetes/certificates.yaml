# Certificates from cert-manager. Replace "default" in their names by your namespace.
# Rendered from the chart. docs/operating/kubernetes.md describes how to use this file.
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-authority
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  isCA: true
  commonName: muster-authority
  secretName: muster-authority
  duration: 87600h
  # A renewal keeps the key, because cert-manager would not issue the other certificates again for a new one.
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: muster-root}
---
# All nodes share this one. It names those of a later extension, too.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-tls
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  secretName: muster-tls
  commonName: muster
  dnsNames:
    - "muster"
    - "muster.default"
    - "muster.default.svc"
    - "muster.default.svc.cluster.local"
    - "muster-client"
    - "muster-client.default"
    - "muster-client.default.svc"
    - "muster-client.default.svc.cluster.local"
    - "*.muster.default"
    - "*.muster.default.svc"
    - "*.muster.default.svc.cluster.local"
    # Many clients accept a wildcard only before two further labels.
    - muster-0.muster
    - muster-1.muster
    - muster-2.muster
    - muster-3.muster
    - muster-4.muster
    - muster-5.muster
    - muster-6.muster
    - muster-7.muster
    - muster-8.muster
  uris:
    - muster://node/muster-0
    - muster://node/muster-1
    - muster://node/muster-2
    - muster://node/muster-3
    - muster://node/muster-4
    - muster://node/muster-5
    - muster://node/muster-6
    - muster://node/muster-7
    - muster://node/muster-8
  usages: [server auth, client auth]
  issuerRef:
    name: muster
---
# Whoever has this one may do everything, see docs/operating/security.md#access.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-operator
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  secretName: muster-operator
  commonName: operator
  usages: [client auth]
  issuerRef:
    name: muster
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster-root
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
    app.kubernetes.io/instance: "muster"
    app.kubernetes.io/version: "0.9.0"
spec:
  ca: {secretName: muster-authority}
