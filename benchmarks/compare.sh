#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Compares Muster with etcd, ZooKeeper, Eureka, Consul and its previous release: three nodes each on the loopback interface,
# with fsync, the same load and alternating rounds.
#   benchmarks/compare.sh --quick
# Prints at the start how long it takes. docs/reference/performance.md describes the workloads. All JVMs use the JDK in JAVA_HOME.
# Its default is the newest installed JDK, as for the launcher. BENCH_HEAP is the maximum heap of each server (2g).
# BENCH_PREVIOUS is an unpacked distribution that --previous uses instead of building one.
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

has() { [[ " $arguments " == *" $1 "* ]]; }

usage() {
  cat <<'TEXT'
usage: compare.sh [--fleet] [--quick] [--smoke] [--warm-up S] [--rounds N] [--faults N] [--clients N]
                  [--watch-rate N] [--only WORK] [--system NAME] [--previous] [--lost-host] [--no-build]
                  [--dry-run]

  --fleet        the workloads that fleets feel, on one cluster for each system, with a table of ratios
  --quick        two rounds, at most 10 seconds of warm-up, and three workloads unless --only selects others:
                 less than ten minutes
  --smoke        one round, no warm-up, one second each: tests the benchmark, its figures mean nothing
  --warm-up S    the most seconds of load before the measurement of each workload (60); a warm-up ends
                 earlier when the JIT compilers take less than 5 % of the CPU time
  --watch-rate N changes a second for the watch latency at each node without a burst (20); 100 shortens
                 that measurement from 50 to 10 seconds
  --rounds N     alternating rounds (5)
  --faults N     kills and pauses of the leader, over all rounds (20)
  --clients N    clients that return (5000), that storm (10000), and that stay connected (20000)
  --only WORK    only the workload with this name, or all whose names contain it; can be repeated
  --system NAME  only this system; can be repeated
  --previous     also the previous release of Muster, built from the git history or taken from BENCH_PREVIOUS
  --lost-host    runs in a network namespace, and selects the two workloads with the loss of the leader's host
                 unless --only selects others; needs root and nft
  --no-build     uses the benchmark, the distributions and their AOT caches as they are
  --dry-run      only prints how long the run would take
  --works        prints the names of all workloads
  --charts FILE  only draws the charts of this results file again

The same command continues an interrupted run. Run nothing else meanwhile. benchmarks/target/run gets the
results, charts, and profiles by thread. etcd and Consul have to be on the PATH;
PATH=$(benchmarks/newest-etcd.sh):$PATH adds etcd of Debian unstable.
TEXT
}

arguments=$*
if has --help || has -h; then
  usage
  exit
fi
folder=$PWD/benchmarks/target
suite=$PWD/benchmarks/suite/target
eureka=$PWD/benchmarks/eureka/target
# The nodes must run with the default options of the launcher.
unset "${!MUSTER_@}" JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS

if ! has --no-build; then
  echo "Building" >&2
  ./mvnw --quiet -Pbenchmarks -DskipTests --projects benchmarks/suite,benchmarks/eureka --also-make package >&2
fi
distributions=("$PWD"/deploy/target/muster-*/)
if has --previous && [[ ${BENCH_PREVIOUS:-} ]]; then
  if [[ ! -x $BENCH_PREVIOUS/bin/muster ]]; then
    echo "BENCH_PREVIOUS: $BENCH_PREVIOUS (expected: the absolute path of a distribution, with bin/muster)" >&2
    exit 3
  fi
  previous=$BENCH_PREVIOUS
  if ! has --no-build; then
    # A copy, because the archive is written into the distribution.
    previous=$folder/previous
    rm -rf "$previous"
    mkdir -p "$previous"
    cp -R "$BENCH_PREVIOUS"/{bin,conf,lib} "$previous"
    chmod -R u+w "$previous"
  fi
  distributions+=("$previous/")
elif has --previous; then
  echo "Building the previous release, unless it exists already" >&2
  previous=$(cluster-tests/previous-release.sh)
  distributions+=("$previous/")
fi

if [[ -z ${JAVA_HOME:-} ]]; then
  JAVA_HOME=$(for jdk in /usr/lib/jvm/*; do
    [[ -x $jdk/bin/jcmd ]] && sed -n "s|^JAVA_VERSION=\"\([0-9]*\).*|\1 $jdk|p" "$jdk/release"
  done 2>/dev/null | sort -n | tail -n 1 | cut -d' ' -f2) || true
fi
export JAVA_HOME
builds=
for distribution in "${distributions[@]}"; do
  builds+="$(cat "$distribution"lib/registry-* | cksum) "
  if [[ $JAVA_HOME ]] && ! has --no-build && ! has --smoke && ! has --dry-run && ! has --works && ! has --charts; then
    echo "Creating the archive of $distribution" >&2
    "${distribution}bin/muster" archive >/dev/null
  fi
done

java=("${JAVA_HOME:?no JDK found; set JAVA_HOME to the folder of a JDK}/bin/java")
if has --lost-host; then
  # The rules that drop packets must not reach the network of the machine.
  java=(unshare --net sh -c 'ip link set lo up && exec "$@"' sh "${java[@]}" -Dbench.own-network=true)
fi

# Huge pages reduce the work of the kernel for the memory of the load generator, which shares the processors with the
# servers.
exec "${java[@]}" -Xmx4g -Xmn200m -XX:+UseParallelGC \
  -XX:+UseTransparentHugePages \
  -Dbench.folder="$folder/run" -Dbench.heap="${BENCH_HEAP:-2g}" -Dbench.builds="$builds" \
  -Dmuster.launcher="${distributions[0]}bin/muster" ${previous:+-Dprevious.launcher="$previous/bin/muster"} \
  -Deureka.classpath="$eureka/classes:$(cat "$eureka/run.classpath")" \
  -cp "$suite/classes:$(cat "$suite/run.classpath")" dev.muster.bench.Compare "$@"
