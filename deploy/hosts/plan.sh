# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Decides which node runs on which host and at which address, based on facts that the hosts report. Collects all
# problems before it reports them. hosts.sh sources this file.
# shellcheck disable=SC2034,SC2154 # hosts.sh also uses these variables.

# The client port of new nodes: that of the cluster, if there is one.
port=7440
clock_limit=5

# The facts that "survey" of on-host-facts.sh prints, by "HOST KEY".
declare -A fact
# The name of the node, and its HOST:PORT in "peers", by host.
declare -A node endpoint
# The former endpoints of hosts whose endpoint in "peers" changes.
declare -A moved
# Hosts of the cluster that do not answer. "survey" takes them out of hosts.
absent=()
# Whether the nodes use TLS with certificates that this script installs. If TLS was set up by hand, its mode.
secure='' manual_tls=''
# The certificates of the authorities in the folder $tls: those that are trusted, and those that "renew --authority" has
# replaced. They are trusted, too, until "renew --drop-old".
trusted='' replaced=''
# Whether the nodes start with a backup, and what identifies $backup in the fact "unfinished".
restoring='' restore_mark=''
# For commands that change the members: the host that leaves, its node, and the host that comes.
lost='' leaving='' new=''
# "peers" of all nodes, each "NODE=HOST:PORT NAME"; the endpoints of all nodes, and of those whose hosts answer.
members=() endpoints='' answering=''
problems=()

problem() { problems+=("$*"); }

