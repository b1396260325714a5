# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The commands of hosts.sh, which sources this file.
# shellcheck disable=SC2034,SC2154 # hosts.sh and its other files share these variables.

up() {
  local host changed=''
  prepare
  if [[ -n $backup ]]; then input=backup everywhere restore_backup "$restore_mark" -- "${hosts[@]}"; fi
  configure "${hosts[@]}"
  everywhere start -- "${hosts[@]}"
  for host in "${hosts[@]}"; do changed+=$(<"$work/$host.out"); done
  # With TLS that was set up by hand, this script may have no permission to register an instance.
  if [[ -n $changed && -z $manual_tls ]]; then await_all check; else await_all; fi
  admit_keepers
  test_http_ports
  remove_marks
  for host in "${hosts[@]}"; do
    if [[ ${fact[$host uses]:-$release} != "$release" && -z ${fact[$host packaged]:-} ]]; then
      say "$host has ${fact[$host uses]}; to change to $release, run: hosts.sh restart ${hosts[*]}"
    fi
  done
  report_packages
  finish "On other machines: export MUSTER_ENDPOINTS=$endpoints${secure:+$(certificate_variables)}"
}

# Names the hosts with the package of another release than that of this script, which does not replace packages.
report_packages() {
  local host
  for host in "${hosts[@]}"; do
    if [[ -n ${fact[$host packaged]:-} && ${fact[$host uses]} != "$release" ]]; then
      say "$host has the package of ${fact[$host uses]}; to change to $release, install that package, and then run:" \
        "hosts.sh restart ${hosts[*]}"
    fi
  done
}

backup() { cat -- "$backup"; }

