# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Gives keeper, node, backups and services separate users. Until then the user muster has run them all, so a service may have
# written whatever that user could write. See on-host.sh.
# shellcheck disable=SC2154 # on-host.sh sets these variables.

services_home=/var/lib/muster-services
# Its name sorts after that of "systemctl edit", so that no other file can start a keeper of root without a default user.
keeper_drop_in=/etc/systemd/system/muster-keeper.service.d/users.conf

# ---- check -----------------------------------------------------------------------------------------------------------

# Prints "problem TEXT" for all that prevents the conversion, and what "muster keeper convert check" finds. Changes nothing.
check_units() {
  local file resumed=''
  command -v setpriv >/dev/null || echo "problem the program setpriv is missing (expected: on the path of root)"
  if [[ -e $settings && $(words_of data) != /var/lib/muster ]]; then
    echo "problem the node has its data in $(words_of data) (expected: /var/lib/muster); move or mount the data there"
  fi
  for file in /etc/muster "$manifests" "$tls" "$tls/environment" "$environment" "$settings" /etc/muster/start-keeper /opt; do
    if [[ -e $file ]] && { [[ $(stat -L -c %U -- "$file") == muster ]] || runuser -u muster -- test -w "$file"; }; then
      echo "problem services can change $file (expected: only root); review it, and run: chown root $file; chmod go-w $file"
    fi
  done
  check_keeper_command
  if [[ -n $(variable MUSTER_TOKEN)$(variable MUSTER_TOKEN_FILE) ]]; then echo "keeper-token yes"; fi
  if has_own_users; then resumed=--resumed; fi
  convert check ${resumed:+"$resumed"}
}

has_units() { compgen -G "$manifests/*.yaml" >/dev/null || [[ -e $keeper_data/units ]]; }

