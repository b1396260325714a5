# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The functions that hosts.sh runs on a host as root. Bash reads some variables, the files on-host*.sh and then the
# call of a function from its standard input. Its arguments are the fields of SSH_CONNECTION. Results go to standard output,
# messages to standard error. The other files on-host-*.sh contain more functions.
# shellcheck disable=SC2034,SC2154 # The other files use these variables, and hosts.sh sets release.
set -euo pipefail
cd /
umask 022

home=/opt/muster
# The programs and example files are those of the release that hosts.sh installs, also while the host uses another one.
# Commands that install none use what is there.
programs=${release:+/opt/$release}
programs=${programs:-$home}
# Where a package has installed the programs, the user, the folders and the units, hosts.sh changes none of them.
packaged=''
if [[ -e /usr/lib/systemd/system/muster-keeper.service ]]; then packaged=yes programs=$home; fi
settings=/etc/muster/muster.yaml
manifests=/etc/muster/keeper
tls=/etc/muster/tls
keeper_data=/var/lib/muster-keeper
# Names a command of hosts.sh that has begun to give this host data, so that it can be repeated after an interruption.
unfinished=/etc/muster/unfinished
ssh_address=${3:-}
environment=/etc/muster/environment
# Exists if keeper, node, backups and services have separate users, and says "converting" until they all have.
layout=/etc/muster/layout
# The hosts of the cluster, with the names of their certificates. Only the planner understands its lines.
inventory=/etc/muster/inventory
# Copies of the tokens that services could read before the conversion, until the tokens are revoked.
exposed_tokens=/etc/muster/exposed-tokens

# Prints the lines of a top-level key of a YAML file, without comments. usage: entry KEY FILE
entry() {
  local line inside=''
  if ! [[ -r $2 ]]; then return; fi
  while IFS= read -r line || [[ -n $line ]]; do
    line=${line%%#*}
    case $line in
      "$1":*) inside=yes ;;
      [!\ -]*) inside='' ;;
    esac
    if [[ -n $inside ]]; then printf '%s\n' "$line"; fi
  done <"$2"
}

# Prints the words of "argv" in a manifest, with a space after each.
command_of() { entry argv "$1" | sed -E 's/^ *- / /' | tr -s "][,\"' \r\n" ' '; }

# Prints the manifest that runs the node. Who has installed it by hand may have chosen another name.
find_manifest() {
  local usual=$manifests/registry-node.yaml file
  if ! [[ -e $usual ]]; then
    for file in "$manifests"/*.yaml; do
      if [[ $(command_of "$file") == */muster\ server\ * ]] && grep -qE -- "^[^#]*$settings" "$file"; then
        echo "$file"
        return
      fi
    done
  fi
  echo "$usual"
}

manifest=$(find_manifest)
unit=$(basename -- "$manifest" .yaml)

has_own_users() { [[ -e $layout ]]; }

# Runs a command of Muster as the user of the keeper, or as root with the key of an operator. With TLS it uses the
# certificate that become_operator has set, else that of the keeper. If TLS was set up by hand, there is only that of the
# node, which is enough to read the status of the cluster.
# shellcheck disable=SC2030 # The variables are for this command only.
as_muster() (
  set -a
  if [[ -z ${MUSTER_CERT:-} && -e $tls/environment ]]; then
    # shellcheck source=/dev/null
    source "$tls/environment"
  elif [[ -z ${MUSTER_CERT:-} && $(tls_setting mode) == require ]]; then
    MUSTER_CACERT=$(tls_setting ca) MUSTER_CERT=$(tls_setting cert) MUSTER_KEY=$(tls_setting key)
  fi
  if has_own_users || [[ -n ${operator:-} ]]; then
    require_protected "$programs" || exit
    exec "$programs/bin/muster" "$@"
  fi
  exec runuser -u muster -- "$programs/bin/muster" "$@"
)

# Runs a command of Muster as root, without a certificate.
as_root() { require_protected "$programs" && "$programs/bin/muster" "$@"; }

# Prints the first file of an installation that a user besides root can change, or why that is unknown.
foreign_file_in() { find -L "$1/" ! -type l \( ! -user "$EUID" -o -perm /022 \) -print -quit 2>&1 || true; }

