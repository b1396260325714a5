#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# kubectl for the pods of PodRunner, which have their files in the folder $PODS. "exec" needs a kubelet, so this script runs
# the command itself. All else goes to the program $KUBECTL.
set -euo pipefail
if [[ $1 != exec ]]; then exec "$KUBECTL" "$@"; fi
shift
input=/dev/null container=muster
while [[ $1 != -- ]]; do
  case $1 in
    --stdin) input=/dev/stdin ;;
    -c | --container) container=$2 && shift ;;
    *) pod=$PODS/$1 ;;
  esac
  shift
done
shift
if [[ $(<"$pod/container") != "$container" ]]; then
  echo "error: container not found: $container" >&2
  exit 1
fi
set -- "${@//\/var\/lib\/muster/$pod/data}"
set -- "${@//\/run\/hold/$pod/hold}"
if [[ -e $PODS/lose-output ]]; then
  "$@" | head -c -20
elif [[ $input == /dev/stdin && -e $pod/lose-input ]]; then
  head -c -20 | "$@"
else
  "$@" <"$input"
fi
