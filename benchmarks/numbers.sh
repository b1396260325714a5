#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Measures unique numbers a second in Java, Python and Node.js against one node, beside AtomicLong and PostgreSQL.
#   benchmarks/numbers.sh [--no-build] [--smoke]
# Takes about two minutes. Needs python3, node and PostgreSQL's postgres on the path; pgbench has to be beside postgres.
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

if ! postgres=$(command -v postgres); then
  echo "postgres is not on the path (expected: a folder like /usr/lib/postgresql/15/bin in PATH)" >&2
  exit 3
fi
if [[ " $* " != *" --no-build "* ]]; then
  echo "Building" >&2
  ./mvnw --quiet -Pbenchmarks -DskipTests --projects benchmarks/suite --also-make package >&2
fi
unset "${!MUSTER_@}"
suite=$PWD/benchmarks/suite/target
launchers=("$PWD"/deploy/target/muster-*/bin/muster)
rm -rf benchmarks/target/numbers
PYTHONPATH=integrations/python/src exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dbench.heap=512m \
  -Dmuster.launcher="${launchers[0]}" -Dbench.postgres="$(dirname -- "$(readlink -f -- "$postgres")")" \
  -cp "$suite/classes:$(cat "$suite/run.classpath")" dev.muster.bench.micro.NumberRates "$@"