# Fails unless root may run the programs of an installation.
require_protected() {
  local file remedy='"hosts.sh restart" installs a fresh copy'
  file=$(foreign_file_in "$1")
  [[ -n $file ]] || return 0
  if [[ -n $packaged ]]; then remedy="delete $home, and reinstall the package"; fi
  echo "root does not run $1, because another user can change $file (expected: only root); $remedy" >&2
  return 1
}

# Runs a command of Muster that needs no certificate. usage: as_user USER ARGUMENT...
as_user() { runuser -u "$1" -- "$programs/bin/muster" "${@:2}"; }

# Makes later commands use the certificate of the person who runs hosts.sh, which is an archive on standard input. This
# host has it only until the current call ends, and only root can read it.
become_operator() {
  if ! has_installed_tls; then return; fi
  operator=$(mktemp -d -p /run)
  trap 'rm -rf -- "$operator"' EXIT
  tar -x --no-same-owner -C "$operator"
  MUSTER_KEY=$(echo "$operator"/*-key.pem)
  # shellcheck disable=SC2031 # as_muster sets its own only if these are missing.
  export MUSTER_CACERT=$tls/ca.pem MUSTER_CERT=${MUSTER_KEY%-key.pem}.pem MUSTER_KEY
}

has_systemd() { [[ -d /run/systemd/system ]]; }

await() {
  local end=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < end)) || return 1
    sleep 0.2
  done
}

# ---- files -----------------------------------------------------------------------------------------------------------

# Installs the distribution on standard input as /opt/NAME, creates the user of services, and tests that keeper and node can
# run the programs. Prints warnings. Does not change which release is in use: "use" does that.
install_programs() {
  if [[ -z $packaged ]]; then
    has_release || unpack_release
    create_user muster /var/lib/muster
    if ! [[ -e $home ]]; then use; fi
    warn_of_foreign_releases
  fi
  mkdir -p /etc/muster "$manifests"
  # The package of another release may not have the check.
  if [[ -z $packaged || $(installed_release) == "$release" ]]; then check_start; fi
  as_user muster version >/dev/null
}

# Whether this host has the release. A copy that others can change does not count, because they may have changed it.
has_release() { [[ -e /opt/$release && -z $(foreign_file_in "/opt/$release") ]]; }

# Sets the modes itself, in a directory that only root can enter: the operator's copy can have any.
unpack_release() {
  local folder=/opt/$release work=/opt/.$release.new
  rm -rf -- "$work"
  mkdir -m 0700 -- "$work"
  mkdir -- "$work/new"
  tar -x --no-same-owner -C "$work/new"
  chmod -R a+rX,go-w,ug-s -- "$work/new"
  if [[ -e $folder ]]; then
    mv -T -- "$folder" "$work/old"
    echo "warning: other users could change $folder, so it is replaced by a fresh copy. Programs that were started from it" \
      "run on until \"hosts.sh restart\""
  fi
  mv -T -- "$work/new" "$folder"
  rm -rf -- "$work"
}

# Only warns, because programs may still run from such a release, and this script has no copy of it.
warn_of_foreign_releases() {
  local folder
  for folder in /opt/muster-[0-9]*; do
    if [[ -e $folder/bin/muster && -n $(foreign_file_in "$folder") ]]; then
      echo "warning: other users can change $folder (expected: only root); do not return to it, and delete it after \"hosts.sh restart\""
    fi
  done
}

# Fails if keeper, node or backups would find no JDK. Prints warnings.
check_start() {
  local findings
  findings=$(convert start) || {
    echo "hosts.sh runs programs as root in its ssh session, which a JAVA_HOME of the keeper does not reach" >&2
    return 1
  }
  sed -n 's/^note //p' <<<"$findings"
  sed -n 's/^problem //p' <<<"$findings" >&2
  ! grep -q '^problem ' <<<"$findings"
}

# Runs a command of "muster keeper convert".
convert() {
  local variables=''
  if has_systemd; then variables=$(systemctl show-environment) || return; fi
  as_root keeper convert "$@" --programs="$programs" --systemd-variables="$variables" </dev/null
}

# The same for a cluster in which everything runs as that user.
install_distribution() {
  install_programs
  if [[ -z $packaged ]] && ! has_own_users; then install -d -o muster -g muster -m 0700 /var/lib/muster "$keeper_data"; fi
}

# usage: create_user NAME HOME
create_user() {
  getent passwd "$1" >/dev/null ||
    useradd --system --user-group --home-dir "$2" --no-create-home --shell /usr/sbin/nologin "$1"
}

# Whether the JDK of this host takes classes from a cache. One that came with the distribution may be for another JDK.
has_aot_cache() {
  local loaded
  loaded=$(MUSTER_JAVA_OPTS=-Xlog:class+load as_muster version)
  [[ $loaded == *'dev.muster.cli.Main source: shared objects file'* ]]
}

# A node may run meanwhile, so the training is the last to get a processor, and the first to end if memory runs out.
create_aot_cache() {
  echo 1000 >/proc/self/oom_score_adj
  require_protected "$programs"
  timeout 300 nice "$programs/bin/muster" archive || {
    echo "'$programs/bin/muster archive' has failed or taken more than 300 s; run it as root to see why" >&2
    return 1
  }
}

# Makes this host use the release. A folder that was installed by hand gets the name of its release, because its
# programs may still run.
use() {
  local former
  if [[ -n $packaged ]]; then return; fi
  ln -sfn -- "$release" "$home.new"
  if [[ -d $home && ! -L $home ]]; then
    former=/opt/$(installed_release)
    while [[ -e $former ]]; do former+=.old; done
    mv -T -- "$home" "$former"
    echo "$home was a folder and is now $former"
  fi
  mv -T -- "$home.new" "$home"
}

# Prints the name of the release that this host uses, or nothing if there is none.
installed_release() {
  local jar
  if [[ -L $home ]]; then
    basename -- "$(readlink -f -- "$home")"
  else
    for jar in "$home"/lib/registry-server-[0-9]*.jar; do
      if [[ -e $jar ]]; then basename -- "$jar" .jar | sed 's/^registry-server/muster/'; fi
    done
  fi
}

# The first line is the mark. The script of release 0.6.0 would give the data of node and keeper back to the services, so
# with separate users there is a second line, which such a script takes for a problem of this host.
mark_unfinished() {
  if has_own_users; then
    printf '%s\nproblem %s\n' "$1" 'it has separate users (expected: the hosts.sh of release 0.7.0 or newer)'
  else
    echo "$1"
  fi >"$unfinished"
}

mark_finished() { if has_own_users; then mark_unfinished ''; else rm -f -- "$unfinished"; fi; }
read_mark() { if [[ -e $unfinished ]]; then head -n 1 -- "$unfinished"; fi; }

# Prepares the data folder of the node for a start with the backup on standard input, unless an interrupted run has done
# that. usage: restore_backup MARK
restore_backup() {
  local user=muster folder=$keeper_data
  mark_unfinished "$1"
  if holds_data; then return; fi
  if has_own_users; then
    user=muster-node folder=/var/lib
    stop_waiting_node
    hand_over /var/lib/muster "$user"
  fi
  backup=$(mktemp -p "$folder" backup.XXXXXX) # Not local, because the trap runs at the end of the call.
  trap 'rm -f -- "$backup"' EXIT
  cat >"$backup"
  chown "$user" "$backup"
  as_user "$user" backup restore "$backup" --data /var/lib/muster
}

# Installs the certificates in the archive on standard input: those of the authorities, the node, the keeper and the
# backups, or only some of them. Replaces older ones: running processes use the new ones for new connections. Only root can
# change them, and only their user can read the keys.
install_certificates() {
  rm -rf -- "$tls.new"
  mkdir -m 0700 -- "$tls.new"
  tar -x --no-same-owner -C "$tls.new"
  if has_own_users; then
    protect_certificates "$tls.new"/*
    install -d -o root -g root -m 0755 "$tls"
  else
    chmod 0640 "$tls.new"/*
    install -d -g muster -m 0750 "$tls"
    chown root:muster "$tls.new"/*
  fi
  mv -f -- "$tls.new"/* "$tls"
  rmdir -- "$tls.new"
  printf '%s\n' "MUSTER_CACERT=$tls/ca.pem" "MUSTER_CERT=$tls/keeper.pem" "MUSTER_KEY=$tls/keeper-key.pem" \
    >"$tls/environment"
  if has_own_users; then chmod 0600 "$tls/environment"; fi
}

# ---- network ---------------------------------------------------------------------------------------------------------

# Listens on HOST:PORT,... until the end of standard input. Prints "listening" when all ports are open.
listen() { as_user muster tour listen --endpoints "$1"; }

# Tries to connect to each HOST:PORT. Prints each failure with its reason.
reach() {
  local target
  for target in "$@"; do try_port "$target" & done
  wait
}

try_port() {
  local host=${1%:*} problem
  host=${host#[} host=${host%]}
  # shellcheck disable=SC2016 # The inner shell expands them.
  problem=$(timeout 15 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "${1##*:}" 2>&1) || {
    problem=${problem##*: }
    echo "$1 ${problem:-no answer within 15 s}"
  }
}

# ---- keeper and node -------------------------------------------------------------------------------------------------

# Starts the keeper and the node unless they run. Restarts the keeper if its files are newer than its start. Prints its
# actions.
start() {
  local pid=$keeper_data/keeper.pid
  if runs_without_keeper; then return; fi
  # "stop" has disabled this unit, and the release of this host has no manifest in its place.
  if ! [[ -e $manifest ]] && has_server_unit; then
    systemctl enable --quiet --now muster-server
    echo "muster-server.service is started"
    return
  fi
  if ! keeper_runs || [[ $settings -nt $pid || $manifest -nt $pid ]]; then start_keeper; fi
  if [[ $(node_state) != listening ]]; then as_muster keeper start --no-wait "$unit"; fi
}

has_server_unit() { has_systemd && systemctl cat muster-server >/dev/null 2>&1; }

# Whether systemd runs the node with muster-server.service, as it may be installed by hand.
runs_without_keeper() { has_systemd && systemctl --quiet is-active muster-server; }

# Whether a keeper accepts commands.
keeper_runs() { grep -q " $keeper_data/control\$" /proc/net/unix; }

# Starts or restarts the keeper. Its units continue to run.
start_keeper() {
  if has_own_users; then hold_lease; fi
  restart_keeper
}

restart_keeper() {
  if has_systemd; then
    systemctl daemon-reload
    systemctl enable --quiet muster-keeper
    systemctl restart muster-keeper
  else
    end_keeper
    /etc/muster/start-keeper >/dev/null 2>&1
  fi
  await 180 keeper_runs || { echo "the keeper accepts no commands after 180 s; see its log" >&2; return 1; }
  echo "the keeper is started"
}

# Makes this host use the release and these settings, and restarts its node. With "unless-listening" it leaves a node
# alone that takes part in the cluster, and prints "listening".
#
# The new keeper adopts the running node first, so that the node is down only for a short time. The keeper carries out
# the restart by itself: the node also starts again if the connection to this host breaks, or the host reboots.
# usage: restart always|unless-listening NODE MEMBER...
restart() {
  write_settings "${@:2}"
  write_units
  use
  start_keeper
  if [[ $1 == unless-listening && $(node_state) == listening ]]; then
    echo listening
    return
  fi
  if runs_without_keeper; then
    systemctl disable --quiet --now muster-server
    echo "the keeper runs the node in place of muster-server.service; variables of that unit belong in $manifest"
  fi
  restart_node
}

# Restarts the node with the release and the settings that this host has.
restart_node() {
  local pid
  if runs_without_keeper; then
    systemctl restart muster-server
    return
  fi
  pid=$(node_pid)
  as_muster keeper restart --no-wait "$unit" >/dev/null
  if [[ -n $pid ]]; then
    await 180 has_ended "$pid" || { echo "the node, process $pid, has not ended after 180 s" >&2; return 1; }
  fi
}

# Stops the node, and the keeper if it has no other manifest. Fails if the node still runs. All data stays.
stop() {
  local pid
  if runs_without_keeper || { has_systemd && systemctl --quiet is-enabled muster-server 2>/dev/null; }; then
    systemctl disable --quiet --now muster-server
  fi
  if [[ -e $manifest ]]; then stop_unit; fi
  # A node outlives its keeper. A node in a container has another file under the name of the settings.
  pid=$(node_pid)
  if [[ -n $pid && /proc/$pid/root$settings -ef $settings ]]; then
    kill "$pid" || true
    await 180 has_no_node || true
  fi
  has_no_node || { echo "the node still runs as process $(node_pid); stop it by hand" >&2; return 1; }
}

has_no_node() { [[ -z $(node_pid) ]]; }

# Keeps the keeper from running the node.
stop_unit() {
  if keeper_runs; then as_muster keeper stop "$unit" >/dev/null; fi
  if [[ $(ls "$manifests"/*.yaml) == "$manifest" ]]; then
    end_keeper
  elif ! keeper_runs; then
    echo "the keeper does not run, and may start the node when it runs again; then repeat: hosts.sh down"
  fi
}

# Stops the keeper. Systemd then does not start it at boot either.
end_keeper() {
  local owner pid
  if has_systemd; then
    if systemctl cat muster-keeper >/dev/null 2>&1; then systemctl disable --quiet --now muster-keeper; fi
  elif keeper_runs; then
    # Whoever owns the folder can write any number into the file.
    owner=$(stat -L -c %U -- "$keeper_data")
    pid=$(runuser -u "$owner" -- head -n 1 -- "$keeper_data/keeper.pid")
    # shellcheck disable=SC2016 # The inner shell expands it.
    runuser -u "$owner" -- sh -c 'kill "$0"' "$pid"
    await 30 has_ended "$pid"
  fi
}

has_ended() { ! kill -0 "$1" 2>/dev/null; }

# ---- cluster ---------------------------------------------------------------------------------------------------------

status() {
  if ! [[ -e $home ]]; then
    echo "there is no $home (expected: an installation by hosts.sh setup)" >&2
    return 2
  fi
  as_muster status --timeout 30s
}

find_inventory() { if [[ -e $inventory ]]; then echo inventory; fi; }

# Prints "serves NODE" for each node that serves, the leader last. Fails if this host cannot ask them.
serving() {
  local rows node role ready leader=''
  if ! [[ -e $programs ]]; then programs=$home; fi # A dry run has installed nothing.
  # It also fails when the cluster has problems, after it has printed the nodes.
  rows=$(as_muster status --endpoints "$1" --timeout 30s --write-out simple) || [[ -n $rows ]]
  while IFS=$'\t' read -r node _ role _ _ ready _; do
    if [[ $ready != yes ]]; then continue; fi
    if [[ $role == leader ]]; then leader=$node; else echo "serves $node"; fi
  done <<<"$rows"
  if [[ -n $leader ]]; then echo "serves $leader"; fi
}

# Waits until this host sees the cluster in some state, and prints what it sees if that does not happen in time. COMMAND
# is one of "muster tour", which describes it. Runs as the operator.
# usage: observe SECONDS ENDPOINT,... NODE,... COMMAND OPTION...
observe() {
  become_operator
  as_muster tour "${@:4}" --seconds "$1" --endpoints "$2" --members "$3"
}

# Gives the certificate of the keepers its role unless it has one. Runs as the operator. A cluster that was restored from a
# backup of release 0.1.0 has no roles: everybody with a certificate has access until "muster upgrade finish".
admit_keepers() {
  local level
  become_operator
  # Problems of the cluster do not matter here: the commands below report their own.
  level=$({ as_muster status --timeout 60s --write-out json 2>/dev/null || true; } |
    sed -n '/"featureLevel"/{s/[^0-9]//g;p;q}')
  if [[ $level == 1 ]]; then return; fi
  if ! grep -q $'^keeper\t.*certificate keeper' < <(as_muster access ls --timeout 60s --write-out simple); then
    as_muster access grant keeper keeper --timeout 60s >/dev/null
    as_muster access certificate keeper keeper --timeout 60s >/dev/null
  fi
}

# Runs a command of "muster tour" as the operator. usage: as_operator ENDPOINT,... COMMAND ARGUMENT...
as_operator() {
  become_operator
  as_muster tour "${@:2}" --endpoints "$1"
}

# Changes the members of the cluster with a command of "muster members". Uses the members in "peers" of this host,
# because a new node knows no leader yet. Runs as the operator.
change_members() {
  become_operator
  as_muster members "$@" --timeout 60s
}

# Prints the status of the node and the end of its log.
explain() {
  as_muster keeper ps || true
  tail -n 5 "$keeper_data/logs/$unit.log" || true
}
