#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Records what "setup" and "deploy" of a release leave behind, for RecordedInstallationIT. record-fixtures.sh calls it:
#
#     cluster-tests/record-installation.sh DISTRIBUTION FOLDER
#
# The host alpha has the node and the backups, and delta only services. Both have had the versions 1 and 2 of the service web.
# FOLDER gets an archive of each host without the programs of Muster, the users of each, and an archive of the operator's directory.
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

install_and_deploy() {
  local version
  inside "$home/bin/hosts.sh" setup alpha --services delta
  as_operator keys create ticket
  as_operator keys next ticket --count 41
  mkdir web
  cp "$resources/deployed/web.mjs" web
  echo '{"name": "web", "main": "web.mjs"}' >web/package.json
  "$home/bin/muster" keeper init web | sed 's/^trial: .*/trial: 1s/' >web.yaml
  for version in 1 2; do
    printf %s "$version" >web/version
    inside "$home/bin/hosts.sh" deploy web.yaml web alpha delta --keyspace ticket
  done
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
install_and_deploy
stop_keeper delta
stop_keeper alpha
record_host alpha
record_host delta
record_operator
