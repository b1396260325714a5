#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds Muster, starts a cluster, and kills its leader: no registration is lost, and no number repeats. Then the keeper
# heals a memory leak and a crash of a service, and deploys a new version. Takes about 90 seconds after the build.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: quickstart.sh [--stop] [--dir DIR] [--base-port PORT] [--secure]

  --stop            stops the cluster at the end; otherwise it continues to run
  --dir DIR         the folder of the cluster (deploy/target/cluster)
  --base-port PORT  the client port of the first of three nodes (7440)
  --secure          the nodes require TLS, and only the operator and a keeper have access
TEXT
}

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
classes=$here/target/classes
dir=$here/target/cluster base_port=7440 stop='' kept='' secure=''
while (($# > 0)); do
  case $1 in
    --stop) stop=yes ;;
    --secure) secure=yes ;;
    --dir) dir=$(readlink -m -- "${2:?}"); shift ;;
    --base-port) base_port=${2:?}; shift ;;
    --help | -h) usage; exit ;;
    *) usage >&2; exit 3 ;;
  esac
  shift
done

step() { printf '\n%s\n' "$*" >&2; }
cluster() { "$here/cluster.sh" "$@" --dir "$dir"; }
muster() { "$here/muster" "$@" --endpoints "$endpoints"; }
program() { "$here/muster" java "$classes" dev.muster.quickstart.QuickStart "$1" "$endpoints" "${@:2}"; }

# Prints the manifest of a service that can be made to fail. Its probes outlast a busy machine. usage: demo VERSION
demo() {
  local java_home=${JAVA_HOME:+"JAVA_HOME: \"$JAVA_HOME\", "}
  cat <<TEXT
argv: ["$here/muster", java, "$classes", dev.muster.quickstart.Demo, "--port=\${port.http}"]
environment: {${java_home}JDK_JAVA_OPTIONS: -Xmx32m, DEMO_VERSION: "$1"}
register: {service: demo, version: "$1", endpoints: {http: {host: 127.0.0.1, port: auto}}}
ready: {http: "http://127.0.0.1:\${port.http}/", timeout: 5s}
alive: {http: "http://127.0.0.1:\${port.http}/", timeout: 5s, failures: 3}
memory: {restarts: 20}
TEXT
}

# Prints the version that an earlier run has deployed, or 1.
demo_version() {
  local manifest=$dir/units/demo.yaml pattern=' version: "([0-9]+)"'
  if [[ -r $manifest && $(<"$manifest") =~ $pattern ]]; then echo "${BASH_REMATCH[1]}"; else echo 1; fi
}

# Takes three numbers, and fails unless they are above all earlier ones.
highest=0
take_numbers() {
  local range first last
  range=$(muster keys next quickstart --count 3)
  read -r first last <<<"$range"
  echo "  numbers $first to $last"
  ((first > highest)) || { echo "  expected numbers above $highest" >&2; exit 1; }
  highest=$last
}

finish() {
  if [[ -n $stop ]]; then cluster down; fi
}

if [[ ! -d $classes/dev/muster/quickstart ]] || ! compgen -G "$here/target/muster-*/bin/muster" >/dev/null; then
  step "Building (only the first time; takes a few minutes with an empty Maven cache)"
  (cd -- "$(dirname -- "$here")" && ./mvnw --quiet -Dmaven.test.skip -T 2 --projects deploy --also-make package) >&2
fi

if ! compgen -G "$here/target/muster-*/cds/server-*" >/dev/null; then
  step "Creating the AOT cache for faster starts (only once)"
  "$here/muster" archive >/dev/null || true
fi

endpoints=127.0.0.1:$base_port,127.0.0.1:$((base_port + 10)),127.0.0.1:$((base_port + 20))
trap finish EXIT

# The keeper needs /proc, and a Unix socket in its folder, whose path has a maximum length.
if [[ -r /proc/self/stat ]] && ((${#dir} <= 80)); then
  kept=--kept
  step "Starting a keeper with three nodes and a service"
  version=$(demo_version)
  (umask 077; mkdir -p "$dir/units"; demo "$version" >"$dir/units/demo.yaml")
  # Deletes the state of the service, because the keeper increases its heap after each memory error.
  [[ -e $dir/keeper/keeper.pid ]] || rm -f "$dir"/keeper/units/demo*
else
  step "Starting three nodes (without a keeper: it needs /proc, and a --dir of up to 80 characters)"
fi
cluster up --checker --nodes 3 --base-port "$base_port" ${kept:+"$kept"} ${secure:+--secure}
if [[ -n $secure ]]; then
  export MUSTER_CACERT=$dir/tls/ca.pem MUSTER_CERT=$dir/tls/operator.pem MUSTER_KEY=$dir/tls/operator-key.pem
fi

step "Registering a service, and finding it through another node"
program greet

step "Checking the health of a web server that knows nothing of Muster, and stopping it"
program check

step "Taking unique numbers"
# The quick start of an earlier release has created the keyspace without a rate.
{ muster keys create quickstart --rate auto || muster keys update quickstart --rate auto; } >/dev/null
take_numbers

if [[ -n $kept ]]; then
  step "Writing registrations, killing the leader, and reading every acknowledged one from every node"
  muster drill leader-kill --yes
  muster hash --wait 30s
else
  step "Killing the leader, and starting it again"
  cluster kill "$(cluster leader)"
  muster services ls
  cluster up
fi

step "Taking numbers after the failover: none repeats"
take_numbers

if [[ -n $kept ]]; then
  step "Letting the service leak memory while a client calls it, and then killing it"
  program heal

  step "Deploying a new version of the service with \"muster keeper apply\", while a client calls it"
  demo $((version + 1)) >"$dir/units/demo.yaml"
  MUSTER_KEEPER_DATA=$dir/keeper program deploy "$here/muster" keeper apply
fi

if [[ -n $stop ]]; then
  step "Done. The cluster stops."
  exit
fi

# Prints a text as one word for a shell. An alias needs this twice, because the shell reads its value again.
quote() {
  local apostrophe="'\\''"
  if [[ $1 =~ ^[[:alnum:]_./-]+$ ]]; then printf %s "$1"; else printf "'%s'" "${1//\'/"$apostrophe"}"; fi
}

cacert=$(quote "${MUSTER_CACERT:-}") cert=$(quote "${MUSTER_CERT:-}") key=$(quote "${MUSTER_KEY:-}")
url=http${secure:+s}://127.0.0.1:$((base_port + 2))
step "Done. The cluster continues to run. Its web console is $url. Try next:"
cat >&2 <<TEXT
  export MUSTER_ENDPOINTS=$endpoints MUSTER_KEEPER_DATA=$(quote "$dir/keeper")
${secure:+  export MUSTER_CACERT=$cacert MUSTER_CERT=$cert MUSTER_KEY=$key
}  alias muster=$(quote "$(quote "$here/muster")") cluster=$(quote "$(quote "$here/cluster.sh") --dir $(quote "$dir")")
  muster status
  muster services register orders/orders-1 --endpoint grpc://10.0.0.5:8080
  muster services get orders
  curl ${secure:+--cacert $cacert --cert $cert --key $key }$url/v1/services/orders
  muster keys next quickstart
  cluster kill \$(cluster leader)
${kept:+  muster keeper ps          # kill -9 any of them
  muster services get demo  # GET /leak, /oom, /soe, /exit or /hang on its port makes it fail
  muster keeper incidents   # the leak and the deployment
}  muster events tail
  cluster down
TEXT
