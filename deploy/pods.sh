#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Operates a cluster in Kubernetes with kubectl. See --help and docs/operating/kubernetes.md.
#
# An upgrade evicts the pods one by one. For a repair, an init container holds the node, so no object of Helm changes.
# Rejected: a rolling update (ignores the budget); ordered pod management (the first pod would wait for a majority for
# ever); an operator or hook (needs rights on the API); repairs that patch the StatefulSet (tools undo that) or delete
# claims (a bad backup then leaves nothing).
set -euo pipefail
umask 077

usage() {
  cat <<'END'
Usage: pods.sh COMMAND [OPTION...]
Operates a cluster of the chart or the manifests. No command deletes a volume.

  restart [--all]      Replaces the pods with a former image or former settings, or all pods, one at a time. Stops no
                       node while another one is down. Refuses a cluster before 0.8.0, or below feature level 6.
  restart --at-once    Replaces all pods at the same time. The cluster does not serve until they run again.
  save FILE            Saves a backup on this machine through a forwarded port, and verifies it.
  restore FILE [--yes] Verifies the backup, stops all nodes, and starts a new cluster from it. The former data stay on
                       each volume, in before-restore. Needs --yes if a pod is ready.
  recover POD FILE [--up-to-damage]
                       Makes a backup of the volume of a pod that is not ready, after the loss of the other volumes.
  rejoin POD           Lets a node with damaged data (exit code 77) join again without them, if a majority serves.
  release              Starts the nodes that a failed or killed command has left stopped.

  -n, --namespace NAME Default: that of kubectl.
  --context NAME       Default: that of kubectl.
  --name NAME          The name of the StatefulSet. Default: muster
  --wait SECONDS       The longest wait for each step. Default: 300

Exit codes: 0 done, 3 wrong arguments, 4 refused, 5 the cluster is not healthy, 7 the backup is damaged.
A failure of kubectl or muster gives the exit code of that program.
END
}

readonly invalid=3 refused=4 not_healthy=5 data=/var/lib/muster
# As in the class RollingUpgrade.
readonly previous_release=0.8.0 lowest_level=6
readonly lost_host='docs/operating/kubernetes-backup.md#a-host-is-lost'
launcher=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/muster
name=muster patience=300 flag='' kubectl=(kubectl) words=()

say() { echo "pods: $*" >&2; }

# usage: fail CODE MESSAGE...
fail() {
  say "${@:2}"
  exit "$1"
}

# ---- Kubernetes ------------------------------------------------------------------------------------------------------

kube() { "${kubectl[@]}" "$@"; }

# Prints a field of an object; nothing if there is no such object. usage: field KIND/NAME PATH
field() { kube get "$1" --ignore-not-found --output "jsonpath={$2}"; }

# Repeats a command until it succeeds. usage: await WHAT COMMAND...
await() {
  local end=$((SECONDS + patience)) output
  until output=$("${@:2}" 2>&1); do
    ((SECONDS < end)) || fail $not_healthy "waited $patience s for $1${output:+:$'\n'$output}"
    sleep 1
  done
}

# Sets pods to the names of all pods that should exist, the last one first.
find_pods() {
  local count
  count=$(field "statefulset/$name" .spec.replicas)
  [[ -n $count ]] || fail $invalid "there is no StatefulSet $name (expected: --namespace and --name of the cluster)"
  ((count > 0)) || fail $refused "the StatefulSet $name has no pods (expected: one replica for each node)"
  pods=()
  while ((count-- > 0)); do pods+=("$name-$count"); done
}

require_current_manifests() {
  local strategy
  strategy=$(field "statefulset/$name" .spec.updateStrategy.type)
  [[ $strategy == OnDelete ]] || fail $refused "the StatefulSet $name has the update strategy $strategy" \
    "(expected: OnDelete); apply the chart or the manifests of this release first"
}

require_pod() {
  [[ " ${pods[*]} " == *" $1 "* ]] || fail $invalid "POD: $1 (expected: one of ${pods[*]})"
}

# Sets ready to the ready pods and unready to the others. A pod that is being deleted is not ready.
sort_pods() {
  local pod states template='{range .items[*]}{.metadata.name}={.metadata.deletionTimestamp}'
  template+='{.status.conditions[?(@.type=="Ready")].status} {end}'
  states=$(kube get pods --selector "app.kubernetes.io/name=$name" --output "jsonpath=$template") || return
  ready='' unready=''
  for pod in "${pods[@]}"; do
    if [[ " $states" == *" $pod=True "* ]]; then ready+="$pod "; else unready+="$pod "; fi
  done
}

