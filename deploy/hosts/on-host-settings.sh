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
  chmod "$1" "$2.new"
  mv "$2.new" "$2"
  echo "wrote $2"
}

# Writes the settings of the node. Also writes the files that start it, unless the host uses another release, to which
# they belong. usage: configure NODE MEMBER..., each member as "peers" prints it
configure() {
  write_settings "$@"
  if [[ $home -ef $programs ]]; then write_units; fi
}

# Writes the settings of the node, which uses TLS if it has a certificate. The keeper and the commands read the members
# of the cluster from "peers".
write_settings() {
  if ! [[ -e $settings ]]; then
    # Somebody else may have restored a backup there. The folder may be the root of a disk.
    find /var/lib/muster -mindepth 1 -maxdepth 1 ! -name lost+found -exec chown -R muster:muster {} +
    new_settings "$@" | put 0644 "$settings"
  elif [[ $(peers "$settings") != "$(printf '%s\n' "${@:2}")" ]]; then
    with_peers "${@:2}" | put 0644 "$settings"
  fi
}

# Writes the manifest of the node for the keeper, and the file with which the host starts the keeper.
write_units() {
  put 0644 "$manifest" < <(sed "s/:7440/:$(client_port)/" "$programs/conf/keeper/registry-node.yaml.example")
  put 0644 /etc/profile.d/muster.sh <<TEXT
PATH=\$PATH:$home/bin
if [ -r $tls/environment ]; then set -a; . $tls/environment; set +a; fi
TEXT
  if ! has_systemd; then
    put 0755 /etc/muster/start-keeper <<TEXT
#!/bin/sh
# Starts the keeper in the background. Configure the host to call this at boot.
cd /
if [ -e $tls/environment ]; then set -a; . $tls/environment; fi
exec runuser -u muster -- $home/bin/muster keeper run --daemon
TEXT
  elif [[ -n $packaged ]]; then
    rm -f /etc/systemd/system/muster-keeper.service # From before the package was installed.
  else
    put 0644 /etc/systemd/system/muster-keeper.service <"$programs/systemd/muster-keeper.service"
  fi
}

new_settings() {
  cat <<TEXT
# hosts.sh wrote this file. It changes nothing but "peers" from now on. The keys are in $home/OPERATING.md.
node: $1
data: /var/lib/muster
$(peers_block "${@:2}")
$(security "$1")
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