check_keeper_command() {
  local command
  command=$(keeper_command)
  command=${command/ --manifests $manifests/} command=${command/ --data $keeper_data/}
  if [[ -n $command && ($command != "$home/bin/muster keeper run"* || $command =~ --(manifests|data|cert|key|token-file)|[\\\;\#]) ]]; then
    echo "problem the keeper starts with: $(keeper_command) (expected: one line with $home/bin/muster keeper run, the default" \
      "directories, and credentials only in $environment)"
  fi
}

# Prints the command that starts the keeper, if there is one yet.
keeper_command() {
  if has_systemd; then
    { systemctl cat muster-keeper 2>/dev/null || true; } | sed -n 's/^ExecStart=//p' | tail -n 1
  elif [[ -e /etc/muster/start-keeper ]]; then
    sed -nE '/^[^#]*keeper run/{s/^exec (runuser -u muster -- )?//;p}' /etc/muster/start-keeper
  fi
}

# ---- conversion ------------------------------------------------------------------------------------------------------

# Converts this host, or continues that. Standard input has the certificates of the keeper and the backups. The services keep
# running and stay listed; the node and the backups restart. usage: separate tls|''
separate() {
  local findings
  findings=$(check_units)
  if grep '^problem ' <<<"$findings" >&2; then return 1; fi
  if has_units; then mkdir -p "$exposed_tokens" && chmod 0700 "$exposed_tokens"; fi
  hold_lease
  set_layout converting
  create_users
  use
  write_keeper_files >/dev/null
  if [[ -n $1 ]]; then replace_credentials; fi
  if has_units; then restart_keeper >/dev/null </dev/null; else install -d -o root -g root -m 0700 "$keeper_data"; fi
  convert_units "$1" </dev/null
  set_layout separate
  echo "keeper, node, backups and services have separate users"
}

set_layout() {
  local mark
  mark=$(read_mark)
  echo "$1" >"$layout.new"
  sync
  mv -- "$layout.new" "$layout"
  mark_unfinished "$mark"
}

# Prints the values of a key in the output of check_units.
found() { sed -n "s/^$1 //p" <<<"$findings"; }

create_users() {
  [[ -e $services_home ]] || install -d -o muster -g muster -m 0700 "$services_home"
  [[ -e /var/lib/muster-nginx ]] || install -d -o muster -g muster -m 0700 /var/lib/muster-nginx
  # usermod refuses a user that has processes. vipw notices a change by the time of the file, in seconds.
  await 5 move_home || { echo "cannot change the home of the user muster to $services_home" >&2; return 1; }
  create_user muster-node /var/lib/muster
  create_user muster-backup /nonexistent
  if [[ -n $packaged ]]; then # Keeps the package of release 0.6.0 from giving the folders back to the services.
    dpkg-statoverride --list /var/lib/muster >/dev/null || dpkg-statoverride --add muster-node muster-node 0700 /var/lib/muster
    dpkg-statoverride --list "$keeper_data" >/dev/null || dpkg-statoverride --add root root 0700 "$keeper_data"
  fi
}

move_home() {
  if has_former_home && ! usermod --home "$services_home" muster 2>/dev/null; then
    VISUAL="sed -i '/^muster:/s|:/var/lib/muster:|:$services_home:|'" vipw --quiet >/dev/null </dev/null
  fi
  ! has_former_home
}

has_former_home() { [[ $(getent passwd muster | cut -d : -f 6) == /var/lib/muster ]]; }

# Adds to the files that start the keeper, and keeps the options that they have.
run_keeper_as_root() {
  local script=/etc/muster/start-keeper command
  [[ -e $environment ]] || echo '# Variables of the keeper and the backups.' | put 0600 "$environment"
  command=$(keeper_command)
  if [[ $command == *--default-user* ]]; then return; fi
  if has_systemd; then
    mkdir -p "${keeper_drop_in%/*}"
    put 0644 "$keeper_drop_in" <<TEXT
# hosts.sh wrote this file. Add further options of the keeper to its last line.
[Service]
User=root
Group=root
# systemd would give the folders of node and nginx to root, and would make the keeper trust files of the services.
StateDirectory=
AmbientCapabilities=
ExecStart=
ExecStart=$command --default-user muster
TEXT
  else
    sed -E "/^[^#]*keeper run/{s|runuser -u muster -- ||; s|\$| --default-user muster|; i set -a; . $environment
      }" "$script" | put 0755 "$script"
  fi
}

# Makes systemd start the keeper only when the data directories are mounted. StateDirectory implies that, but the drop-in
# for root removes it. A file of its own, because operators edit that drop-in.
wait_for_disks() {
  local file=${keeper_drop_in%/*}/mounts.conf
  if ! has_systemd || ! has_own_users || [[ -e $file ]]; then return; fi
  mkdir -p "${file%/*}"
  put 0644 "$file" <<TEXT
# hosts.sh wrote this file. Add further disks that units need.
[Unit]
RequiresMountsFor=/var/lib/muster $keeper_data /var/lib/muster-nginx
TEXT
  systemctl daemon-reload
}

# Installs the certificates on standard input in place of the shared one and of tokens.
replace_credentials() {
  local file
  while read -r file; do
    # The file may be a link of a service.
    if [[ -n $file ]]; then runuser -u muster -- head -c 4096 -- "$file" 2>/dev/null </dev/null | note_token || true; fi
  done < <(found token && variable MUSTER_TOKEN_FILE)
  variable MUSTER_TOKEN | note_token
  sed -E '/^[[:space:]]*MUSTER_(CACERT|CERT|KEY|TOKEN|TOKEN_FILE)=/d; $a # The certificate of the keeper is in tls/environment.' \
    "$environment" | uniq | put 0600 "$environment" >/dev/null
  if [[ -d $tls ]]; then find "$tls/" -maxdepth 1 -type f -exec chmod o= {} +; fi # The folder becomes public.
  install_certificates
}

# Takes the keys of the node, of former nodes and of the backups from the services.
protect_former_keys() {
  local file
  for file in "$tls"/n[0-9]*-key.pem; do
    if [[ -e $file ]]; then chmod 0600 "$file"; fi
  done
  if [[ -e $settings ]]; then protect_certificates "$(tls_setting cert)" "$(tls_setting key)"; fi
  while read -r file; do
    if [[ ${file%/*} =~ ^/etc/muster(/tls)?$ && -f $file && ! -L $file ]]; then chown root:root "$file" && chmod 0600 "$file"; fi
  done < <(found secret)
}

# Keeps the token on standard input for revoke_tokens.
note_token() {
  local token
  token=$(tr -dc '[:graph:]')
  if [[ -n $token && -d $exposed_tokens ]]; then echo "$token" >"$exposed_tokens/$(cksum <<<"$token" | tr ' ' -)"; fi
}

# Lets only its own user read each key.
protect_certificates() {
  local file
  for file in "$@"; do
    case ${file##*/} in
      keeper-key.pem) chown root:root "$file" && chmod 0600 "$file" ;;
      backup-key.pem) chown root:muster-backup "$file" && chmod 0640 "$file" ;;
      *) if grep -q 'PRIVATE KEY' "$file"; then chown root:muster-node "$file" && chmod 0640 "$file"; else chmod 0644 "$file"; fi ;;
    esac
  done
}

