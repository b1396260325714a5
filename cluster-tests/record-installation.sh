#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Records what "setup" and "deploy" of a release leave behind, for RecordedInstallationIT. record-fixtures.sh calls it:
#
#     cluster-tests/record-installation.sh DISTRIBUTION FOLDER
#
# The host alpha has the node and the backups, and delta only services. Both have a notifier, and have had the versions 1 and 2 of
# the service web, the second with secrets.
# FOLDER gets an archive of each host without the programs of Muster, the users of each, and an archive of the operator's directory.
# It also gets the JSON output of the commands for services, and the names of the variables that "deploy --verify" sets.
# Certificates expire, and keys are secret, so each file with one contains only the name of its original in the directory tls.
# The hosts are those of rack.sh, which needs root, sshd and systemd. The service needs /usr/bin/node.
set -euo pipefail

if (($# != 2)); then
  echo "record-installation.sh: $# arguments (expected: DISTRIBUTION FOLDER)" >&2
  exit 3
fi

resources=$(realpath "$(dirname -- "${BASH_SOURCE[0]}")/../deploy/src/test/resources")
home=$(realpath "$1")
into=$(realpath -m "$2")
work=$(mktemp -d)
declare -A addresses=([alpha]=10.77.0.1 [delta]=10.77.0.4)

# Runs a command on a machine of the rack's network that is none of the hosts.
inside() { nsenter --target "$first" --mount --uts --net --pid --wd="$work/operator" "$@"; }
rack() { inside "$resources/rack.sh" "$1" "$work/rack" "${@:2}"; }
on() { inside ssh -F "$work/ssh-config" "$@"; }

# The rack ends when its input is closed.
start_rack() {
  mkdir "$work/rack" "$work/operator"
  coproc RACK { exec unshare --mount --uts --net --pid --fork --mount-proc "$resources/rack.sh" run "$work/rack"; }
  # shellcheck disable=SC1083 # The braces name a file descriptor.
  trap 'exec {RACK[1]}>&-; wait; rm -rf "$work"' EXIT
  read -r -u "${RACK[0]}"
  first=$(pgrep --parent "$RACK_PID")
}

start_host() {
  local end=$((SECONDS + 120))
  rack power_on "$1" systemd
  rack plug_in "$1" "${addresses[$1]}"
  printf '%s\n' "Host $1" "HostName ${addresses[$1]}" 'User root' "IdentityFile $work/rack/key" 'StrictHostKeyChecking no' \
    'UserKnownHostsFile /dev/null' 'LogLevel ERROR' >>"$work/ssh-config"
  until on "$1" true 2>/dev/null; do
    ((SECONDS < end)) || on "$1" true
    sleep 0.2
  done
}

# The webhook ends with the rack.
start_webhook() {
  local end=$((SECONDS + 120))
  inside setsid --fork java "$resources/../java/dev/muster/deploy/WebhookProgram.java" "$work/messages" </dev/null
  until [[ -e $work/messages ]]; do
    ((SECONDS < end))
    sleep 0.2
  done
  echo http://10.77.0.254:8065/hooks/s3cret >"$work/webhook.url"
}

install_and_deploy() {
  inside "$home/bin/hosts.sh" setup alpha --services delta --notify "$work/webhook.url"
  as_operator keys create ticket
  as_operator keys next ticket --count 41
  mkdir web
  cp "$resources/deployed/web.mjs" web
  echo "console.log('started');" >>web/web.mjs
  echo '{"name": "web", "main": "web.mjs"}' >web/package.json
  "$home/bin/muster" keeper init web | sed 's/^trial: .*/trial: 1s/' >web.yaml
  printf 1 >web/version
  MUSTER_DEPLOYER=alice inside "$home/bin/muster" deploy web.yaml web --hosts alpha,delta --keyspace ticket
  printf 2 >web/version
  echo 'hosts: [alpha, delta]' >>web.yaml
  MUSTER_DEPLOYER=bob inside "$home/bin/muster" deploy web.yaml web --label second --secrets - \
    --verify "env | grep -o '^INSTANCE_[A-Z_]*' | sort >$work/variables" <<<PASSWORD=recorded-password
  cp "$work/variables" "$into/verify-variables.txt"
}

# Each command is on a line that begins with "$", and its output follows. None of them changes a host.
record_outputs() {
  local command
  for command in 'history web' 'logs web --hosts delta --lines 1' {'deploy web.yaml',restart,rollback,'undeploy --yes'}' web --dry-run'; do
    echo "\$ muster $command"
    # shellcheck disable=SC2086 # The command has several words.
    inside "$home/bin/muster" $command --write-out json || (($? == 10))
  done >"$into/outputs.txt"
}

as_operator() {
  inside "$home/bin/muster" "$@" --endpoints "${addresses[alpha]}:7440" --cacert tls/ca.pem --cert tls/operator.pem \
    --key tls/operator-key.pem
}

stop_keeper() { on "$1" '/opt/muster/bin/muster keeper shutdown && systemctl stop muster-keeper'; }

record_host() {
  local checksum file original
  on "$1" "find /etc/muster -type f -name '*.pem*' -exec sha256sum {} +" >"$work/checksums"
  while read -r checksum file; do
    original=$(cd tls && sha256sum -- *.pem | sed -n "s/^$checksum  //p")
    on -n "$1" "echo ${original:?the directory tls has no original of $file} >$file"
  done <"$work/checksums"
  on "$1" 'getent passwd | grep ^muster' >"$into/$1-users.txt"
  # The format keeps the exact times, by which a keeper recognizes the files of a release.
  # shellcheck disable=SC2016 # The host expands it.
  on "$1" 'cd / && tar --create --gzip --format=posix etc/muster etc/profile.d/muster.sh opt/muster-releases var/lib/muster* \
    $(find etc/systemd/system var/backups -name "muster*" -prune)' >"$into/$1.tar.gz"
}

record_operator() {
  local file
  for file in tls/*.pem; do echo "${file#tls/}" >"$file"; done
  tar --create --gzip --file "$into/operator.tar.gz" -- *
}

unset "${!MUSTER_@}"
export MUSTER_SSH_OPTIONS="-F $work/ssh-config" MUSTER_AOT_CACHE=off
mkdir -p "$into"
start_rack
cd "$work/operator"
start_host alpha
start_host delta
start_webhook
install_and_deploy
record_outputs
stop_keeper delta
stop_keeper alpha
record_host alpha
record_host delta
record_operator
