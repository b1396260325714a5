#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs and runs a cluster on several hosts over ssh. This file reads the arguments, and has the parts that
# need no plan. In the folder "hosts", ssh.sh runs functions on hosts, planner.sh gets a plan from a Java program, which makes
# all decisions, and steps.sh and release-steps.sh have its steps. The files on-host*.sh contain the functions that run on
# the hosts.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: hosts.sh COMMAND HOST... [OPTION...]

  setup HOST...            installs a cluster for production on one to five hosts: TLS, separate users for keeper, node,
                           backups and services, and daily backups. Converts a cluster of "up" while it serves.
                           Continues an interrupted run
  up HOST...               like setup, but a new cluster has no backups, and its services can read the keys of node and
                           keeper. Starts the nodes of any cluster, and changes nothing when all nodes serve
  status HOST...           shows the status of the nodes, and of the hosts for services
  restart HOST...          restarts one node after the other: after a change of muster.yaml, after a change of a host's
                           address, or to install another release. Restarts a node only while the other nodes are a
                           majority that serves, so two nodes need --at-once; a single node does not serve meanwhile
  add NEW HOST...          adds the host NEW to the cluster of HOST...
  add --services NEW,... HOST...  adds hosts that run only services
  remove LOST HOST...      removes the host LOST from the cluster; HOST... are the other hosts. After "setup", this also
                           drains and stops the services on LOST, and ends its access
  replace LOST NEW HOST...  replaces the host LOST by the host NEW, which gets its role; HOST... are the other hosts
  renew HOST...            replaces the certificates of all nodes, keepers, deployed services and clients; nothing is restarted
  renew --authority HOST...  creates another certificate authority, which the nodes trust besides the old one
  renew --drop-old HOST...   makes the nodes trust only the new authority, and restarts one after the other
  down HOST...             stops the nodes; their data stays
  deploy NAME.yaml ARTIFACT HOST...  copies a file or a directory to these hosts as a new release of the service NAME, and
                           deploys it host by host. After a failure, all hosts return to their former release.
                           Continues an interrupted run. "muster keeper init" prints a manifest
  rollback NAME HOST...    returns the service NAME to its previous release on these hosts

  --keyspace KEYSPACE  "deploy" lets the service use this keyspace; can be repeated
  --to RELEASE  "rollback" changes to this release; "muster keeper history NAME" on a host lists them
  --services HOST,...  "setup" and "add" install these hosts with a keeper and without a node. The cluster remembers them.
  --backups HOST,...  "setup" puts the daily backups on these hosts (the first two nodes)
  --tls FOLDER  the certificate authority and the certificate of the operator (./tls). The first run creates the folder;
                all commands but "status" and "down" need it. Keep it in a safe place: it gives access to everything.
                A folder with ca.pem and the certificate of a person is enough unless a command issues certificates.
  --insecure    installs nodes without TLS: everybody who can connect to port 7440 or 7441 of a host can read and change
                the registry. Use it only in a network that you trust.
  --restore BACKUP  "setup" and "up" start a new cluster with the content of this file
  --start-empty  "setup" starts an empty cluster on nodes that have all lost their data. It may repeat unique numbers.
  --cluster NAME  "setup" and "up" give a new cluster this name (muster). A standby site needs the name of the first site.
  --dry-run     validates the hosts and prints the steps of the command, but changes nothing
  --at-once     restarts all nodes at the same time. The cluster does not serve until they run again.
  --timeout SECONDS  how long the nodes may take to start and to catch up (300)

HOST... are all hosts that have a node. Those that do not answer are left out; the exit code is then 5.
For "deploy" and "rollback", HOST... are the hosts of the service, and all have to answer. They need --tls only to give the
service a certificate or a keyspace.

HOST is a destination for ssh: a name or an address, optionally with USER@ before it. The user must be root or have sudo
without a password. MUSTER_SSH_OPTIONS can contain further options for ssh, such as "-F my-ssh-config".
Commands that install a release create its AOT cache on each host, unless MUSTER_AOT_CACHE is "off".
TEXT
}