# Removes the marks with which a restore or the addition of a host can be repeated, unless hosts were left out.
remove_marks() {
  local host marked=()
  for host in "${hosts[@]}"; do
    if [[ -n $backup${fact[$host unfinished]:-} ]]; then marked+=("$host"); fi
  done
  if ((${#absent[@]} == 0)); then everywhere mark_finished -- "${marked[@]}"; fi
}

# Says what was done. Hosts that did not answer are a failure, because they have to be done later.
finish() {
  say "${#hosts[@]} nodes serve${1:+. $1}"
  report_absent
}

report_absent() {
  if ((${#absent[@]} > 0)); then
    code=5 fail "left out: ${absent[*]}. Run this command again when they answer, or take them out with" \
      "\"hosts.sh replace\" or \"hosts.sh remove\""
  fi
}

# Prints the variables with which commands use the same certificate as this script, for a shell.
certificate_variables() {
  local own
  own=$tls/$(own_certificate)
  printf ' MUSTER_CACERT=%q MUSTER_CERT=%q MUSTER_KEY=%q' "$tls/ca.pem" "$own.pem" "$own-key.pem"
}

admit_keepers() {
  if [[ -z $secure ]]; then return; fi
  on "${hosts[0]}" admit_keepers < <(operator) ||
    code=5 fail "all nodes serve, but the keepers have no access to the registry yet; run this command again"
}

# Waits until all nodes are ready and have caught up, and the members are exactly the planned ones. With the argument
# "check" it also tests that the cluster keeps a registration.
await_all() {
  local host
  if observe "${1:-await}" "${hosts[@]}"; then return; fi
  together explain -- "${hosts[@]}"
  for host in "${hosts[@]}"; do
    say "$host:"
    cat -- "$work/$host.out" >&2
  done
  code=5 fail "the cluster is not healthy; its nodes keep trying. When the cause is removed, run this command again"
}

# Waits for a state of the cluster, as a command of "muster tour" observes it from a host. If one host cannot confirm
# it, the next one is asked: one that does not see a node says nothing about that node.
# usage: observe "COMMAND OPTION..." HOST...
observe() {
  local check=$1 host end=$((SECONDS + timeout_seconds)) left
  shift
  for host in "$@"; do
    left=$((end - SECONDS))
    if ((left < 20)); then left=20; fi
    # shellcheck disable=SC2086 # The command and its options are several words.
    if on "$host" observe "$left" "$answering" "$(node_names)" $check < <(operator); then return; fi
    say "this is what $host sees"
  done
  return 1
}

node_names() { printf '%s\n' "${members[@]%%=*}" | paste -s -d ,; }

status() {
  local host result=2
  together true -- "${hosts[@]}"
  for host in "${failed[@]}"; do say "$host: no answer: $(errors_of "$host")"; done
  for host in "${hosts[@]}"; do
    if [[ " ${failed[*]} " != *" $host "* ]]; then
      on "$host" status </dev/null && result=0 || result=$?
      if ((result != 2)); then break; fi
    fi
  done
  if ((result == 0 && ${#failed[@]} > 0)); then result=5; fi
  exit "$result"
}

# Restarts nodes that take no part in the cluster at the same time, and then the others one after the other. Stops if a
# restarted node does not serve.
restart() {
  local host apart=() idle=() unclear=() active=()
  prepare
  sort_hosts
  if ((${#active[@]} + ${#unclear[@]} > 0)); then require_enough_hosts; fi
  restart_together always "${apart[@]}"
  restart_together unless-listening "${idle[@]}"
  # Some of these may not serve before all are restarted.
  for host in "${unclear[@]}"; do restart_one "$host" restart always %node "${members[@]}"; done
  if ((${#apart[@]} + ${#idle[@]} + ${#unclear[@]} > 0)); then await_all; fi
  restart_in_turn restart always %node "${members[@]}" -- "${active[@]}"
  report_packages
  finish
}

# Restarts one node after the other with a function of on-host.sh, and goes on only when all nodes serve.
# usage: restart_in_turn FUNCTION ARGUMENT... -- HOST...
restart_in_turn() {
  local call=() ordered host
  while [[ $1 != -- ]]; do
    call+=("$1")
    shift
  done
  mapfile -t ordered < <(in_order "${@:2}")
  for host in "${ordered[@]}"; do
    restart_one "$host" "${call[@]}"
    await_all
  done
}

# Adds each host to one of the lists of "restart". A node that runs but does not seem to serve is unclear while any node
# serves: it may be needed for the majority.
sort_hosts() {
  local host state serves=''
  for host in "${hosts[@]}"; do
    state=${moved[$host]:+moved-}${fact[$host state]}
    if [[ -n $at_once ]]; then
      apart+=("$host")
    elif [[ $state == listening ]]; then
      active+=("$host")
    elif [[ $state == *none ]]; then
      idle+=("$host")
    elif some_node_serves; then
      unclear+=("$host")
    elif [[ $state == moved-* ]]; then
      apart+=("$host") # Others cannot reach a node at an address that its host does not have any more.
    else
      idle+=("$host")
    fi
  done
}

# Whether any host sees a node that serves, also at its former endpoint, or cannot tell. Asks only once, and keeps the
# answer in serves.
some_node_serves() {
  local host former
  if [[ -z $serves ]]; then
    former=$(printf ',%s' "${moved[@]}")
    together serving "$answering${former%,}" -- "${hosts[@]}"
    serves=${failed[*]:+yes}
    serves=${serves:-no}
    for host in "${hosts[@]}"; do
      if [[ -s $work/$host.out ]]; then serves=yes; fi
    done
  fi
  [[ $serves == yes ]]
}

# Restarts the node of a host if the others are a majority that serves. usage: restart_one HOST FUNCTION ARGUMENT...
restart_one() {
  require_majority_without "$1"
  say "$1 is restarted"
  everywhere "${@:2}" -- "$1"
  report "$1"
}

# Ends this script unless a majority can serve while each node restarts. A single node has no others to wait for.
require_enough_hosts() {
  local needed=$((${#members[@]} / 2 + 2))
  if ((${#members[@]} == 2)); then
    problem "a cluster of two nodes does not serve while one restarts (expected: three nodes or more); add a host" \
      "first, or add --at-once, which interrupts the service"
  elif ((${#members[@]} > 2 && ${#hosts[@]} < needed)); then
    problem "${#hosts[@]} of ${#members[@]} hosts answer, so the cluster does not serve while one of them restarts" \
      "(expected: $needed); replace ${absent[*]} first, or add --at-once, which interrupts the service"
  fi
  stop_at_problems
}

# Restarts nodes at the same time. Adds those to active that have joined the cluster meanwhile, and were left alone.
# usage: restart_together always|unless-listening HOST...
restart_together() {
  local host when=$1
  shift
  if (($# == 0)); then return; fi
  say "these are restarted at the same time: $*"
  everywhere restart "$when" %node "${members[@]}" -- "$@"
  for host in "$@"; do
    if grep -qx listening "$work/$host.out"; then active+=("$host"); else report "$host"; fi
  done
}

# Prints these hosts: first those whose nodes do not serve, that of the leader last. This is only the order: before each
# restart, the other nodes are observed again.
in_order() {
  local host each serving=''
  for host in "$@"; do
    serving=$(on "$host" serving "$answering" </dev/null 2>"$work/serving") || true
    if [[ -n $serving ]]; then break; fi
  done
  for host in "$@"; do
    if ! grep -qxF -- "${node[$host]}" <<<"$serving"; then echo "$host"; fi
  done
  for each in $serving; do
    for host in "$@"; do
      if [[ ${node[$host]} == "$each" ]]; then echo "$host"; fi
    done
  done
}

# Ends this script unless the cluster serves without the node of this host, as one of the other hosts sees it.
require_majority_without() {
  local host others=()
  for host in "${hosts[@]}"; do
    if [[ $host != "$1" ]]; then others+=("$host"); fi
  done
  if ((${#members[@]} == 1)) || observe "spare --node ${node[$1]}" "${others[@]}"; then return; fi
  code=5 fail "$1 is not restarted, because the other nodes are no majority that serves. When they serve, and the" \
    "members are those in \"peers\", run this command again. To restart all nodes at the same time, which interrupts" \
    "the service, add --at-once"
}

add() {
  ((${#hosts[@]} >= 2)) || code=3 fail "add: ${#hosts[@]} hosts (expected: NEW HOST...)"
  new=${hosts[0]}
  hosts=("${hosts[@]:1}" "$new")
  change_members
}

remove() {
  ((${#hosts[@]} >= 2)) || code=3 fail "remove: ${#hosts[@]} hosts (expected: LOST HOST...)"
  lost=${hosts[0]}
  hosts=("${hosts[@]:1}")
  change_members
}

replace() {
  ((${#hosts[@]} >= 3)) || code=3 fail "replace: ${#hosts[@]} hosts (expected: LOST NEW OTHER...)"
  lost=${hosts[0]} new=${hosts[1]}
  hosts=("${hosts[@]:2}" "$new")
  change_members
}

# Starts the node of the host $new if there is one, changes the members of the cluster, and then "peers" of all hosts.
change_members() {
  local change=()
  prepare
  if [[ -n $new ]]; then
    everywhere mark_unfinished add -- "$new"
    fact["$new unfinished"]=add
    configure "$new"
  fi
  everywhere start -- "${hosts[@]}"
  if [[ $command == add ]]; then
    change=(add "${node[$new]}")
  elif [[ -n $leaving ]]; then
    change=("$command" "$leaving" ${new:+"${node[$new]}"})
  fi
  if ((${#change[@]} > 0)); then
    say "members: ${change[*]}"
    on "${hosts[0]}" change_members "${change[@]}" < <(operator) ||
      code=5 fail "the members are not changed; when the cause is removed, run this command again"
  fi
  configure "${hosts[@]}"
  await_all
  remove_marks
  if [[ -n $lost ]]; then stop_lost; fi
  finish
}

# Stops the node of a host that has left the cluster, if the host answers.
stop_lost() {
  together survey -- "$lost"
  if ((${#failed[@]} > 0)); then
    say "$lost does not answer. If it ever comes back, stop its node: hosts.sh down $lost"
    return
  fi
  read_facts "$lost"
  if ! has_left "$lost"; then
    say "nothing is stopped on $lost, because it has no node that was a member of this cluster"
    return
  fi
  together stop -- "$lost"
  if ((${#failed[@]} == 0)); then
    report "$lost"
    say "the node on $lost is stopped; its data stays"
  else
    say "$lost: not stopped: $(errors_of "$lost"). When the cause is removed, run: hosts.sh down $lost"
  fi
}

# Whether the node of a host was a member of this cluster, and is none any more. An interrupted run may have removed it,
# and then its name is not known. Without TLS, the nodes of a cluster are recognized by a common member in "peers".
has_left() {
  local name=${fact[$1 node]:-}
  if [[ -z $name || $name != "${leaving:-$name}" || " ${members[*]%%=*} " == *" $name "* ]]; then
    return 1
  elif [[ -n $secure ]]; then
    knows_authority "$1"
  else
    grep -qxF -f <(printf '%s\n' "${members[@]%% *}") <(cut -d ' ' -f 1 <<<"${fact[$1 members]:-}")
  fi
}

renew() {
  survey
  plan
  if [[ -z $secure ]]; then
    problem "the cluster does not use TLS (expected: certificates to renew)"
  elif [[ $renewal == certificates ]] && is_replacing; then
    problem "the authority is being replaced (expected: first the end of that); run: hosts.sh renew --drop-old $(all_hosts)"
  elif [[ $renewal == authority && -n $replaced && -e $tls/ca-key.pem ]] && ! is_replacing; then
    problem "the last replacement of the authority has not ended on all hosts (expected: first the end of that, which" \
      "also gives the new authority to hosts that missed it); run: hosts.sh renew --drop-old $(all_hosts)"
  elif [[ $renewal == drop-old && -z $replaced ]]; then
    problem "$tls has no authority that was replaced (expected: one, after hosts.sh renew --authority $(all_hosts))"
  elif [[ $renewal == drop-old && -z $at_once ]]; then
    require_enough_hosts
  fi
  stop_at_problems
  case $renewal in
    certificates) renew_certificates ;;
    authority) add_authority ;;
    drop-old) drop_authority ;;
  esac
  report_absent
}

renew_certificates() {
  issue_certificates
  muster_tls renew
  input=certificates_of everywhere install_certificates -- "${hosts[@]}"
  say "the certificates of ${#hosts[@]} hosts are renewed"
}

# Makes the nodes trust another authority, too. They keep their certificates until "renew --drop-old", because clients
# accept the new ones only with the new ca.pem.
add_authority() {
  if [[ -z $trusted ]]; then replace_folder; fi
  muster_tls renew --authority
  issue_certificates
  trust_authorities
  say "the nodes trust a new authority besides the old one. Copy ca.pem and the new certificates from $tls to all clients." \
    "Then run: hosts.sh renew --drop-old $(all_hosts)"
}

# Makes the nodes trust the authorities in the folder.
trust_authorities() {
  input=authorities everywhere install_certificates -- "${hosts[@]}"
  await_new_files
}

# Nodes read their certificates again for the first connection after 5 s.
await_new_files() { sleep 6; }

# Creates a folder in place of the lost one, with another authority. The nodes still have certificates of the old one.
replace_folder() {
  local folder=$tls tls=$tls.new host line
  rm -rf -- "$tls"
  issue_certificates
  for line in $(for host in "${hosts[@]}"; do echo "${fact[$host authorities]:-}"; done | sort -u); do
    printf '%s\n' '-----BEGIN CERTIFICATE-----' "$(fold -w 64 <<<"$line")" '-----END CERTIFICATE-----'
  done >"$tls/ca.pem.old"
  cat -- "$tls/ca.pem.old" >>"$tls/ca.pem"
  mv -T -- "$tls" "$folder"
  say "$folder is new. Certificates of clients are lost with the old folder; to issue others, run: muster tls add NAME"
}

# Gives the nodes certificates of the new authority, makes them trust only that one, and ends all connections with older
# certificates.
drop_authority() {
  install_release
  issue_certificates
  input=certificates_of everywhere install_certificates -- "${hosts[@]}"
  await_new_files
  await_all
  if is_replacing; then
    muster_tls renew --drop-old
    trust_authorities
  fi
  if [[ -n $at_once ]]; then
    everywhere restart_node -- "${hosts[@]}"
    await_all
  else
    restart_in_turn restart_node -- "${hosts[@]}"
  fi
  # Hosts that did not answer still have certificates of the old authority, by which this script recognizes them.
  if ((${#absent[@]} == 0)); then rm -f -- "$tls/ca.pem.old"; fi
  say "the nodes trust only the new authority. Copy $tls/ca.pem to all clients"
}

down() {
  together stop -- "${hosts[@]}"
  report "${hosts[@]}"
  for host in "${failed[@]}"; do say "$host: not stopped: $(errors_of "$host")"; done
  ((${#failed[@]} == 0)) || exit 1
  say "${#hosts[@]} nodes are stopped; their data stays in /var/lib/muster"
}
