# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The steps of a plan, one function for each constant of dev.muster.planner.StepKind. Each gets the arguments of its step,
# and its hosts in targets. They decide nothing, and end the script when they fail. hosts.sh sources this file.
# shellcheck disable=SC2034,SC2154 # hosts.sh and its other files share these variables.

# The hosts that answer, with the node and the HOST:PORT of each; all of these endpoints, with commas between them.
seated=() answering=''
declare -A node endpoint
# The certificates of the keeper and of the backups of each host. Without an entry, the keeper has the shared one.
declare -A keeper_of=() backup_of=()
# "peers" of all nodes, each "NODE=HOST:PORT NAME".
members=()
# The name of the certificate with which this script uses the cluster, if it has one.
credential=''
# The hosts that need the files of the release, and whether a keeper or a node was started.
needy=() started=''

step_seat() {
  seated+=("${targets[0]}")
  node[${targets[0]}]=$1 endpoint[${targets[0]}]=$2 answering+=${answering:+,}$2
}
step_peers() { members=("$@"); }
step_credential() { credential=$1; }
step_settings() { further_settings=$(printf '%s\n' "$@"); }
step_manifest_keys() { further_keys=$(printf '%s\n' "$@"); }
step_identity() { keeper_of[${targets[0]}]=$1 backup_of[${targets[0]}]=${2:-}; }

# ---- messages --------------------------------------------------------------------------------------------------------

step_say() { say "${1//$'\v'/$'\n'}"; }
step_done() { step_say "$1"; }
step_print() { echo "$1"; }
step_fail() { code=$1 fail "$2"; }

step_show_variables() {
  local own=$tls/$credential files=''
  if [[ -n $credential ]]; then
    printf -v files ' MUSTER_CACERT=%q MUSTER_CERT=%q MUSTER_KEY=%q' "$tls/ca.pem" "$own.pem" "$own-key.pem"
  fi
  say "${#targets[@]} nodes serve. On other machines: export MUSTER_ENDPOINTS=$1$files"
}

# Prints the output of the last function that ran on these hosts.
report() {
  local host
  for host in "$@"; do sed "s/^/$host: /" "$work/$host.out"; done
}