is_ready() { sort_pods && [[ " $ready" == *" $1 "* ]]; }

all_are_ready() {
  sort_pods || return
  [[ -z $unready ]] || { echo "not ready: ${unready% }; if a host is lost, see $lost_host" && return 1; }
}

# A pod ends only when its kubelet confirms that, so a repair could not replace a pod on a lost host. Kubernetes notices the loss after
# a minute, and tells only users who may read nodes. So ready pods are also asked. usage: require_hosts POD...
require_hosts() {
  local pod host state answer
  for pod in "$@"; do
    host=$(field "pod/$pod" .spec.nodeName)
    [[ -n $host ]] || continue
    state=$(field "node/$host" '.status.conditions[?(@.type=="Ready")].status' 2>/dev/null) || true
    [[ $state != Unknown ]] ||
      fail $not_healthy "$host, the host of $pod, does not answer; no node was stopped. Start the host, or see $lost_host"
    [[ " $ready" != *" $pod "* ]] || answer=$(in_node "$pod" true 2>&1) ||
      fail $not_healthy "$pod on $host does not answer; no node was stopped. If the host is lost, see $lost_host"$'\n'"$answer"
  done
}

# usage: in_node POD COMMAND...
in_node() { kube exec "$1" --container muster -- "${@:2}"; }

# usage: is_replaced POD FORMER_UID
is_replaced() {
  local uid
  uid=$(field "pod/$1" .metadata.uid) && [[ -n $uid && $uid != "$2" ]]
}

# Stops a pod as soon as the disruption budget permits it, and waits until there is a new one. The API server decides, so
# that this is also safe during the drain of a host.
evict() {
  local uid
  uid=$(field "pod/$1" .metadata.uid)
  [[ -z $uid ]] || await "the permission to stop $1, which needs all other pods to be ready" request_eviction "$1" "$uid"
  await "a new pod $1; if its host is lost, see $lost_host" is_replaced "$1" "$uid"
}

