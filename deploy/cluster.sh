#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs a cluster of Muster nodes on this machine. Needs bash, coreutils and Java.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: cluster.sh COMMAND [N] [--dir DIR] [--nodes 3|5] [--base-port PORT] [--kept]
                  [--secure] [--checker]

  up         starts all nodes that do not run, and waits until all nodes serve
  down       stops all nodes and the checker; their data stays
  status     shows the status of each node
  leader     prints the number of the leader
  kill N     kills node N (SIGKILL)
  pause N    suspends node N (SIGSTOP); resume N continues it
  restart N  stops node N if it runs, starts it, and waits until it serves
  wipe N     kills node N and deletes its data
  logs N     prints the log of node N

  --dir DIR         the folder of the cluster (~/.local/state/muster/cluster; in the sources deploy/target/cluster)
  --nodes 3|5       the number of nodes, for the first "up" (3)
  --base-port PORT  the client port of node 1, for the first "up" (7440); each further node adds 10
  --kept            for the first "up": a keeper runs the nodes, and restarts a node that is killed or paused. It also
                    runs the units of all other manifests in DIR/units. Needs /proc.
  --secure          for the first "up": the nodes require TLS, and admit only two certificates in DIR/tls:
                    operator.pem, and local-keeper.pem for a keeper that you start
  --checker         this and each later "up" also starts a checker, which runs health checks of loopback addresses
TEXT
}

say() { echo "cluster: $*" >&2; }
fail() { say "$@"; exit "${code:-1}"; }

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
muster=$here/muster
dir=$here/target/cluster nodes='' base_port='' kept='' secure='' checker='' timeout_seconds=150
# The folder of a distribution may be read-only.
if [[ -e $here/../lib/registry-server.classpath ]]; then dir=${XDG_STATE_HOME:-${HOME:-$PWD}/.local/state}/muster/cluster; fi

port() { echo $((base_port + 10 * ($1 - 1))); }
endpoint() { echo "127.0.0.1:$(port "$1")"; }
all() { local n; for ((n = 1; n <= nodes; n++)); do "$@" "$n"; done; }
joined() { local IFS=,; echo "$*"; }
endpoints() { mapfile -t list < <(all endpoint); joined "${list[@]}"; }
member() { echo "n$1=$(endpoint "$1")"; }
ask() { "$muster" "$1" --endpoints "$2" "${@:3}"; }
keeper() { MUSTER_KEEPER_DATA=$dir/keeper "$muster" keeper "$@"; }

# Prints the start time of a process in ticks since boot. It distinguishes the process from a later one with the same
# pid. Prints nothing without /proc.
started_at() {
  local stat fields
  { stat=$(<"/proc/$1/stat"); } 2>/dev/null || return 0
  read -r -a fields <<<"${stat##*) }"
  # A process is a zombie as soon as its first thread has ended. Its ports and files are open until the last one has.
  if [[ ${fields[0]} == Z ]] && ((fields[17] <= 1)); then echo ended; else echo "${fields[19]}"; fi
}

# Sets pid and since to the process in a file. Fails if the recorded process does not exist any more.
recorded() {
  pid='' since=''
  [[ -r $1 ]] && read -r pid since <"$1" || return 1
  is_same_process
}
running() { recorded "$dir/n$1/pid"; }
is_same_process() { kill -0 "$pid" 2>/dev/null && [[ $(started_at "$pid") == "$since" ]]; }
ended() { ! is_same_process; }

signal() { running "$2" || fail "node $2 does not run"; kill "-$1" "$pid"; }

# Waits until a command succeeds. Prints a message every five seconds. usage: await DESCRIPTION COMMAND...
await() {
  local description=$1 reported=$SECONDS end=$((SECONDS + timeout_seconds))
  shift
  until "$@"; do
    ((SECONDS < end)) || return 1
    if ((SECONDS >= reported + 5)); then say "waiting for $description"; reported=$SECONDS; fi
    sleep 0.2
  done
}