# Ends this script if there are problems, before it has started or stopped anything. usage: refuse PROBLEM...
refuse() {
  local problem
  for problem in "$@"; do say "$problem"; done
  (($# == 0)) || code=3 fail "nothing was started or stopped"
}

# ---- questions -------------------------------------------------------------------------------------------------------

step_ask_serving() {
  together serving "$1" -- "${targets[@]}"
  record_answers serving "${targets[@]}"
}

step_ask_order() {
  local host
  for host in "${targets[@]}"; do
    together serving "$answering" -- "$host"
    record_answers order "$host"
    if [[ -s $work/$host.out ]]; then return; fi
  done
}

step_ask_lost() {
  together survey -- "${targets[@]}"
  record_answers lost "${targets[@]}"
}

step_ask_services() {
  together survey -- "${targets[@]}"
  record_answers services "${targets[@]}"
}

step_ask_units() {
  together check_units -- "${targets[@]}"
  record_answers units "${targets[@]}"
}

# ---- release and network ---------------------------------------------------------------------------------------------

step_install_release() { install_release install_distribution "$@"; }
step_install_programs() { install_release install_programs "$@"; }

# usage: install_release FUNCTION NEEDY_HOST...
install_release() {
  local host problems=()
  needy=("${@:2}")
  input=pack together "$1" -- "${targets[@]}"
  for host in "${failed[@]}"; do problems+=("$host: $release cannot be installed: $(errors_of "$host")"); done
  refuse "${problems[@]}"
  report "${targets[@]}" >&2
  if [[ ${MUSTER_AOT_CACHE:-on} == on ]]; then create_caches; fi
}

# Only warns, because everything works without the caches.
create_caches() {
  local host
  together has_aot_cache -- "${targets[@]}"
  ((${#failed[@]} > 0)) || return 0
  say "creating the AOT cache for faster starts on ${failed[*]}; this takes about a minute"
  together create_aot_cache -- "${failed[@]}"
  for host in "${failed[@]}"; do say "$host: continues without an AOT cache: $(errors_of "$host" | tail -n 1)"; done
}

# Prints the distribution for a host that does not have it.
pack() {
  if [[ " ${needy[*]} " == *" $1 "* ]]; then tar -c --mode=a+rX,go-w -C "$distribution" .; fi
}

# Print the endpoints of the Raft port and of the HTTP port of a node. usage: raft_port CLIENT_ENDPOINT
raft_port() { echo "${1%:*}:$((${1##*:} + 1))"; }
http_port() { echo "${1%:*}:$((${1##*:} + 2))"; }

# The programs listen until file descriptor 7 is closed.
step_listen() {
  local host problems=()
  mkfifo "$work/end"
  exec 7<>"$work/end"
  for host in "${targets[@]}"; do
    : >"$work/$host.listens"
    (
      exec 7>&-
      on "$host" listen "${endpoint[$host]},$(raft_port "${endpoint[$host]}")" || true
      echo ended
    ) <"$work/end" >"$work/$host.listens" 2>&1 &
  done
  for host in "${targets[@]}"; do
    listens "$host" || problems+=("$host: its ports cannot be tested: $(grep -vx ended "$work/$host.listens" || true)")
  done
  refuse "${problems[@]}"
}

# Waits until the program on a host listens. Fails when it ends, or takes too long.
listens() {
  local end=$((SECONDS + 180))
  until grep -qx listening "$work/$1.listens"; do
    ((SECONDS < end)) && ! grep -qx ended "$work/$1.listens" || return 1
    sleep 0.1
  done
}

step_test_ports() {
  local host ports=() problems=()
  for host in "${targets[@]}"; do ports+=("${endpoint[$host]}" "$(raft_port "${endpoint[$host]}")"); done
  together reach "${ports[@]}" -- "${seated[@]}"
  add_unreached "(expected: each host can connect to ports $1 and $(($1 + 1)) of each host); check the firewalls" "${seated[@]}"
  exec 7>&-
  wait
  refuse "${problems[@]}"
}

step_test_client_ports() {
  local problems=()
  together reach "$@" -- "${targets[@]}"
  add_unreached "(expected: it reaches each node); check names and firewalls" "${targets[@]}"
  refuse "${problems[@]}"
}

# Adds what "reach" has found to the problems of the caller. usage: add_unreached ADVICE HOST...
add_unreached() {
  local host target reason
  for host in "${failed[@]}"; do problems+=("$host: its connections cannot be tested: $(errors_of "$host")"); done
  for host in "${@:2}"; do
    while read -r target reason; do problems+=("$host: cannot connect to $target: $reason $1"); done <"$work/$host.out"
  done
}

# Only warns, because the cluster does not need these ports.
step_test_http_ports() {
  local host target ports=() from
  for host in "${targets[@]}"; do ports+=("$(http_port "${endpoint[$host]}")"); done
  together reach "${ports[@]}" -- "${seated[@]}"
  for target in "${ports[@]}"; do
    from=$(for host in "${seated[@]}"; do if grep -qF "$target " "$work/$host.out"; then echo "$host"; fi; done)
    if [[ -n $from ]]; then
      say "$target cannot be reached from ${from//$'\n'/ } (expected: from all hosts, for metrics and the web console);" \
        "check the firewalls, and the log of that node"
    fi
  done
}

# ---- certificates ----------------------------------------------------------------------------------------------------

muster_tls() { "$distribution/bin/muster" tls "$1" --dir "$tls" "${@:2}" >/dev/null; }

step_create_authority() {
  local clients
  mapfile -t clients < <(printf '%s\n' "${keeper_of[@]:-keeper}" "${backup_of[@]}" | grep . | sort -u)
  muster_tls init --nodes "$(printf '%s\n' "$@" | paste -s -d ,)"
  muster_tls add "${clients[@]}"
}

# The folder appears only when it is complete. usage: step_replace_folder NODE,... FORMER_AUTHORITY...
step_replace_folder() {
  local folder=$tls tls=$tls.new authority
  rm -rf -- "$tls"
  step_create_authority "$1"
  for authority in "${@:2}"; do
    printf '%s\n' '-----BEGIN CERTIFICATE-----' "$(fold -w 64 <<<"$authority")" '-----END CERTIFICATE-----'
  done >"$tls/ca.pem.old"
  cat -- "$tls/ca.pem.old" >>"$tls/ca.pem"
  mv -T -- "$tls" "$folder"
}

step_discard_certificate() { rm -f -- "$tls/$1-key.pem" "$tls/$1.pem"; }
step_issue() { muster_tls add "$@"; }
step_renew() { muster_tls renew; }
step_add_authority() { muster_tls renew --authority; }
step_drop_authority() { muster_tls renew --drop-old; }
step_forget_authority() { rm -f -- "$tls/ca.pem.old"; }
step_install_certificates() { input=certificates_of everywhere install_certificates -- "${targets[@]}"; }
step_install_client_certificates() { input=client_certificates_of everywhere install_certificates -- "${targets[@]}"; }
step_install_authorities() { input=authorities everywhere install_certificates -- "${targets[@]}"; }

# Nodes read their certificates again for the first connection after 5 s.
step_await_certificates() { sleep 6; }

# Print archives: the certificates for a host, those without the node's, only those of the authorities, and the one that
# this script uses.
certificates_of() { client_certificates_of "$1" "${node[$1]}.pem" "${node[$1]}-key.pem"; }
client_certificates_of() {
  local keeper=${keeper_of[$1]:-keeper} backup=${backup_of[$1]:-}
  if [[ -z $credential ]]; then return; fi
  tar -c -C "$tls" --transform "s/^$keeper/keeper/;s/^${backup:-backup}/backup/" ca.pem "${@:2}" \
    "$keeper"{,-key}.pem ${backup:+"$backup.pem" "$backup-key.pem"}
}
authorities() { tar -c -C "$tls" ca.pem; }
operator() {
  if [[ -n $credential ]]; then tar -c -C "$tls" "$credential.pem" "$credential-key.pem"; fi
}

# ---- nodes -----------------------------------------------------------------------------------------------------------

backup() { cat -- "$backup"; }

step_restore() { input=backup everywhere restore_backup "$1" -- "${targets[@]}"; }
step_mark() { everywhere mark_unfinished "$1" -- "${targets[@]}"; }
step_unmark() { everywhere mark_finished -- "${targets[@]}"; }

step_configure() {
  everywhere configure %node "${members[@]}" -- "${targets[@]}"
  report "${targets[@]}"
}

step_start() {
  everywhere start -- "${targets[@]}"
  started=$(report "${targets[@]}")
}

step_restart() {
  everywhere restart always %node "${members[@]}" -- "${targets[@]}"
  report "${targets[@]}"
}

step_restart_idle() {
  local host
  everywhere restart unless-listening %node "${members[@]}" -- "${targets[@]}"
  for host in "${targets[@]}"; do
    if grep -qx listening "$work/$host.out"; then record spared "$host" <<<listening; else report "$host"; fi
  done
}

step_restart_node() { everywhere restart_node -- "${targets[@]}"; }

# The cluster is complete without this step, so its failure is only reported.
step_stop() {
  local host=${targets[0]}
  together stop -- "$host"
  if has_failed "$host"; then
    say "$host: not stopped: $(errors_of "$host"). When the cause is removed, run: hosts.sh down $host"
  else
    report "$host"
    say "the node on $host is stopped; its data stays"
  fi
}

step_guard() { everywhere set_bootstrap off -- "${targets[@]}"; }
step_allow_bootstrap() { everywhere allow_bootstrap -- "${targets[@]}"; }

# ---- separate users --------------------------------------------------------------------------------------------------

step_record() { everywhere write_inventory "$@" -- "${targets[@]}"; }

step_separate() {
  input=client_certificates_of everywhere separate "${credential:+tls}" -- "${targets[@]}"
  report "${targets[@]}"
}

step_start_keeper() {
  everywhere keep_services unless-running "$1" -- "${targets[@]}"
  report "${targets[@]}"
}

step_restart_keeper() {
  everywhere keep_services always "$1" -- "${targets[@]}"
  report "${targets[@]}"
}

step_await_keepers() { everywhere await_keeper "$timeout_seconds" -- "${targets[@]}"; }
step_schedule_backups() { everywhere schedule_backups "$timeout_seconds" -- "${targets[@]}"; }

step_restart_backups() {
  everywhere restart_backups -- "${targets[@]}"
  report "${targets[@]}"
}

# The host loses its access anyway, so a failure is only reported.
step_shut_down() {
  local host=${targets[0]}
  together shut_down -- "$host"
  if has_failed "$host"; then
    say "$host: its services are not stopped: $(errors_of "$host")"
  else
    say "the services on $host are drained and stopped; their files stay"
  fi
}

step_admit() { change_access "the hosts have no access to the registry yet" admit "$@"; }
step_dismiss() { change_access "the removed host still has access to the registry" dismiss "$@"; }
step_forget_backups() { change_access "the cluster still warns of the backups of the removed host" forget-backups "$@"; }
step_retire_keeper() { change_access "the shared certificate of the keepers is not revoked" retire-keeper; }

step_revoke_tokens() {
  local host tokens=()
  everywhere print_exposed_tokens -- "${targets[@]}"
  for host in "${targets[@]}"; do mapfile -t -O "${#tokens[@]}" tokens <"$work/$host.out"; done
  if ((${#tokens[@]} > 0)); then
    on "$1" revoke_tokens "$answering" "${tokens[@]}" < <(operator) >&2 ||
      code=5 fail "tokens that services could read are still valid; when the cause is removed, run this command again"
  fi
  everywhere forget_exposed_tokens -- "${targets[@]}"
}

# usage: change_access CONSEQUENCE_OF_A_FAILURE COMMAND ARGUMENT...
change_access() {
  on "${targets[0]}" as_operator "$answering" "${@:2}" < <(operator) >&2 ||
    code=5 fail "$1; when the cause is removed, run this command again"
}

# ---- cluster ---------------------------------------------------------------------------------------------------------

step_admit_keepers() {
  on "${targets[0]}" admit_keepers < <(operator) ||
    code=5 fail "all nodes serve, but the keepers have no access to the registry yet; run this command again"
}

step_change_members() {
  on "${targets[0]}" change_members "$@" < <(operator) ||
    code=5 fail "the change of the members is not confirmed; when the cause is removed, run this command again"
}

step_await() { await_all await; }
step_check() { if [[ -n $started ]]; then await_all check; else await_all await; fi; }

step_require_majority() {
  observe spare --node "$2" ||
    code=5 fail "$1 is not restarted, because the other nodes are no majority that serves. When they serve, and the" \
      "members are those in \"peers\", run this command again. To restart all nodes at the same time, which interrupts" \
      "the service, add --at-once"
}

# Waits until all nodes are ready and have caught up, and the members are exactly the planned ones.
await_all() {
  local host
  if observe "$1"; then return; fi
  together explain -- "${targets[@]}"
  for host in "${targets[@]}"; do
    say "$host:"
    cat -- "$work/$host.out" >&2
  done
  code=5 fail "the cluster is not healthy; its nodes keep trying. When the cause is removed, run this command again"
}

# Waits for a state of the cluster, as a command of "muster tour" observes it from one of targets. If a host cannot
# confirm it, the next one is asked: one that does not see a node says nothing about that node.
# usage: observe COMMAND OPTION...
observe() {
  local host end=$((SECONDS + timeout_seconds)) left nodes
  nodes=$(printf '%s\n' "${members[@]%%=*}" | paste -s -d ,)
  for host in "${targets[@]}"; do
    left=$((end - SECONDS))
    if ((left < 20)); then left=20; fi
    if on "$host" observe "$left" "$answering" "$nodes" "$@" < <(operator); then return; fi
    say "this is what $host sees"
  done
  return 1
}
