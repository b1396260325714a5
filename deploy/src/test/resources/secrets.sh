#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Does the work of cert-manager: creates the secrets of the chart in the current namespace, with the names that its certificate of the
# nodes asks for. Keeps the keys in the current directory. usage: secrets.sh CHART NAMESPACE
set -euo pipefail
key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
openssl req -x509 "${key[@]}" -subj /CN=muster-authority -out ca.crt -keyout ca.key 2>/dev/null

# usage: issue SECRET COMMON_NAME EXTENSION...
issue() {
  local extensions=("${@:3}" basicConstraints=CA:FALSE)
  openssl req -new "${key[@]}" -subj "/CN=$2" -keyout tls.key 2>/dev/null |
    openssl x509 -req -CA ca.crt -CAkey ca.key -days 90 -extfile <(printf '%s\n' "${extensions[@]}") -out tls.crt 2>/dev/null
  kubectl create secret generic "$1" --from-file=ca.crt,tls.crt,tls.key
}

names=$(helm template muster "$1" --namespace "$2" --show-only templates/certificates.yaml | kubectl create --dry-run=client --filename - \
  --output 'go-template={{range .spec.dnsNames}}DNS:{{.}},{{end}}{{range .spec.uris}}URI:{{.}},{{end}}')
issue muster-tls muster extendedKeyUsage=serverAuth,clientAuth "subjectAltName=${names%,}"
for client in operator mirror; do issue "muster-$client" $client extendedKeyUsage=clientAuth; done
