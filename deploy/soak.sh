#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the chaos test for hours: three and five nodes in turn, under load, with faults and operator actions of all kinds, in
# rounds of ten minutes with different seeds. Prints one line for each round and the totals at the end.
# Stops at the first violated guarantee.
# Needs the repository and a JDK. Disk faults also need root, a C compiler and libfuse3-dev. Leaves no processes.
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

[[ $# -eq 2 && $1 == --hours && $2 =~ ^[1-9][0-9]*$ ]] || { echo "usage: $0 --hours H, for instance $0 --hours 1" >&2; exit 3; }
seconds=$(($2 * 3600))
round_seconds=600
tests=('FiveNodesTest#allFaults*' 'AllFaultsTest#allFaults*')
log=cluster-tests/target/soak.log
lines=cluster-tests/target/soak.txt

mkdir -p cluster-tests/target
: >"$lines"
rounds=0
while ((SECONDS < seconds)); do
  left=$((seconds - SECONDS))
  if ! ./mvnw -Dtest="${tests[rounds % 2]}" -Dtest.scale=full --projects cluster-tests --also-make verify -Dsurefire.failIfNoSpecifiedTests=false \
    -Dchaos.seed=$((RANDOM << 15 | RANDOM)) -Dchaos.seconds=$((left < round_seconds ? left : round_seconds)) >"$log" 2>&1; then
    grep -a '^chaos seed=' "$log" || tail -n 30 "$log"
    echo "soak: FAILED in round $((rounds + 1)) after $SECONDS s; see $log and cluster-tests/target/chaos" >&2
    exit 1
  fi
  rounds=$((rounds + 1))
  grep -a '^chaos seed=' "$log" | tee -a "$lines"
done
cluster-tests/figures.sh "$lines"
echo "soak: $rounds rounds passed in $SECONDS s"