configure() {
  local home=$dir/n$1 list
  mkdir -p "$home"
  mapfile -t list < <(all member)
  printf 'node: n%d\ndata: "%s/data"\npreset: local\npeers: %s\n' "$1" "$home" "$(joined "${list[@]}")" >"$home/muster.yaml"
  if [[ -n $secure ]]; then
    printf 'tls: {mode: require, ca: "%s/ca.pem", cert: "%s/n%d.pem", key: "%s/n%d-key.pem"}\n' \
      "$dir/tls" "$dir/tls" "$1" "$dir/tls" "$1" >>"$home/muster.yaml"
  fi
}

# Makes the commands of this script, and the keeper, use the certificate of the operator.
use_certificate() {
  export MUSTER_CACERT=$dir/tls/ca.pem MUSTER_CERT=$dir/tls/operator.pem MUSTER_KEY=$dir/tls/operator-key.pem
}

# Creates the certificates of all nodes and of the operator, if there are none.
create_certificates() {
  local list
  if [[ ! -e $dir/tls/ca.pem ]]; then
    mapfile -t list < <(all certificate_of)
    "$muster" tls init --dir "$dir/tls" --nodes "$(joined "${list[@]}")" >/dev/null
    "$muster" tls add --dir "$dir/tls" local-keeper >/dev/null
    touch "$dir/admit-keeper"
  fi
}
certificate_of() { echo "n$1=127.0.0.1+localhost"; }

# Admits the certificate for keepers. Only once, so that a revocation lasts.
admit_keeper() {
  [[ -e $dir/admit-keeper ]] || return 0
  local options=(--endpoints "$(endpoints)" --timeout 60s)
  if "$muster" access grant local-keeper keeper "${options[@]}" >/dev/null &&
    "$muster" access certificate local-keeper local-keeper "${options[@]}" >/dev/null; then
    rm "$dir/admit-keeper"
    say "a keeper needs: --cert $dir/tls/local-keeper.pem --key $dir/tls/local-keeper-key.pem"
  else
    say "the certificate local-keeper has no access yet; run this command again"
  fi
}

# Records that the process $2 is node N.
record() { echo "$2 $(started_at "$2")" >"$dir/n$1/pid"; }

# Replaces this process by node N.
exec_node() {
  exec "$muster" server --config "$dir/n$1/muster.yaml" >>"$dir/n$1/log" 2>&1 </dev/null
}

# Whether a program listens on the client port of node N.
answers() { (exec 3<>"/dev/tcp/127.0.0.1/$(port "$1")") 2>/dev/null; }

start() {
  if running "$1"; then return; fi
  if answers "$1"; then fail "another program uses port $(port "$1"): end it, or choose other ports with --base-port"; fi
  if [[ -n $kept ]]; then
    keeper_runs || start_keeper
    keeper start --no-wait "n$1" >/dev/null
  else
    configure "$1"
    (trap '' HUP; exec_node "$1") &
    record "$1" $!
  fi
}

# Prints the keeper's manifest of node N. It runs this script, which replaces itself by the node.
manifest() {
  printf 'kind: technical\nargv: ["%s", run, "%d", --dir, "%s"]\nready: {tcp: "%s"}\nmemory: {restarts: 0}\n' \
    "$here/cluster.sh" "$1" "$dir" "$(endpoint "$1")"
  environment
}

