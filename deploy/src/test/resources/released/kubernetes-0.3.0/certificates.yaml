# The certificates of the cluster, issued and renewed by cert-manager with an authority of their own.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster-root
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-authority
spec:
  isCA: true
  commonName: muster-authority
  secretName: muster-authority
  duration: 87600h
  issuerRef: {name: muster-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster
spec:
  ca: {secretName: muster-authority}
---
# All nodes share this one. It names those of a later extension, too.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-tls
spec:
  secretName: muster-tls
  commonName: muster
  dnsNames: [muster, "*.muster"]
  uris:
    - muster://node/muster-0
    - muster://node/muster-1
    - muster://node/muster-2
    - muster://node/muster-3
    - muster://node/muster-4
  usages: [server auth, client auth]
  issuerRef: {name: muster}
---
# Whoever has this one may do everything, see docs/OPERATING.md#access.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-operator
spec:
  secretName: muster-operator
  commonName: operator
  usages: [client auth]
  issuerRef: {name: muster}
