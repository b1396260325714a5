#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the JMH benchmarks of single functions.
#   benchmarks/micro.sh                    # all benchmarks
#   benchmarks/micro.sh Keyspace -f 1      # with arguments for JMH
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

folder=$PWD/benchmarks/suite/target
echo "Building" >&2
./mvnw --quiet -Pbenchmarks -DskipTests --projects benchmarks/suite --also-make package >&2
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$folder/classes:$(cat "$folder/run.classpath")" org.openjdk.jmh.Main "$@"