# Prints the environment for the manifest, because a unit does not inherit the environment of the keeper.
environment() {
  local name list=()
  for name in JAVA_HOME MUSTER_HEAP MUSTER_JAVA_OPTS; do
    if [[ -n ${!name:-} ]]; then list+=("$name: \"${!name}\""); fi
  done
  if ((${#list[@]} > 0)); then printf 'environment: {%s}\n' "$(joined "${list[@]}")"; fi
}

# Lists the units of the keeper. Hides its warnings, because it cannot reach the nodes while they start or stop.
kept_units() { keeper ps --write-out simple 2>/dev/null; }
keeper_runs() { [[ -n $kept ]] && keeper ps >/dev/null 2>&1; }

# Starts the keeper if necessary, and all of its units that were stopped.
start_keeper() {
  local unit enabled n
  if ! keeper_runs; then
    all configure
    (umask 077; mkdir -p "$dir/units"; for ((n = 1; n <= nodes; n++)); do manifest "$n" >"$dir/units/n$n.yaml"; done)
    keeper run --daemon --manifests "$dir/units" --data "$dir/keeper" --endpoints "$(endpoints)"
  fi
  while read -r unit enabled; do
    if [[ $enabled == no ]]; then keeper start --no-wait "$unit" >/dev/null; fi
  done < <(kept_units | cut -f1,7)
}

# Stops all units of the keeper, and then the keeper.
stop_keeper() {
  local unit units
  mapfile -t units < <(kept_units | cut -f1)
  for unit in "${units[@]}"; do keeper stop --no-wait "$unit" >/dev/null; done
  timeout_seconds=30 await "the keeper's units to stop" all_down || say "not all of its units have stopped"
  read -r pid <"$dir/keeper/keeper.pid"
  since=$(started_at "$pid")
  kill -TERM "$pid"
  await "the keeper to end" ended || kill -KILL "$pid"
  kept=''
}
all_down() { ! kept_units | cut -f3 | grep -qv '^down$'; }

# Sends SIGTERM to node N. SIGCONT lets a paused node receive it.
terminate() {
  if keeper_runs; then keeper stop --no-wait "n$1" >/dev/null; fi
  if running "$1"; then kill -TERM "$pid"; kill -CONT "$pid"; fi
}

stop() {
  terminate "$1"
  timeout_seconds=15 await "node $1 to stop" gone "$1" || kill -KILL "$pid"
  await "node $1 to end" gone "$1" || fail "node $1 (process $pid) cannot be ended"
}

gone() { ! running "$1"; }
fail_ended() { tail -n 20 "$dir/n$1/log" >&2; fail "node $1 ended; its log is $dir/n$1/log"; }
# Fails if node N does not run any more. A keeper restarts it, but gives up after some attempts.
alive_or_fail() {
  if running "$1"; then return; fi
  if [[ -z $kept ]] || kept_units | cut -f1,3 | grep -qx "n$1"$'\t'gave-up; then fail_ended "$1"; fi
}
# Whether node N is ready. Ignores the exit code of "status", because other nodes may be down.
ready() { grep -qx "n$1"$'\t'yes < <(ask status "$(endpoint "$1")" --write-out simple 2>/dev/null | cut -f1,6); }
serving() { alive_or_fail "$1"; ready "$1"; }
all_serving() { all alive_or_fail; ask status "$(endpoints)" >/dev/null 2>&1; }

start_checker() {
  if recorded "$dir/checker/pid"; then return; fi
  mkdir -p "$dir/checker"
  (
    trap '' HUP
    exec "$muster" checker --name local --allow '127.0.0.0/8:*' --endpoints "$(endpoints)"
  ) >>"$dir/checker/log" 2>&1 </dev/null &
  echo "$! $(started_at $!)" >"$dir/checker/pid"
  await "the checker" checker_listed || fail "the checker is not listed; its log is $dir/checker/log"
  say "a checker runs the health checks of 127.0.0.0/8"
}

checker_listed() {
  recorded "$dir/checker/pid" || fail "the checker ended; its log is $dir/checker/log"
  "$muster" services get checker.default/local --namespace muster --endpoints "$(endpoints)" >/dev/null 2>&1
}

stop_checker() {
  recorded "$dir/checker/pid" || return 0
  kill -TERM "$pid"
  timeout_seconds=15 await "the checker to end" ended || kill -KILL "$pid"
}

up() {
  if [[ -n $secure ]]; then create_certificates; fi
  if [[ -n $kept ]]; then start_keeper; else all start; fi
  await "$nodes nodes to serve" all_serving ||
    fail "not all of $(endpoints) serve after $timeout_seconds s; logs are in $dir"
  say "$nodes nodes serve at $(endpoints)"
  if [[ -n $checker || -d $dir/checker ]]; then start_checker; fi
  if [[ -n $secure ]]; then
    admit_keeper
    say "commands need: export MUSTER_CACERT=$MUSTER_CACERT MUSTER_CERT=$MUSTER_CERT MUSTER_KEY=$MUSTER_KEY"
  fi
}

down() {
  stop_checker
  if keeper_runs; then stop_keeper; fi
  all terminate
  all stop
}

kill_node() { signal KILL "$1"; await "node $1 to end" ended; }
restart() {
  stop "$1"
  start "$1"
  await "node $1 to serve" serving "$1" || fail "node $1 does not serve after $timeout_seconds s"
}
wipe() {
  if keeper_runs; then keeper stop --no-wait "n$1" >/dev/null; fi
  if running "$1"; then kill_node "$1"; fi
  rm -rf -- "${dir:?}/n$1/data"
}

# Sets found to the leader with the highest term. A former leader may not know yet that it was replaced.
find_leader() {
  local node role term highest=-1
  found=''
  while IFS=$'\t' read -r node _ role term _; do
    if [[ $role == leader ]] && ((term > highest)); then found=${node#n} highest=$term; fi
  done < <(ask status "$(endpoints)" --write-out simple 2>/dev/null)
  [[ -n $found ]]
}

leader() {
  timeout_seconds=10 await "the end of an election" find_leader || code=5 fail "no node leads"
  echo "$found"
}

[[ ${1:-} == --help || ${1:-} == -h ]] && { usage; exit; }
command='' number=''
while (($# > 0)); do
  case $1 in
    --dir) dir=$(readlink -m -- "${2:?}"); shift ;;
    --nodes) nodes=${2:?}; shift ;;
    --base-port) base_port=${2:?}; shift ;;
    --kept) kept=kept ;;
    --secure) secure=secure ;;
    --checker) checker=yes ;;
    [1-9]) number=$1 ;;
    *)
      if [[ -n $command || $1 == -* ]]; then usage >&2; code=3 fail "$1: unknown argument"; fi
      command=$1
      ;;
  esac
  shift
