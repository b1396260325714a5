# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Writes the settings of a node and the files that start it. See on-host.sh.
# shellcheck disable=SC2154 # on-host.sh sets these variables.

# Writes standard input to a file unless the file has this content already. Keeps the former content in FILE.old. Prints
# the names of files that it writes. usage: put MODE FILE
put() {
  local text
  text=$(cat)
  if [[ -e $2 && $(<"$2") == "$text" ]]; then return; fi
  if [[ -e $2 ]]; then cp -p -- "$2" "$2.old"; fi
  printf '%s\n' "$text" >"$2.new"
  if [[ -e $2 ]]; then chown --reference="$2" -- "$2.new"; fi
  chmod "$1" "$2.new"
  mv "$2.new" "$2"
  echo "wrote $2"
}

# Writes the settings of the node. Also writes the files that start it, unless the host uses another release, to which
# they belong. usage: configure NODE MEMBER..., each member as "peers" prints it
configure() {
  if is_new_node && ! [[ $home -ef $programs ]]; then use; fi
  write_settings "$@"
  if [[ $home -ef $programs ]]; then write_units; else wait_for_disks; fi
}

# Whether this host has no node yet, or nothing that starts it. It may have a keeper for services, of any release.
is_new_node() { ! [[ -e $settings ]] || { ! [[ -e $manifest ]] && ! has_server_unit && has_no_node; }; }

# Makes the keeper use the cluster in "peers". A host for services names its cluster in a variable, which would win. It
# stays if it names all members, as it does with the endpoints of two sites. usage: use_peers MEMBER...
use_peers() {
  local endpoints=("${@#*=}")
  if [[ -n $(variable MUSTER_ENDPOINTS) ]] && ! has_endpoints "${endpoints[@]% *}"; then
    sed -E 's/^[[:space:]]*MUSTER_ENDPOINTS=/# With a node on this host, the keeper uses "peers" of muster.yaml.\n# &/' \
      "$environment" | put_environment
  fi
}

# Prints the value of a variable in the keeper's environment. usage: variable NAME
variable() {
  { cat -- "$tls/environment" "$environment" 2>/dev/null || true; } | sed -nE "s/^[[:space:]]*$1=//p" | tail -n 1 | tr -d "\"'\r"
}

# Whether MUSTER_ENDPOINTS has all of these endpoints.
has_endpoints() {
  local each named
  named=$(variable MUSTER_ENDPOINTS | tr ', ' '\n')
  for each in "$@"; do grep -qxF -- "$each" <<<"$named" || return 1; done
}

put_environment() { put "$(stat -L -c %a -- "$environment")" "$environment"; }

# Writes the settings of the node, which uses TLS if it has a certificate. The keeper and the commands read the members
# of the cluster from "peers".
write_settings() {
  if is_new_node; then use_peers "${@:2}"; fi
  if ! [[ -e $settings ]]; then
    # Somebody else may have restored a backup there. The folder may be the root of a disk.
    if has_own_users; then
      hand_over /var/lib/muster muster-node
    else
      find /var/lib/muster -mindepth 1 -maxdepth 1 ! -name lost+found -exec chown -R muster:muster {} +
    fi
    new_settings "$@" | put 0644 "$settings"
  elif [[ $(peers "$settings") != "$(printf '%s\n' "${@:2}")" ]]; then
    with_peers "${@:2}" | put 0644 "$settings"
  fi
  update_service_variables
}

# Sets "bootstrap", which a node reads at its next start. The file keeps its time, so that "start" restarts no keeper, and
# FILE.old keeps the former members. usage: set_bootstrap on|off
set_bootstrap() {
  cp -p -- "$settings" "$settings.new"
  {
    grep -v '^bootstrap:' "$settings"
    echo "bootstrap: $1  # With off, nodes that have all lost their data wait for a restore."
  } >"$settings.new"
  touch -r "$settings" "$settings.new"
  sync -- "$settings.new"
  mv -- "$settings.new" "$settings"
}

allow_bootstrap() {
  stop_waiting_node
  set_bootstrap on
}

stop_waiting_node() {
  if [[ -e $manifest ]] && keeper_runs; then as_muster keeper stop "$unit" >/dev/null </dev/null; fi
  has_no_node || stop </dev/null
}

write_inventory() {
  printf '%s\n' '# The hosts of this cluster. hosts.sh maintains this file.' "${@/#/host }" | put 0644 "$inventory"
}