stop_at_problems() {
  local each
  if ((${#problems[@]} > 0)); then
    for each in "${problems[@]}"; do say "$each"; done
    code=3 fail "nothing was started or stopped"
  fi
}

name_of() { echo "${1##*@}"; }

# Prints the hosts of the cluster, also those that do not answer.
all_hosts() { printf '%s\n' "${hosts[@]}" "${absent[@]}" | grep -vxF -- "$new" | paste -s -d ' '; }

# Prints an endpoint without its port.
host_of() {
  local place=${1%:*}
  place=${place#[}
  echo "${place%]}"
}

# ---- facts -----------------------------------------------------------------------------------------------------------

# Reads the facts of all hosts. Moves those that do not answer from hosts to absent.
survey() {
  local host before after answered=()
  before=$(date +%s)
  together survey "${hosts[@]##*@}" -- "${hosts[@]}"
  after=$(date +%s)
  absent=("${failed[@]}")
  for host in "${hosts[@]}"; do
    if [[ " ${absent[*]} " != *" $host "* ]]; then
      answered+=("$host")
      read_facts "$host"
    fi
  done
  hosts=("${answered[@]}")
  if ((${#hosts[@]} > 1)); then compare_clocks $((after - before)); fi
}

read_facts() {
  local key value
  while read -r key value; do
    case $key in
      problem) problem "$1: $value" ;;
      member) fact[$1 members]+=$value$'\n' ;;
      former) fact[$1 former]+=$value$'\n' ;;
      authority) fact[$1 authorities]+=$value$'\n' ;;
      *) fact[$1 $key]=$value ;;
    esac
  done <"$work/$1.out"
  if [[ ${fact[$1 build]:-$build} != "$build" ]]; then
    problem "$1: /opt/$release is another build of this release (expected: the same, or none); stop the" \
      "node and rename that folder"
  fi
}

# Compares each clock with the middle one, because most clocks are right. The hosts read them within this number of
# seconds.
compare_clocks() {
  local host middle difference
  middle=$(for host in "${hosts[@]}"; do echo "${fact[$host clock]} $host"; done | sort -n |
    sed -n "$(((${#hosts[@]} + 1) / 2))p")
  for host in "${hosts[@]}"; do
    difference=$((${fact[$host clock]} - ${middle% *}))
    if ((difference > clock_limit + $1 || difference < -clock_limit - $1)); then
      problem "$host: its clock differs by $difference s from that of ${middle#* } (expected: at most" \
        "$clock_limit s); synchronize the clocks, for example with chrony"
    fi
  done
}

# ---- addresses -------------------------------------------------------------------------------------------------------

# Whether all hosts resolve the name of this host to the same address, and the host has that address.
is_known_by_name() {
  local host name address
  name=$(name_of "$1")
  address=${fact[$1 address-of-$name]}
  [[ -n $address && " ${fact[$1 addresses]} " == *" $address "* ]] || return 1
  for host in "${hosts[@]}"; do
    [[ ${fact[$host address-of-$name]} == "$address" ]] || return 1
  done
}

# Prints the endpoint of a host for "peers": by its name if possible, because an address may change. A node keeps its
# port.
find_endpoint() {
  local place=${fact[$1 address]} former=${endpoint[$1]:-:$port}
  if is_known_by_name "$1"; then place=$(name_of "$1"); fi
  if [[ $place == *:* ]]; then place=[$place]; fi
  echo "$place:${former##*:}"
}

# Whether an endpoint in "peers" still leads to the host.
is_valid() {
  local place
  place=$(host_of "$2")
  if [[ $place == "$(name_of "$1")" ]]; then
    is_known_by_name "$1"
  elif [[ $place =~ ^[0-9.]+$|: ]]; then
    [[ " ${fact[$1 addresses]} " == *" $place "* ]]
  fi # An administrator has set another name.
}

# Whether "peers" has the name of this host, and some host cannot resolve it. That is a problem of the other host, and
# does not mean that this one has another address.
is_unresolved() {
  local host name result=1
  name=$(name_of "$1")
  if [[ $(host_of "${endpoint[$1]}") != "$name" ]]; then return 1; fi
  for host in "${hosts[@]}"; do
    if [[ -z ${fact[$host address-of-$name]:-} ]]; then
      problem "$host cannot resolve $name (expected: the address of $name, because \"peers\" has this name); correct DNS" \
        "or /etc/hosts on $host"
      result=0
    fi
  done
  return "$result"
}

# ---- members ---------------------------------------------------------------------------------------------------------

# Sets known to "peers" of the cluster that the hosts belong to; empty before the first start.
find_known() {
  local host first
  known=''
  for host in "${hosts[@]}"; do known=${known:-${fact[$host members]:-}}; done
  if [[ -n $known ]]; then
    read -r first _ <<<"$known"
    port=${first##*:}
  fi
}

# Prints the first member of known whose node, host name for ssh, or host in "peers" is TEXT.
# usage: known_member node|name|place TEXT
known_member() {
  local line value
  while read -r line; do
    case $1 in
      node) value=${line%%=*} ;;
      name) value=${line##* } ;;
      place)
        value=${line#*=}
        value=$(host_of "${value%% *}")
        ;;
    esac
    if [[ -n $line && $value == "$2" ]]; then
      echo "$line"
      return
    fi
  done <<<"$known"
  return 1
}

# Prints the member of known that runs on a host.
member_on() {
  known_member node "${fact[$1 node]:-}" || known_member name "$(name_of "$1")" ||
    known_member place "$(name_of "$1")" || known_member place "${fact[$1 address]:-}"
}

# Prints known without a member.
known_without() { grep -vxF -- "$1" <<<"$known" || true; }

# Removes the member on $lost from known, and sets leaving to its node. An interrupted run may have changed "peers" on
# some hosts only, or on all: then leaving stays empty.
take_out() {
  local host line
  for host in "${hosts[@]}"; do
    if line=$(known=${fact[$host members]:-} member_on "$lost"); then
      known=${fact[$host members]}
      leaving=${line%%=*}
      known=$(known_without "$line")
      return
    fi
  done
  if [[ -n $new ]] && ! member_on "$new" >/dev/null || ! was_member "$lost"; then
    problem "$lost is not a host of the cluster (expected: one in \"peers\": $(known_hosts))"
    stop_at_problems
  fi
}

# Whether the cluster had a member on a host before the last change of "peers".
was_member() {
  local host
  for host in "${hosts[@]}"; do
    if known=${fact[$host former]:-} member_on "$1" >/dev/null; then return; fi
  done
  return 1
}

# Adds a member on $new to known, unless an interrupted run has done that. usage: put_in NAME, for a new node
put_in() {
  local name=${fact[$new node]:-$1}
  if member_on "$new" >/dev/null && ! shares_name "$new"; then return; fi
  if [[ -n ${fact[$new node]:-} && ${fact[$new unfinished]:-} != add ]]; then
    problem "$new has the node $name, which is no member of this cluster; a removed node cannot join again (expected:" \
      "a host without a node). Run: hosts.sh down $new. Then move /etc/muster/muster.yaml and the content of" \
      "/var/lib/muster away on $new, and run this command again"
    stop_at_problems
  fi
  known+=$'\n'"$name=$(find_endpoint "$new") $(name_of "$new")"
  if [[ -z ${fact[$new node]:-} && -n ${fact[$new data]:-} ]]; then has_data "$new"; fi
}

# Whether the node of a host has the same name as that of another one.
shares_name() {
  local host
  for host in "${hosts[@]}"; do
    if [[ $host != "$1" && -n ${fact[$1 node]:-} && ${fact[$host node]:-} == "${fact[$1 node]}" ]]; then return; fi
  done
  return 1
}

# Prints a name that no node had: a removed node may come back, and its certificate may still exist.
unused_name() {
  local name number highest=0
  for name in $(cut -d = -f 1 <<<"$known") "$tls"/n*.pem; do
    number=${name##*/}
    number=$((10#0${number//[^0-9]/}))
    if ((number > highest)); then highest=$number; fi
  done
  echo "n$((highest + 1))"
}

known_hosts() { sed 's/^[^=]*=//; s/:[0-9]* .*//; s/:[0-9]*$//; /^$/d' <<<"$known" | paste -s -d ' '; }

# Decides on the node and the endpoint of each host.
plan() {
  local host known name number=0
  find_known
  plan_absent
  name=$(unused_name)
  if [[ -n $lost ]]; then take_out; fi
  if [[ -n $new ]]; then put_in "$name"; fi
  for host in "${hosts[@]}"; do
    number=$((number + 1))
    node[$host]='' endpoint[$host]=$(find_endpoint "$host")
    if [[ -n $known ]]; then
      find_member "$host"
      validate_member "$host"
    else
      node[$host]=n$number
      if [[ -n ${fact[$host data]:-} ]]; then has_data "$host"; fi
    fi
  done
  plan_restore
  plan_security
  require_all_members
  list_members
}

# A restored backup founds a new cluster, for which each node needs it. With $backup, those without it get it. A node
# turns its backup into data when it starts, so only the mark of an interrupted run tells where the data came from.
plan_restore() {
  local host without=()
  for host in "${hosts[@]}"; do
    if [[ -n ${fact[$host restored]:-} ]]; then restoring=yes; else without+=("$host"); fi
  done
  if [[ -n $backup ]]; then
    restoring=yes restore_mark="restore $(cksum <"$backup")"
    for host in "${hosts[@]}"; do
      case ${fact[$host restored]:-}${fact[$host data]:-}:${fact[$host unfinished]:-} in
        :* | *:"$restore_mark") ;;
        *:restore\ *)
          problem "$host: /var/lib/muster has another backup, from an interrupted run (expected: the same backup, or" \
            "an empty folder); to begin anew, run \"hosts.sh down\" and move the data away"
          ;;
        /*) if [[ -n $known ]]; then has_data "$host"; fi ;;
      esac
    done
  elif [[ -z $known && -n $restoring && ${#without[@]} -gt 0 ]]; then
    problem "${without[*]}: no restored backup in /var/lib/muster, as on other hosts (expected: on all, or on none);" \
      "add --restore BACKUP"
  fi
}

# A host that does not answer is left out if it belongs to a cluster that exists.
plan_absent() {
  local host reason unknown=''
  for host in "${absent[@]}"; do
    reason=$(errors_of "$host")
    if [[ $reason == *'Host key verification failed'* ]]; then
      reason+="; to accept the key of this host, connect once by hand: ssh $host"
    fi
    if [[ -n $known ]] && member_on "$host" >/dev/null; then
      find_member "$host"
      say "$host does not answer and is left out: $reason"
    else
      unknown=yes
      problem "$host: ssh cannot run commands as root there: $reason (expected: a key, bash, and the user root or sudo" \
        "without a password)"
    fi
  done
  if [[ -n $unknown ]]; then stop_at_problems; fi
}

# Sets the node of a host that belongs to the cluster, and its endpoint as the cluster knows it.
find_member() {
  local line
  if line=$(member_on "$1"); then
    node[$1]=${line%%=*} endpoint[$1]=${line#*=}
    endpoint[$1]=${endpoint[$1]%% *}
  fi
}

validate_member() {
  if [[ -z ${node[$1]} ]]; then
    problem "$1 is not a host of the cluster (expected: one in \"peers\": $(known_hosts)); to add it, run:" \
      "hosts.sh add $1 HOST...; to put it in the place of a lost host: hosts.sh replace LOST $1 OTHER..."
  elif [[ $command != renew ]] && is_unresolved "$1"; then
    return
  elif ! is_valid "$1" "${endpoint[$1]}"; then
    if [[ $command == up ]]; then
      problem "$1: \"peers\" has ${endpoint[$1]}, which does not lead to this host any more (expected:" \
        "$(find_endpoint "$1")); to change \"peers\" on all hosts, run: hosts.sh restart ${hosts[*]}"
    fi
    moved[$1]=${endpoint[$1]}
    endpoint[$1]=$(find_endpoint "$1")
  fi
}

require_all_members() {
  local member name host
  while read -r member name; do
    if [[ -z $member ]]; then continue; fi
    for host in "${hosts[@]}" "${absent[@]}"; do
      if [[ ${node[$host]} == "${member%%=*}" ]]; then continue 2; fi
    done
    problem "the cluster has the node ${member%%=*} on ${name:-$(host_of "${member#*=}")}, too (expected: all hosts" \
      "of the cluster, also those that do not answer); to take a host out, run: hosts.sh remove ${name:-HOST} ${hosts[*]}"
  done <<<"$known"
}

list_members() {
  local host twins
  mapfile -t members < <(for host in "${hosts[@]}" "${absent[@]}"; do
    echo "${node[$host]}=${endpoint[$host]} $(name_of "$host")"
  done | sort)
  mapfile -t twins < <(printf '%s\n' "${endpoint[@]}" | sort | uniq -d)
  if ((${#twins[@]} > 0)); then
    problem "two of the hosts have the same address ${twins[*]} (expected: different hosts, all of one cluster)"
  fi
  endpoints=$(printf '%s\n' "${members[@]}" | sed 's/^[^=]*=//; s/ .*//' | paste -s -d ,)
  answering=$(for host in "${hosts[@]}"; do echo "${endpoint[$host]}"; done | sort | paste -s -d ,)
}

has_data() {
  problem "$1: ${fact[$1 data]} has data (expected: an empty folder for a new node); move the data away"
}

# ---- security --------------------------------------------------------------------------------------------------------

# Decides whether the nodes use TLS. Nodes that exist stay as they are.
plan_security() {
  local host installed='' fresh=''
  secure=yes
  if [[ -n $insecure ]]; then secure=''; fi
  for host in "${hosts[@]}"; do
    if [[ -n ${fact[$host node]:-} ]]; then installed=yes secure=${fact[$host tls]:-}; else fresh=yes; fi
    manual_tls=${fact[$host manual-tls]:-$manual_tls}
  done
  if [[ -n $manual_tls ]]; then
    secure=''
    refuse_certificates "$fresh"
  fi
  if [[ -z $secure ]]; then
    require_plaintext
    return
  fi
  if [[ -n $insecure ]]; then problem "the cluster uses TLS (expected: no --insecure)"; fi
  if [[ -e $tls/ca.pem ]]; then trusted=$(certificates_in "$tls/ca.pem"); fi
  if [[ -e $tls/ca.pem.old ]]; then replaced=$(certificates_in "$tls/ca.pem.old"); fi
  if [[ -n $installed ]]; then
    require_folder "${fresh:-${renewal:+yes}}"
  elif [[ -n $trusted ]]; then
    require_own_folder
  fi
}

# With TLS that was set up by hand, this script can neither install certificates nor act as the operator. In the mode
# "allow", nodes without certificates can still join. The argument tells whether a host gets a new node.
refuse_certificates() {
  local reason="TLS was set up by hand, so this script has no certificates for this cluster (expected: \"tls.ca\" is"
  reason+=" /etc/muster/tls/ca.pem on all hosts)"
  if [[ -n $renewal ]]; then
    problem "$reason; run \"muster tls renew\", and copy the files to the hosts"
  elif [[ $manual_tls != allow && -n $1$lost$new ]]; then
    problem "$reason; install new nodes by hand, and change the members with \"muster members\""
  else
    return 0
  fi
  stop_at_problems
}

require_plaintext() {
  local host
  for host in "${hosts[@]}"; do
    if [[ -z ${fact[$host node]:-} && -z $insecure ]]; then
      problem "$host: the cluster does not use TLS: whoever reaches port $port or $((port + 1)) can read and change" \
        "the registry (expected: --insecure, which says that you trust the network)"
    elif [[ -z ${fact[$host node]:-} && -n ${fact[$host authorities]:-} ]]; then
      problem "$host: /etc/muster/tls has certificates (expected: none with --insecure); remove that folder"
    fi
  done
}

# Tests that the folder belongs to the cluster. With an argument, it also has to contain the key of the authority, which
# issues certificates. "renew --authority" replaces a folder that is lost.
require_folder() {
  local host expected='(expected: the folder that "hosts.sh up" created for this cluster)'
  if [[ -z $trusted ]]; then
    if [[ $renewal != authority ]]; then
      problem "$tls has no ca.pem $expected; name it with --tls. If it is lost, run: hosts.sh renew --authority" \
        "$(all_hosts)"
    elif [[ -n $(ls -A "$tls" 2>/dev/null) ]]; then
      problem "$tls has no ca.pem $expected; if that folder is lost, name an empty one"
    fi
    return
  fi
  for host in "${hosts[@]}"; do
    if [[ -z ${fact[$host node]:-} ]]; then
      continue
    elif ! knows_authority "$host"; then
      problem "$host: /etc/muster/tls has no certificates of the authority in $tls $expected; name it with --tls"
    elif [[ $command != renew && -e $tls/ca-key.pem && ${fact[$host authorities]%$'\n'} != "$trusted" ]]; then
      problem "$host trusts other authorities than those in $tls (expected: the same); run: hosts.sh renew" \
        "$(next_renewal)$(all_hosts)"
    fi
  done
  if [[ -n $1 && ! -e $tls/ca-key.pem && $renewal != authority ]]; then
    problem "$tls has no ca-key.pem, which issues certificates $expected; if it is lost, run: hosts.sh renew" \
      "--authority $(all_hosts)"
  elif [[ -z $(own_certificate) ]]; then
    problem "$tls has no certificate with which this script can use the cluster (expected: operator.pem and" \
      "operator-key.pem, or those of a person)"
  fi
}

# Whether a host trusts an authority of the folder, or one that has been replaced.
knows_authority() { grep -qxF -f <(printf '%s\n' "$trusted" "$replaced" | sed '/^$/d') <<<"${fact[$1 authorities]:-}"; }

# Whether "renew --authority" has run, and "renew --drop-old" has not.
is_replacing() { [[ -n $replaced ]] && grep -qxF -f <(echo "$replaced") <<<"$trusted"; }

# Prints the option of "renew" that brings all hosts to the state of the folder.
next_renewal() {
  if is_replacing; then echo '--authority '; elif [[ -n $replaced ]]; then echo '--drop-old '; fi
}

# Prints the name of the certificate with which this script uses the cluster: "operator", or that of the person who has
# the folder.
own_certificate() {
  local key
  for key in "$tls"/operator-key.pem "$tls"/*-key.pem; do
    if [[ -e $key && $key != "$tls"/ca-key.pem ]]; then
      key=${key##*/}
      echo "${key%-key.pem}"
      return
    fi
  done
}

# A new cluster may use a folder that an interrupted run has created, or that belonged to the cluster of its backup.
require_own_folder() {
  local host owners
  owners=$(certified_hosts)
  if [[ -z $owners || -n $restoring ]]; then return; fi
  for host in "${hosts[@]}"; do
    if grep -qxF -e "${fact[$host address]}" -e "$(name_of "$host")" <<<"$owners"; then return; fi
  done
  owners=$(paste -s -d ' ' <<<"$owners")
  problem "$tls has the certificates of another cluster, with the hosts $owners (expected: a folder for each cluster);" \
    "name another one with --tls"
}
