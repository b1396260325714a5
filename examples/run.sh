#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Starts three services that call each other by name, until Ctrl+C. usage: run.sh [PORT OF THE SHOP]
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")"
port=${1:-8080}

if [[ ! -e target/run.classpath ]]; then
  ../mvnw --file .. -Papplications -DskipTests --projects examples,deploy --also-make package
fi
if [[ -z ${MUSTER_ENDPOINTS:-} ]]; then
  ../deploy/cluster.sh up
  export MUSTER_ENDPOINTS=127.0.0.1:7440,127.0.0.1:7450,127.0.0.1:7460
fi

start() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "target/classes:$(<target/run.classpath)" "dev.muster.examples.$1" "${@:2}" &
}
trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT
trap exit INT TERM
start prices.Prices ${MUSTER_ENDPOINTS//,/ }
start orders.Orders
start shop.Shop --server.port="$port"
echo "In a few seconds, http://127.0.0.1:$port answers."
wait