say() { echo "hosts: $*" >&2; }
fail() { say "$@"; exit "${code:-1}"; }

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
# shellcheck source=deploy/hosts/pem.sh
source "$here/hosts/pem.sh"
# shellcheck source=deploy/hosts/ssh.sh
source "$here/hosts/ssh.sh"
# shellcheck source=deploy/hosts/planner.sh
source "$here/hosts/planner.sh"
# shellcheck source=deploy/hosts/steps.sh
source "$here/hosts/steps.sh"
# shellcheck source=deploy/hosts/checksum.sh
source "$here/hosts/checksum.sh"
# shellcheck source=deploy/hosts/release-steps.sh
source "$here/hosts/release-steps.sh"

status() {
  local host result=2 inventory=''
  together find_inventory -- "${hosts[@]}"
  for host in "${hosts[@]}"; do
    if grep -qx inventory "$work/$host.out"; then inventory=yes; fi
  done
  for host in "${failed[@]}"; do say "$host: no answer: $(errors_of "$host")"; done
  for host in "${hosts[@]}"; do
    if ! has_failed "$host"; then
      on "$host" status </dev/null && result=0 || result=$?
      if ((result != 2)); then break; fi
    fi
  done
  if ((result == 0 && ${#failed[@]} > 0)); then result=5; fi
  if [[ -n $inventory ]]; then
    find_distribution
    follow_plan &
    wait $! || result=$((result == 0 ? $? : result))
  fi
  exit "$result"
}

down() {
  local host
  if [[ -n $dry_run ]]; then
    echo "stop the node, and the keeper if it keeps nothing else, on ${hosts[*]}"
    return
  fi
  together stop -- "${hosts[@]}"
  report "${hosts[@]}"
  for host in "${failed[@]}"; do say "$host: not stopped: $(errors_of "$host")"; done
  ((${#failed[@]} == 0)) || exit 1
  say "${#hosts[@]} nodes are stopped; their data stays in /var/lib/muster"
}

command=${1:-} hosts=() insecure='' at_once='' renewal='' timeout_seconds=300 backup='' tls=tls
cluster='' dry_run='' lost='' new='' start_empty='' services=() backups=() keyspaces=() to=''
# The arguments before the hosts, and how many the command has.
operands=() operand_count=0
case $command in deploy) operand_count=2 ;; rollback) operand_count=1 ;; esac
if [[ $command == --help || $command == -h ]]; then usage; exit; fi
shift || true
while (($# > 0)); do
  if ((${#operands[@]} < operand_count)) && [[ $1 != -* ]]; then
    operands+=("$1")
    shift
    continue
  fi
  case $1 in
    --help | -h) usage; exit ;;
    --insecure) insecure=yes ;;
    --at-once) at_once=yes ;;
    --dry-run) dry_run=yes ;;
    --start-empty)
      [[ $command == setup ]] || code=3 fail "$command: --start-empty (expected: only with setup)"
      start_empty=yes
      ;;
    --services | --backups)
      [[ $command$1 =~ ^(setup--.*|add--services)$ ]] ||
        code=3 fail "$command: $1 (expected: --services with setup and add, --backups with setup)"
      [[ ,${2:-} =~ ^(,[a-zA-Z0-9._:][a-zA-Z0-9._:@-]*)+$ ]] ||
        code=3 fail "$1: ${2:-nothing} (expected: hosts with commas between them)"
      IFS=, read -r -a named <<<"$2"
      if [[ $1 == --services ]]; then services+=("${named[@]}"); else backups+=("${named[@]}"); fi
      shift
      ;;
    --cluster)
      [[ $command =~ ^(setup|up)$ && ${2:-} =~ ^[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?$ ]] ||
        code=3 fail "$command: --cluster ${2:-without a name} (expected: only with setup and up, and up to 63 lower-case letters," \
          "digits, '.', '_' and '-')"
      cluster=$2
      shift
      ;;
    --authority | --drop-old)
      [[ $command == renew && -z $renewal ]] || code=3 fail "$command: $1 (expected: only with renew, and only one of them)"
      renewal=${1#--}
      ;;
    --keyspace)
      [[ $command == deploy && ${2:-} =~ ^[a-zA-Z0-9][a-zA-Z0-9._-]*\*?$ ]] ||
        code=3 fail "$command: --keyspace ${2:-without a name} (expected: only with deploy, and the name of a keyspace)"
      keyspaces+=("$2")
      shift
      ;;
    --to)
      [[ $command == rollback && ${2:-} =~ ^[0-9a-f]{12}$ ]] ||
        code=3 fail "$command: --to ${2:-without a release} (expected: only with rollback, and the 12 characters of a release)"
      to=$2
      shift
      ;;
    --restore)
      [[ -f ${2:-} && -r $2 ]] || code=3 fail "--restore: ${2:-nothing} (expected: a backup that this user can read)"
      backup=$2
      shift
      ;;
    --timeout)
      [[ ${2:-} =~ ^[1-9][0-9]{0,4}$ ]] || code=3 fail "--timeout: ${2:-nothing} (expected: 1 to 99999 seconds)"
      timeout_seconds=$2
      shift
      ;;
    --tls)
      [[ -n ${2:-} ]] || code=3 fail "--tls: no folder (expected: --tls FOLDER)"
      tls=$2
      shift
      ;;
    '' | -* | *[!a-zA-Z0-9._:@-]*) usage >&2; code=3 fail "$1: unknown option, or no name of a host" ;;
    *) hosts+=("$1") ;;
  esac
  shift