done

case $command in
  up | down | status | leader) [[ -z $number ]] || code=3 fail "$command takes no number" ;;
  kill | pause | resume | restart | wipe | logs | run) [[ -n $number ]] || code=3 fail "$command needs a node's number" ;;
  *) usage >&2; code=3 fail "${command:-no command}: unknown command" ;;
esac

# The first "up" sets the size and the ports of the cluster.
if [[ -r $dir/cluster ]]; then
  read -r was_nodes was_base_port options <"$dir/cluster"
  was_kept='' was_secure=''
  for option in $options; do declare "was_$option=$option"; done
  [[ ${nodes:-$was_nodes} == "$was_nodes" && ${base_port:-$was_base_port} == "$was_base_port" &&
    ${kept:-$was_kept} == "$was_kept" && ${secure:-$was_secure} == "$was_secure" ]] ||
    code=3 fail "$dir holds a cluster of $was_nodes nodes from port $was_base_port${options:+, $options}; take another --dir"
  nodes=$was_nodes base_port=$was_base_port kept=$was_kept secure=$was_secure
elif [[ $command == up ]]; then
  nodes=${nodes:-3} base_port=${base_port:-7440}
  [[ $nodes == [35] && $base_port =~ ^[0-9]{4,5}$ ]] || code=3 fail "expected: --nodes 3 or 5, --base-port a number"
  mkdir -p "$dir"
  echo "$nodes $base_port${kept:+ $kept}${secure:+ $secure}" >"$dir/cluster"
fi

if [[ -n $secure ]]; then use_certificate; fi

[[ -n $nodes ]] || fail "no cluster in $dir; start one with: cluster.sh up"
((${number:-1} <= nodes)) || code=3 fail "node $number: expected 1 to $nodes"

case $command in
  up) up ;;
  down) down ;;
  status) ask status "$(endpoints)" ;;
  leader) leader ;;
  kill) kill_node "$number" ;;
  pause) signal STOP "$number" ;;
  resume) signal CONT "$number" ;;
  restart) restart "$number" ;;
  wipe) wipe "$number" ;;
  logs) cat "$dir/n$number/log" ;;
  run) record "$number" $$; exec_node "$number" ;; # called by the keeper
esac
