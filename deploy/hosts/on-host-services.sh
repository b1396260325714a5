# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The keeper of a host with separate users, and the backups that it runs. See on-host.sh.
# shellcheck disable=SC2154 # on-host.sh sets these variables.

# ---- keeper ----------------------------------------------------------------------------------------------------------

# Runs the keeper of a host for services. "always" changes to the release, and restarts the keeper.
# usage: keep_services always|unless-running ENDPOINT,...
keep_services() {
  local endpoints
  IFS=, read -r -a endpoints <<<"$2"
  if ! has_endpoints "${endpoints[@]}"; then
    { grep -v '^[[:space:]]*MUSTER_ENDPOINTS=' "$environment" || true; echo "MUSTER_ENDPOINTS=$2"; } | put_environment
  fi
  update_service_variables
  wait_for_disks
  if [[ $1 == always ]]; then
    use
    write_keeper_files
  fi
  grep -qF "$environment" /etc/profile.d/muster.sh ||
    echo "if [ -r $environment ]; then export \"\$(grep '^MUSTER_ENDPOINTS=' $environment || echo MUSTER_ENDPOINTS=)\"; fi" \
      >>/etc/profile.d/muster.sh
  if [[ $1 == always ]] || ! keeper_runs || uses_former_certificate; then start_keeper; fi
}

# A host that was removed while it did not answer has a keeper whose connection still has the revoked certificate.
uses_former_certificate() { [[ $tls/keeper.pem -nt $keeper_data/keeper.pid ]] && ! is_keeper_listed; }

# Runs a command of Muster with the endpoints and the credentials of the keeper.
as_keeper() (
  local name value
  for name in MUSTER_{CACERT,CERT,KEY,TOKEN,TOKEN_FILE}; do
    value=$(variable "$name")
    if [[ -n $value ]]; then export "$name=$value"; fi
  done
  require_protected "$programs" || exit
  exec "$programs/bin/muster" "$@" --endpoints "$(keeper_endpoints)"
)

# Prints the client ports of the nodes, with commas between them.
keeper_endpoints() {
  local endpoints
  endpoints=$(variable MUSTER_ENDPOINTS)
  if [[ -z $endpoints && -r $settings ]]; then endpoints=$(peers "$settings" | sed -E 's/^[^=]*=//; s/ .*//' | paste -s -d ,); fi
  echo "$endpoints"
}

host_name() { tr '[:upper:]' '[:lower:]' </proc/sys/kernel/hostname; }

# Prints the name under which the keeper is listed. A keeper replaces a host name that the registry would reject.
keeper_name() {
  if [[ $(keeper_command) =~ --host[\ =]([^ ]+) ]]; then
    echo "${BASH_REMATCH[1]}"
  else
    host_name | LC_ALL=C grep -xE '[a-z0-9](([a-z0-9_-]|\.[a-z0-9_-])*\.?[a-z0-9])?' || echo host
  fi
}

# Keeps the units listed until the next keeper has taken them over. The command that does this ends by itself.
hold_lease() {
  local answer=''
  keeper_runs || return 0
  read -r -t 60 answer < <(
    exec </dev/null 2>/dev/null
    as_keeper tour hold --host "$(keeper_name)"
  ) || true
  [[ $answer == holding ]] || echo "the registry does not extend the lease of the keeper; its units may be unlisted for a moment"
}

# Waits until the registry lists the keeper of this host. usage: await_keeper SECONDS
await_keeper() {
  await "$1" is_keeper_listed && return
  as_muster keeper ps >&2 || true
  echo "the registry does not list the keeper $(keeper_name) after $1 s" >&2
  return 1
}

is_keeper_listed() {
  grep -qxF -- "$(keeper_name)" < <(as_keeper services get keeper --namespace muster --write-out simple 2>/dev/null | cut -f 1)
}

# Drains and stops all units, and ends the keeper.
shut_down() {
  if keeper_runs; then
    require_protected "$home"
    timeout 300 "$home/bin/muster" keeper shutdown >/dev/null
  fi
  end_keeper
}

# ---- backups ---------------------------------------------------------------------------------------------------------

# Prints "UNIT run|follow FOLDER" for each unit that saves backups.
backup_units() {
  local file pattern='/muster backup (run|follow) ([^ ]+)'
  for file in "$manifests"/*.yaml; do
    if [[ $(command_of "$file") =~ $pattern ]]; then echo "$(basename -- "$file" .yaml) ${BASH_REMATCH[1]} ${BASH_REMATCH[2]}"; fi
  done
}

# Starts the daily backups unless they run, and waits for the first one. usage: schedule_backups SECONDS
schedule_backups() {
  local file=$manifests/registry-backup.yaml folder=/var/backups/muster edit=''
  [[ -e $tls/backup.pem ]] || edit='/^environment:/,/MUSTER_KEY/d'
  [[ $(stat -L -c %U -- "$folder" 2>/dev/null) == muster-backup ]] || hand_over "$folder" muster-backup
  [[ -e $file ]] || sed "$edit" "$programs/conf/keeper/registry-backup.yaml.example" | put 0644 "$file"
  if ! keeper_runs || [[ $file -nt $keeper_data/keeper.pid ]]; then start_keeper; fi
  await "$1" has_first_backup "$folder" && return
  as_muster keeper logs registry-backup --lines 10 >&2 || true
  echo "there is no good backup in $folder after $1 s" >&2
  return 1
}

# A file alone proves nothing: it can be the backup of a former cluster. usage: has_first_backup DIRECTORY
has_first_backup() { compgen -G "$1/muster-*.backup" >/dev/null && has_good_backup; }

# The backup program of an older release may not understand the data of a newer one. A stopped unit stays stopped.
restart_backups() {
  local name units
  units=$(as_muster keeper ps --write-out simple) || [[ -n $units ]]
  while read -r name _; do
    if grep -qE "^$name"$'\t(.*\t)?ready\t' <<<"$units"; then as_muster keeper restart --no-wait "$name" </dev/null; fi
  done < <(backup_units)
  if grep -q ' run ' < <(backup_units); then
    await 60 has_good_backup || echo "the backups have not succeeded since their restart; see: muster status"
  fi
  # Nodes with a standby site look for a following backup every 10 s, and warn until they have seen it again.
  if grep -q ' follow ' < <(backup_units) && await 30 is_backup_up ''; then sleep 11; fi
}

# Whether a running process reports its backups as good. usage: is_backup_up PREFIX_OF_ITS_ID
is_backup_up() {
  grep -qE "^$1[0-9a-f]{8}"$'\tup\t' < <(as_keeper services get backup --namespace muster --write-out simple 2>/dev/null)
}

# The id of regular backups begins with the name of their host.
has_good_backup() { is_backup_up "$(host_name | sed -E 's/[^a-z0-9]+/-/g')-"; }