done
tls=$(readlink -m -- "$tls")
case $command in
  setup | up | status | restart | add | remove | replace | renew | down | deploy | rollback) ;;
  *) usage >&2; code=3 fail "${command:-no command}: unknown command" ;;
esac
if [[ -n $at_once && $command != restart && $command != setup && $renewal != drop-old ]]; then
  code=3 fail "$command: --at-once (expected: only with setup, restart and renew --drop-old)"
fi
if [[ -n $backup && ($command != up && $command != setup || -n $start_empty) ]]; then
  code=3 fail "$command: --restore (expected: only with setup and up, and without --start-empty)"
fi
[[ ${MUSTER_AOT_CACHE:-on} =~ ^(on|off)$ ]] || code=3 fail "MUSTER_AOT_CACHE: $MUSTER_AOT_CACHE (expected: on or off)"
twice=$(printf '%s\n' "${hosts[@]##*@}" "${services[@]##*@}" | sort | uniq -d | paste -s -d ' ')
[[ -z $twice ]] || code=3 fail "$twice: listed twice (expected: each host once)"
most=5
case $command in remove) most=6 ;; replace) most=7 ;; deploy | rollback) most=100 ;; esac
if ((operand_count > 0 && ${#hosts[@]} == 0)); then
  code=3 fail "$command: no host (expected: deploy NAME.yaml ARTIFACT HOST..., or rollback NAME HOST...)"
fi
((${#hosts[@]} >= 1 && ${#hosts[@]} <= most)) || code=3 fail "$command: ${#hosts[@]} hosts (expected: 1 to $most)"

# From here on, hosts are those of the cluster after the command.
case $command${services:+ --services} in
  add)
    ((${#hosts[@]} >= 2)) || code=3 fail "add: ${#hosts[@]} hosts (expected: NEW HOST...)"
    new=${hosts[0]}
    hosts=("${hosts[@]:1}" "$new")
    ;;
  remove)
    ((${#hosts[@]} >= 2)) || code=3 fail "remove: ${#hosts[@]} hosts (expected: LOST HOST...)"
    lost=${hosts[0]}
    hosts=("${hosts[@]:1}")
    ;;
  replace)
    ((${#hosts[@]} >= 3)) || code=3 fail "replace: ${#hosts[@]} hosts (expected: LOST NEW OTHER...)"
    lost=${hosts[0]} new=${hosts[1]}
    hosts=("${hosts[@]:2}" "$new")
    ;;
esac

work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
case $command in
  status) status ;;
  down) down ;;
  deploy | rollback)
    find_distribution
    release='' # These commands use the programs that each host has.
    follow_plan
    ;;
  *)
    find_distribution
    follow_plan
    ;;
esac
