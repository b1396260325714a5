# SPDX-License-Identifier: Apache-2.0
# Takes a number, and prints the instances of a service. Usage: sh follow.sh alpha:7442 beta:7442
# shellcheck shell=sh

# Asks one node after the other, and stays with the one that answers.
call() {
  path=$1
  shift
  until curl --silent --show-error --fail --max-time 3 --dump-header headers --output body "$@" "http://${nodes%% *}$path"; do
    nodes="${nodes#* }${nodes%% *} "
    sleep 1
  done
}

nodes="$* " index=0
key=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
call /v1/keyspaces/invoice/next --data '{"size":1}' --header "Idempotency-Key: $key"
echo "invoice $(sed 's/.*"first":"\([0-9]*\)".*/\1/' body)"
while true; do
  call "/v1/services/orders?wait=2s&index=$index"
  index=$(sed -n 's/^x-muster-index: *\([^ ]*\)\r$/\1/p' headers)
  echo "orders $(grep -o '"host":"[^"]*","port":[0-9]*' body | sed 's/"host":"\(.*\)","port":/\1:/' | paste -s -d ' ' -)"
done
