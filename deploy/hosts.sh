#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs and runs a cluster on several hosts over ssh. This file reads the arguments. In the folder "hosts", ssh.sh
# runs functions on hosts, plan.sh decides which node runs on which host, install.sh installs files and tests the
# network, and commands.sh has the commands. The files on-host*.sh contain the functions that run on the hosts.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: hosts.sh COMMAND HOST... [OPTION...]

  up HOST...               installs Muster on one to five hosts, starts a node on each, and waits until all serve;
                           continues an interrupted run, and changes nothing when all nodes serve
  status HOST...           shows the status of the nodes
  restart HOST...          restarts one node after the other: after a change of muster.yaml, after a change of a host's
                           address, or to install another release. Restarts a node only while the other nodes are a
                           majority that serves, so two nodes need --at-once; a single node does not serve meanwhile
  add NEW HOST...          adds the host NEW to the cluster of HOST...
  remove LOST HOST...      removes the host LOST from the cluster; HOST... are the other hosts
  replace LOST NEW HOST...  replaces the host LOST by the host NEW; HOST... are the other hosts
  renew HOST...            replaces the certificates of all nodes, keepers and clients; nothing is restarted
  renew --authority HOST...  creates another certificate authority, which the nodes trust besides the old one
  renew --drop-old HOST...   makes the nodes trust only the new authority, and restarts one after the other
  down HOST...             stops the nodes; their data stays

  --tls FOLDER  the certificate authority and the certificate of the operator (./tls). The first "up" creates the folder;
                all commands but "status" and "down" need it. Keep it in a safe place: it gives access to everything.
                A folder with ca.pem and the certificate of a person is enough unless a command issues certificates.
  --insecure    installs nodes without TLS: everybody who can connect to port 7440 or 7441 of a host can read and change
                the registry. Use it only in a network that you trust.
  --restore BACKUP  "up" starts a new cluster with the content of this file
  --at-once     restarts all nodes at the same time. The cluster does not serve until they run again.
  --timeout SECONDS  how long the nodes may take to start and to catch up (300)

HOST... are all hosts of the cluster. Those that do not answer are left out; the exit code is then 5.

HOST is a destination for ssh: a name or an address, optionally with USER@ before it. The user must be root or have sudo
without a password. MUSTER_SSH_OPTIONS can contain further options for ssh, such as "-F my-ssh-config".
TEXT
}

say() { echo "hosts: $*" >&2; }
fail() { say "$@"; exit "${code:-1}"; }

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
# shellcheck source=deploy/hosts/pem.sh
source "$here/hosts/pem.sh"
# shellcheck source=deploy/hosts/ssh.sh
source "$here/hosts/ssh.sh"
# shellcheck source=deploy/hosts/plan.sh
source "$here/hosts/plan.sh"
# shellcheck source=deploy/hosts/install.sh
source "$here/hosts/install.sh"
# shellcheck source=deploy/hosts/commands.sh
source "$here/hosts/commands.sh"

command=${1:-} hosts=() insecure='' at_once='' renewal='' timeout_seconds=300 backup='' tls=tls
if [[ $command == --help || $command == -h ]]; then usage; exit; fi
shift || true
while (($# > 0)); do
  case $1 in
    --help | -h) usage; exit ;;
    --insecure) insecure=yes ;;
    --at-once) at_once=yes ;;
    --authority | --drop-old)
      [[ $command == renew && -z $renewal ]] || code=3 fail "$command: $1 (expected: only with renew, and only one of them)"
      renewal=${1#--}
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
    -* | *[!a-zA-Z0-9._:@-]*) usage >&2; code=3 fail "$1: unknown option, or no name of a host" ;;
    *) hosts+=("$1") ;;
  esac
  shift
done
tls=$(readlink -m -- "$tls")
case $command in
  up | status | restart | add | remove | replace | renew | down) ;;
  *) usage >&2; code=3 fail "${command:-no command}: unknown command" ;;
esac
if [[ $command == renew ]]; then renewal=${renewal:-certificates}; fi
if [[ -n $at_once && $command != restart && $renewal != drop-old ]]; then
  code=3 fail "$command: --at-once (expected: only with restart and renew --drop-old)"
fi
if [[ -n $backup && $command != up ]]; then code=3 fail "$command: --restore (expected: only with up)"; fi
twice=$(printf '%s\n' "${hosts[@]##*@}" | sort | uniq -d | paste -s -d ' ')
[[ -z $twice ]] || code=3 fail "$twice: listed twice (expected: each host once)"
most=5
case $command in remove | replace) most=6 ;; esac
((${#hosts[@]} >= 1 && ${#hosts[@]} <= most)) || code=3 fail "$command: ${#hosts[@]} hosts (expected: 1 to $most)"

work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
case $command in status | down) ;; *) find_distribution ;; esac
"$command"