# Writes the manifest of the node for the keeper, and the files with which the host starts the keeper. What an operator
# has changed in these files stays.
write_units() {
  write_manifest
  write_keeper_files
}

write_keeper_files() {
  [[ -e /etc/profile.d/muster.sh ]] || put 0644 /etc/profile.d/muster.sh <<TEXT
PATH=\$PATH:$home/bin
if [ -r $tls/environment ]; then set -a; . $tls/environment; set +a; fi
TEXT
  if has_systemd; then
    write_keeper_unit
  elif ! [[ -e /etc/muster/start-keeper ]]; then
    put 0755 /etc/muster/start-keeper <<TEXT
#!/bin/sh
# Starts the keeper in the background. Configure the host to call this at boot.
cd /
if [ -e $tls/environment ]; then set -a; . $tls/environment; fi
exec runuser -u muster -- $home/bin/muster keeper run --daemon
TEXT
  fi
  if has_own_users; then run_keeper_as_root; fi
  wait_for_disks
}

# Writes the manifest, or corrects the one that exists: its probe has to follow the address and the port of the node, and
# with the default limits of release 0.1.0, the keeper ends a node that starts slowly.
write_manifest() {
  local example=$programs/conf/keeper/registry-node.yaml.example source=$manifest mode=0644 text key
  if [[ -e $manifest ]]; then mode=$(stat -L -c %a -- "$manifest"); else source=$example; fi
  text=$(sed -E 's/^ready: \{tcp: "[^"]*"}/ready: {tcp: "*:'"$(client_port)"'"}/' "$source")
  for key in start restart; do
    if [[ -n $(entry argv "$source") && -z $(entry "$key" "$source") ]]; then text+=$'\n'$(entry "$key" "$example"); fi
  done
  if has_own_users && [[ -z $(entry user "$source") ]]; then text+=$'\nuser: muster-node'; fi
  if [[ $source == "$example" && -n ${further_keys:-} ]]; then text+=$'\n'$further_keys; fi
  put "$mode" "$manifest" <<<"$text"
  if [[ $text != *"$home/bin/muster"* ]]; then
    echo "$manifest does not run $home/bin/muster, so the node does not change to the release that hosts.sh installs"
  fi
}

# Installs the systemd unit of the keeper, unless an operator has edited it.
write_keeper_unit() {
  local file=/etc/systemd/system/muster-keeper.service shipped=$programs/systemd/muster-keeper.service
  if [[ -e $file ]] && ! grep -qxF -- "$(cksum <"$file")" < <(shipped_units); then
    echo "$file was edited and stays. To get the one of this release, move the changes to a drop-in file" \
      "(systemctl edit muster-keeper), delete the file, and run: hosts.sh restart"
  elif [[ -n $packaged ]]; then
    rm -f -- "$file" # From before the package was installed.
  else
    put 0644 "$file" <"$shipped"
  fi
}

# Prints the checksums of the keeper's unit in the releases 0.1.0 and 0.2.0, and in all releases on this host.
shipped_units() {
  local file
  printf '%s\n' '3295714025 690' '3415969061 1417'
  for file in /opt/muster*/systemd/muster-keeper.service; do
    if [[ -e $file ]]; then cksum <"$file"; fi
  done
}

new_settings() {
  cat <<TEXT
# hosts.sh wrote this file. It changes only "peers" and "bootstrap" from now on. The keys are in $home/docs/reference/settings.md.
node: $1
data: /var/lib/muster
$(peers_block "${@:2}")
$(security "$1")
${further_settings:-}
TEXT
}

# Prints the settings for TLS, or for a network without it.
security() {
  if [[ -e $tls/$1.pem ]]; then
    printf '%s\n' tls: '  mode: require' "  ca: $tls/ca.pem" "  cert: $tls/$1.pem" "  key: $tls/$1-key.pem"
  else
    echo 'insecure: true  # Without TLS: only in a network that you trust.'
  fi
}

peers_block() {
  local member
  echo "peers:"
  for member in "$@"; do echo "  - ${member% *}  # ${member#* }"; done
}

# Prints the settings with new "peers".
with_peers() {
  local line inside=''
  while IFS= read -r line || [[ -n $line ]]; do
    case $line in
      peers:*) inside=yes; peers_block "$@" ;;
      [!\ \#-]*) inside='' ;;
    esac
    if [[ -z $inside || $line == \#* ]]; then printf '%s\n' "$line"; fi
  done <"$settings"
}

