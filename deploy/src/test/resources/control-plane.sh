#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The control plane of Kubernetes on loopback, without a scheduler and kubelets. Keeps its files in the current folder, and
# uses three ports. Ends when its standard input ends. The lines "kill" and "start" there do that to the API server.
# In a private network, ADDRESS replaces loopback, and API_OPTIONS has further options of the API server.
# usage: control-plane.sh PORT TOKEN [OPTION OF THE CONTROLLER MANAGER...]
set -euo pipefail
port=$1 token=$2 store=http://127.0.0.1:$(($1 + 1)) peer=http://127.0.0.1:$(($1 + 2))
address=${ADDRESS:-127.0.0.1}
read -ra api_options <<<"${API_OPTIONS:-}"
trap 'kill -9 $(jobs -p); wait' EXIT

openssl genrsa -out account.key 2048
echo "$token,test,1,system:masters" >tokens.csv
export KUBECONFIG=$PWD/kubeconfig
cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$address:$port", certificate-authority: $PWD/certs/apiserver.crt}}]
users: [{name: test, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
END

etcd --data-dir etcd --listen-client-urls "$store" --advertise-client-urls "$store" --listen-peer-urls "$peer" \
  --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" >etcd.log 2>&1 &
start_server() {
  kube-apiserver --etcd-servers "$store" --bind-address "$address" --advertise-address "$address" --secure-port "$port" \
    --cert-dir certs --endpoint-reconciler-type none --service-cluster-ip-range 198.51.100.0/24,2001:db8:1::/112 \
    --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer https://127.0.0.1 \
    --service-account-key-file account.key --service-account-signing-key-file account.key "${api_options[@]}" \
    >>apiserver.log 2>&1 &
  server=$! SECONDS=0
  until kubectl get --raw /readyz --cache-dir cache >/dev/null 2>&1; do
    if ! kill -0 "$server" || ((SECONDS > 180)); then
      tail etcd.log apiserver.log >&2
      exit 1
    fi
    sleep 1
  done
}
start_server
kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
  --controllers statefulset,disruption,serviceaccount "${@:3}" >controllers.log 2>&1 &

# Kinds of other projects that the chart uses, without their schemas. usage: define GROUP KIND
define() {
  kubectl create --cache-dir cache --filename - >&2 <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${2,,}s.$1}
spec:
  group: $1
  names: {kind: $2, plural: ${2,,}s}
  scope: Namespaced
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
END
}
define cert-manager.io Issuer
define cert-manager.io Certificate
define monitoring.coreos.com PodMonitor
kubectl wait --cache-dir cache --for condition=Established --all customresourcedefinitions >&2
echo ready
while read -r order; do
  case $order in
    kill)
      kill -9 "$server"
      wait "$server" || true
      ;;
    start) start_server ;;
  esac
  echo ready
done