# Restarts the node and the backups as their own users. usage: convert_units tls|''
convert_units() {
  local name folder adapted units=() option=--insecure
  while read -r name _; do units+=("$name"); done < <(found backup)
  if [[ -e $manifest ]]; then units+=("$unit"); fi
  for name in "${units[@]}"; do as_muster keeper stop "$name" >/dev/null; done
  if has_server_unit; then systemctl disable --quiet --now muster-server; fi
  end_node
  if [[ -n $1 ]]; then
    option=''
    protect_former_keys
  fi
  while read -r name; do
    if [[ $(stat -L -c %U /var/lib/muster) == muster ]]; then
      runuser -u muster -- mv -n -T -- "/var/lib/muster/$name" "$services_home/$name"
    fi
  done < <(found home)
  hand_over /var/lib/muster muster-node
  if [[ -e $settings ]]; then copy_in_place /var/lib/muster muster-node; fi
  while read -r _ _ folder; do hand_over "$folder" muster-backup; done < <(found backup)
  if ((${#units[@]} == 0)) && ! [[ -e $settings ]]; then return; fi
  adapted=$(convert adapt ${option:+"$option"})
  if grep '^problem ' <<<"$adapted" >&2; then return 1; fi
  if [[ -e $settings ]]; then write_manifest >/dev/null; fi
  if keeper_runs; then as_muster keeper apply >/dev/null; else restart_keeper >/dev/null; fi
  touch -c -- "$keeper_data/keeper.pid" # The keeper has read the manifests.
  if [[ -e $settings ]]; then as_muster keeper start --no-wait "$unit" >/dev/null; fi
  while read -r name _; do as_muster keeper start --no-wait "$name" >/dev/null; done < <(found backup)
}

# The state of the keeper may have named another process than that of the node.
end_node() {
  local pid
  pid=$(node_pid)
  # shellcheck disable=SC2016 # The inner shell expands it.
  if [[ -n $pid ]]; then runuser -u muster -- sh -c 'kill "$0"' "$pid" || true; fi
  await 60 has_no_node || { echo "a node still runs as process $(node_pid); stop it by hand" >&2; return 1; }
}

# Replaces each file by a durable copy, because a process of the former owner may have it open. usage: copy_in_place FOLDER USER
copy_in_place() {
  # shellcheck disable=SC2016 # The inner shell expands them.
  runuser -u "$2" -- find "$1/" -path "$1/lost+found" -prune -o -type f ! -name .copy -exec sh -ec '
    for file; do cp -p -- "$file" "$0" && sync -- "$0" && mv -- "$0" "$file" || { rm -f -- "$0"; exit 1; }; done' "$1/.copy" {} +
  sync -f -- "$1/"
}

# Gives a folder with its content to a user, and to nobody else. Follows no link in it, and takes no file that has another
# name and owner elsewhere. usage: hand_over FOLDER USER
hand_over() {
  local content=(find "$1/" -mindepth 1 -path "$1/lost+found" -prune -o) rest
  install -d -o "$2" -g "$2" -m 0700 "$1"
  chown -R -h -P --from=muster "$2:$2" "$1/"
  # A process of the former owner may have a folder open, and can add files until the modes have changed, too.
  runuser -u "$2" -- chmod -R -f go= "$1/" || true
  PATH=/usr/bin:/bin "${content[@]}" -user root \( -type d -o -type f -links 1 \) -execdir chown -h "$2:$2" {} +
  rest=$("${content[@]}" \( ! -user "$2" -o ! -type d ! -type f \) -print -quit)
  [[ -z $rest ]] || { echo "$rest is a link or belongs to another user (expected: a file of $2); remove it" >&2; return 1; }
}

print_exposed_tokens() { cat -- "$exposed_tokens"/* 2>/dev/null || true; }
forget_exposed_tokens() { rm -rf -- "$exposed_tokens"; }

# Runs as the operator. usage: revoke_tokens ENDPOINT,... TOKEN...
revoke_tokens() {
  local number
  become_operator
  for ((number = 2; number <= $#; number++)); do printf '%s\n' "${!number}" >"$operator/$number.token"; done
  as_muster tour revoke-tokens "$operator"/*.token --endpoints "$1" 2>&1 | sed "s|$operator/[0-9]*.token: |hosts: |"
}