# usage: request_eviction POD UID
request_eviction() {
  local namespace
  if is_replaced "$1" "$2"; then return; fi
  # The only pod has no other to protect, but a budget can refuse its eviction while it is not ready.
  if ((${#pods[@]} == 1)); then
    kube delete "pod/$1" --ignore-not-found --wait=false
    return
  fi
  namespace=$(field "statefulset/$name" .metadata.namespace) || return
  kube create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename - <<END
{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$1"}, "deleteOptions": {"preconditions": {"uid": "$2"}}}
END
}

# ---- holding nodes ---------------------------------------------------------------------------------------------------

# A new pod stays in its init container "hold" while the ConfigMap NAME-hold has a key with its name.

hold_manifest() { kube create configmap "$name-hold" "${@/#/--from-literal=}" --dry-run=client --output yaml; }

require_no_hold() {
  local held
  held=$(field "configmap/$name-hold" .metadata.name)
  [[ -z $held ]] || fail $refused "another command holds nodes (expected: no ConfigMap $held); wait for its end," \
    "repeat an interrupted restore, or run 'pods.sh release'"
}

# Holds the next pod of this name until this script ends.
hold_one() {
  require_no_hold
  hold_manifest "$1=held" | kube create --filename - >/dev/null
  trap 'rm -f -- "${draft:-}"; release' EXIT
}

# usage: in_held POD COMMAND...
in_held() { kube exec "$1" --container hold -- "${@:2}"; }

await_held() {
  await "$1 to start without its node; 'kubectl describe pod $1' says why. If its volume or host is lost, see $lost_host" \
    in_held "$1" test -e "/run/hold/$1"
}

# Replaces pods by new ones, which the ConfigMap has to hold already. usage: stop_nodes POD...
stop_nodes() {
  local pod
  say "stopping $*"
  kube delete pod "$@" --ignore-not-found --timeout "${patience}s" >/dev/null ||
    fail $not_healthy "not all of $* have ended; if a host is lost, see $lost_host"
  for pod in "$@"; do await_held "$pod"; done
}

release() {
  local held pod
  # shellcheck disable=SC2016 # These are variables of the template.
  held=$(kube get "configmap/$name-hold" --ignore-not-found \
    --output 'go-template={{range $pod, $_ := .data}}{{$pod}} {{end}}')
  kube delete "configmap/$name-hold" --ignore-not-found >/dev/null
  # A waiting pod would notice that only after a minute.
  for pod in $held; do
    if in_held "$pod" true 2>/dev/null; then kube delete "pod/$pod" --wait=false >/dev/null; fi
  done
}

# ---- commands --------------------------------------------------------------------------------------------------------

is_observed() {
  local seen
  seen=$(field "statefulset/$name" '.metadata.generation} {.status.observedGeneration') && [[ ${seen% *} == "${seen#* }" ]]
}

restart() {
  local budget
  require_no_hold
  budget=$(field "poddisruptionbudget/$name" .spec.maxUnavailable)
  [[ $budget == 1 ]] || fail $refused "there is no PodDisruptionBudget $name with maxUnavailable 1; apply it again"
  await "the controller of the StatefulSet" is_observed
  sort_pods
  if [[ $flag == --at-once ]]; then
    require_hosts "${pods[@]}"
    say "replacing ${pods[*]} at once"
    replace_together "${pods[@]}"
  else
    replace_in_turn
  fi
  await "all pods to be ready" all_are_ready
  say "all ${#pods[@]} pods are ready and up to date"
}

replace_in_turn() {
  local wanted revision pod
  # Otherwise there is no service that a rolling upgrade could keep.
  if [[ -n $ready ]] && ((${#pods[@]} > 1)); then require_compatible_nodes; fi
  wanted=$(field "statefulset/$name" .status.updateRevision)
  replace_refusing_pods
  sort_pods
  # First the pods that are down, because the change may repair them.
  for pod in $unready $ready; do
    revision=$(field "pod/$pod" .metadata.labels.controller-revision-hash)
    if [[ $revision != "$wanted" || $flag == --all ]]; then replace "$pod"; fi
  done
}

# Prints "NODE VERSION LEVEL" for each node that answers, as the first ready pod with any answer sees them.
node_versions() {
  local pod
  for pod in $ready; do
    # The command also prints the nodes of a cluster that is not healthy.
    { in_node "$pod" muster status --write-out simple 2>/dev/null || true; } |
      awk -F '\t' '$16 != "" { print $1, $16, $18 + 0; found = 1 } END { exit !found }' && return
  done
  return 0
}

# The program in the pods may be too old to know this rule. An unknown version or level counts as too old.
require_compatible_nodes() {
  local node version level highest=0 cause=''
  while read -r node version level; do
    if [[ $version != [0-9]* ]] || ! printf '%s\n' $previous_release "$version" | sort -C -t . -k 1,1n -k 2,2n -s; then
      cause+="${cause:+, }$node runs $version"
    fi
    if ((level > highest)); then highest=$level; fi
  done < <(node_versions)
  if [[ -z $cause ]]; then
    ((highest < lowest_level)) || return 0
    cause="feature level $highest is active"
    ((highest > 0)) || cause='no node reports its feature level'
  fi
  fail $refused "a rolling upgrade is not possible, because $cause (expected: release $previous_release or newer on all nodes," \
    "and feature level $lowest_level or higher); no pod was replaced. Either upgrade to $previous_release first and run" \
    "'muster upgrade finish', or save a backup and restart all nodes at once, which interrupts the service: pods.sh restart --at-once"
}

replace() {
  say "replacing $1"
  # Kubernetes learns of a failed node only after some seconds. The nodes know it at once.
  if [[ " $ready" == *" $1 "* ]]; then
    await "a healthy cluster before $1 is stopped" in_node "$1" muster upgrade plan
  fi
  evict "$1"
  await_start "$1"
}

# Their nodes do not run, and keep their settings. With two of them, the disruption budget would permit no eviction.
replace_refusing_pods() {
  local pod refusing=()
  sort_pods
  for pod in $unready; do
    if has_refused_settings "$pod"; then refusing+=("$pod"); fi
  done
  ((${#refusing[@]} > 0)) || return 0
  say "replacing ${refusing[*]}, whose settings were refused"
  replace_together "${refusing[@]}"
}

# Asks no disruption budget. usage: replace_together POD...
replace_together() {
  local pod
  kube delete pod "$@" --ignore-not-found --timeout "${patience}s" >/dev/null
  for pod in "$@"; do await_start "$pod"; done
}

await_start() {
  trap 'say "if the change is the cause, undo it now, and run this command again: until then each new pod gets the change"' EXIT
  await "$1 to be ready; see 'kubectl logs $1'" is_decided "$1"
  is_ready "$1" || fail $not_healthy "$1 refuses its settings:"$'\n'"$(last_output "$1")"
  trap - EXIT
}

# What the node of a pod has printed before its last exit. Its log is empty just after a restart.
last_output() {
  local output
  output=$(field "pod/$1" '.status.containerStatuses[0].state.terminated.message')
  [[ -n $output ]] || output=$(field "pod/$1" '.status.containerStatuses[0].lastState.terminated.message')
  echo "${output:-kubectl logs $1 says why}"
}

has_refused_settings() { [[ " $(field "pod/$1" '.status.containerStatuses[*]..exitCode') " == *" $invalid "* ]]; }

is_decided() { is_ready "$1" || has_refused_settings "$1"; }

require_target() {
  [[ ! -d $1 ]] || fail $invalid "$1 is a directory (expected: the name of a file)"
  [[ -d $(dirname -- "$1") ]] || fail $invalid "$1: there is no such directory (expected: a file in an existing one)"
}

# Writes the output of a command to a file, if it is a whole backup. "kubectl exec" can lose the end of the output and
# succeed. usage: download FILE COMMAND...
download() {
  draft=$1.$$.new
  "${@:2}" >"$draft" && "$launcher" backup verify "$draft" >/dev/null && mv -- "$draft" "$1" && say "saved and verified $1"
}

save() {
  local pod code method=save_through_port
  require_target "$1"
  sort_pods
  [[ -n $ready ]] || fail $not_healthy "no pod is ready; start the nodes, or see 'pods.sh recover' if volumes are lost"
  if ! kube auth can-i create "pods/${ready%% *}" --subresource portforward --quiet 2>/dev/null; then
    say "warning: you may not forward ports (pods/portforward), so the backup is made inside a pod." \
      "A large registry can then exceed the memory limit of that node."
    method=save_in_pod
  fi
  files=$(mktemp -d)
  trap 'end_jobs; rm -rf -- "$files" "${draft:-}"' EXIT
  # Kubernetes takes a pod for ready until a minute after the loss of its host.
  for pod in $ready; do
    download "$1" $method "$pod" && return
    code=$?
    end_jobs
    say "$pod has given no backup"
  done
  exit "$code"
}

end_jobs() { for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done; }

save_in_pod() { in_node "$1" muster backup save -; }

# Runs the command on this machine, with the node and the credentials of a pod. In the pod, its JVM would count for the memory limit
# of the node.
save_through_port() {
  local file token options=()
  for file in cacert:CACERT cert:CERT key:KEY token-file:TOKEN_FILE; do
    # shellcheck disable=SC2016 # These are variables of the pod.
    in_node "$1" bash -c '[[ -z ${!0} ]] || cat -- "${!0}"' "MUSTER_${file#*:}" >"$files/${file%:*}" || return
    [[ ! -s $files/${file%:*} ]] || options+=("--${file%:*}=${file%:*}")
  done
  # shellcheck disable=SC2016
  token=$(in_node "$1" bash -c 'echo "$MUSTER_TOKEN"') || return
  "${kubectl[@]}" port-forward "pod/$1" :7440 --address 127.0.0.1 >"$files/$1.port" &
  await "a forwarded port to $1" has_forwarded "$files/$1.port" $!
  [[ $(<"$files/$1.port") =~ 127\.0\.0\.1:([0-9]+) ]] || return $not_healthy
  # The certificate of the node is checked against the name of the pod. The JVM resolves no other name.
  echo "127.0.0.1 $1.$name" >"$files/hosts"
  options+=("--endpoints=$1.$name:${BASH_REMATCH[1]}")
  # A job, so that it ends with this script.
  (
    java_options="${MUSTER_JAVA_OPTS:-} -Djdk.net.hosts.file=hosts"
    # The settings of this machine can belong to another cluster.
    unset "${!MUSTER_@}"
    [[ -z $token ]] || export MUSTER_TOKEN=$token
    cd -- "$files" && MUSTER_JAVA_OPTS=$java_options exec "$launcher" backup save - "${options[@]}"
  ) &
  wait $!
}

# usage: has_forwarded OUTPUT PID
has_forwarded() { [[ -s $1 ]] || ! kill -0 "$2"; }

recover() {
  require_pod "$1"
  [[ ! -e $2 ]] || fail $invalid "$2 exists already (expected: a new name)"
  require_target "$2"
  sort_pods
  [[ -z $ready ]] || fail $refused "${ready%% *} is ready, so the cluster serves; use 'pods.sh save'"
  require_hosts "$1"
  hold_one "$1"
  stop_nodes "$1"
  download "$2" in_held "$1" muster recover - --data $data ${flag:+"$flag"}
}

rejoin() {
  require_pod "$1"
  sort_pods
  [[ $unready == "$1 " ]] || fail $refused "not ready: ${unready:-none }(expected: only $1)"
  require_hosts "$1"
  hold_one "$1"
  evict "$1"
  await_held "$1"
  in_held "$1" muster members rejoin "$1" --data $data
  release
  await "$1 to be ready; see 'kubectl logs $1'" is_ready "$1"
  say "$1 has joined again"
}

# The two steps of a restore in a pod, whose argument is the data folder. The first one changes none of the data.
# shellcheck disable=SC2016
readonly prepare='cd "$0"; rm -rf restoring; cat >restoring.backup
muster backup restore restoring.backup --data restoring >/dev/null 2>restoring.log || { cat restoring.log >&2; exit 7; }
rm restoring.backup restoring.log'
# shellcheck disable=SC2016
readonly exchange='cd "$0"; mkdir -p before-restore; former=$(mktemp -d "before-restore/$(date -u +%Y%m%dT%H%M%SZ).XXXXXX")
for entry in *; do
  case $entry in before-restore | restoring | lost+found) ;; *) mv "$entry" "$former" ;; esac
done
mv restoring/* .; rmdir restoring; sync'

restore() {
  local pod
  [[ ! -d $1 ]] || fail $invalid "$1 is a directory (expected: the file of a backup)"
  "$launcher" backup verify "$1"
  sort_pods
  [[ -z $ready || $flag == --yes ]] || fail $refused "${ready%% *} is ready, so the cluster serves; with --yes, it is" \
    "replaced and loses all changes since the backup"
  require_hosts "${pods[@]}"
  local serving others
  read -ra serving <<<"$ready"
  read -ra others <<<"$unready"
  # A pod that is not ready may lack a host or a volume. That has to show while the others still serve.
  if [[ -n $ready && -n $unready ]]; then
    trap 'release; say "no ready node was stopped"' EXIT
    hold_manifest "${others[@]/%/=held}" | kube apply --filename - >/dev/null
    stop_nodes "${others[@]}"
  fi
  hold_manifest "${pods[@]/%/=held}" | kube apply --filename - >/dev/null
  trap 'say "the nodes stay stopped; repeat the restore, or start them on their former data with: pods.sh release"' EXIT
  if [[ -n $ready ]]; then stop_nodes "${serving[@]}"; else stop_nodes "${pods[@]}"; fi
  for pod in "${pods[@]}"; do
    kube exec --stdin "$pod" --container hold -- bash -ec "$prepare" $data <"$1"
  done
  trap 'say "the nodes stay stopped, and only some may have the backup; repeat the restore"' EXIT
  for pod in "${pods[@]}"; do in_held "$pod" bash -ec "$exchange" $data; done
  release
  trap - EXIT
  await "all pods to be ready" all_are_ready
  say "restored; continue with docs/operating/backup.md#finish-the-restore"
}

# ---- arguments -------------------------------------------------------------------------------------------------------

while (($# > 0)); do
  case $1 in
    --help | -h) usage && exit ;;
    --all | --at-once | --yes | --up-to-damage) flag+=$1 ;;
    -n | --namespace | --context | --name | --wait)
      (($# > 1)) || fail $invalid "$1 (expected: a value after it)"
      case $1 in
        --name) name=$2 ;;
        --wait) patience=$2 ;;
        *) kubectl+=("$1" "$2") ;;
      esac
      shift
      ;;
    -*) fail $invalid "$1: unknown option; see 'pods.sh --help'" ;;
    *) words+=("$1") ;;
  esac
  shift
done
[[ $patience =~ ^[1-9][0-9]{0,5}$ ]] || fail $invalid "--wait: $patience (expected: a number of seconds)"
case "${words[0]:-} ${#words[@]}$flag" in
  'restart 1' | 'restart 1--all' | 'restart 1--at-once' | 'save 2' | 'restore 2' | 'restore 2--yes') ;;
  'recover 3' | 'recover 3--up-to-damage' | 'rejoin 2' | 'release 1') ;;
  *) fail $invalid "${words[*]:-no command}${flag:+ $flag} (expected: a command as in 'pods.sh --help')" ;;
esac
command -v kubectl >/dev/null || fail $invalid "there is no program kubectl on the path"

find_pods
if [[ ${words[0]} != save ]]; then require_current_manifests; fi
"${words[@]}"
