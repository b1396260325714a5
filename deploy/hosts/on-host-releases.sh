# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The services of "hosts.sh deploy": their users, certificates and releases. SERVICE is the name of one. See on-host.sh.
# shellcheck disable=SC2154 # on-host.sh sets these variables.

# Each has a directory for each service. dev.muster.planner.Service writes the first two into the manifest.
releases=/opt/muster-releases
deployed=/etc/muster/deployed
homes=/var/lib/muster-homes

# ---- facts -----------------------------------------------------------------------------------------------------------

# Prints the facts that a deployment needs before it has its lock. "complete" is the last one.
survey_keeper() {
  survey_layout
  if [[ -e $tls/ca.pem ]]; then certificates_in "$tls/ca.pem" | sed 's/^/authority /'; fi
  echo "endpoints $(keeper_endpoints)"
  echo complete
}

# Prints the services that have a certificate on this host.
certified_services() {
  local file
  for file in "$deployed"/*/cert.pem; do
    if [[ -e $file ]]; then basename -- "${file%/*}"; fi
  done
}

# Prints the state of a service when no deployment runs. usage: survey_service SERVICE USER [RELEASE CHECKSUM]
survey_service() {
  local own=$deployed/$1 file=$manifests/$1.yaml folder=$releases/$1 id free
  as_muster keeper history "$1" --wait --write-out simple </dev/null | cut -f 1,2 | sed 's/^/release /; s/\t/ /'
  if ! is_account_of "$1" "$2" && { getent passwd "$2" || getent group "$2"; } >/dev/null; then echo "account foreign"; fi
  if [[ -e $file || -L $file ]]; then
    id=$(sed -n "s|^folder: $folder/||p" "$file" 2>/dev/null || true)
    echo "manifest ${id:-foreign}"
    if [[ -n $id && $id == "${3:-}" ]] && is_outdated "$1"; then echo outdated; fi
  fi
  for file in "$folder"/*/; do
    if [[ -d $file ]]; then echo "kept $(basename -- "$file")"; fi
  done
  if [[ -n ${3:-} && -d $folder/$3 && $(checksum_of "$folder/$3") == "$4" ]]; then echo intact; fi
  if [[ -e $own/cert.pem ]]; then echo certificate; fi
  for file in keyspaces pending; do
    if [[ -e $own/$file ]]; then sed "s/^/$file /" "$own/$file"; fi
  done
  until [[ -d $folder ]]; do folder=$(dirname -- "$folder"); done
  read -r _ _ _ free _ < <(df -Pk -- "$folder" | tail -n 1)
  echo "free $free"
  echo complete
}

# Whether the keeper would replace a process of the service, as after a change of its files of variables. So it is if that is unknown.
is_outdated() {
  local changes
  changes=$(as_muster keeper apply --dry-run --write-out simple </dev/null 2>/dev/null) || (($? == 10)) || return 0
  grep -qE "^$1(-[0-9]+)?[[:space:]]" <<<"$changes"
}

# The comment of an account tells it from a foreign one. usage: is_account_of SERVICE USER
is_account_of() { [[ $(getent passwd "$2" | cut -d : -f 5) == "Muster service $1" ]]; }

# Holds a lock of the cluster while lines arrive on standard input, so that it also ends after a silent loss of the connection.
hold_lock() {
  MUSTER_ENDPOINTS=$(keeper_endpoints)
  export MUSTER_ENDPOINTS
  as_muster lock --wait 10s "$1" -- bash -c 'echo locked; while read -r -t 30; do :; done'
}

# ---- user and certificate --------------------------------------------------------------------------------------------

# Only the user of a service can enter its directories, and it can write only to its home. usage: prepare_service SERVICE USER
prepare_service() {
  is_account_of "$1" "$2" || useradd --system --user-group --comment "Muster service $1" --home-dir "$homes/$1" \
    --no-create-home --shell /usr/sbin/nologin "$2"
  install -d -m 0755 "$releases" "$deployed" "$homes"
  install -d -o root -g "$2" -m 0750 "$releases/$1" "$deployed/$1"
  install -d -o "$2" -g "$2" -m 0700 "$homes/$1"
  write_service_variables "$deployed/$1"
}

# Writes the variables from which the starter and the clients find the registry. usage: write_service_variables DIRECTORY
write_service_variables() {
  local endpoints each http=''
  endpoints=$(keeper_endpoints)
  for each in ${endpoints//,/ }; do http+=${http:+,}${each%:*}:$((${each##*:} + 2)); done
  {
    printf '%s\n' "MUSTER_ENDPOINTS=$endpoints" "MUSTER_HTTP_ENDPOINTS=$http"
    if [[ -e $tls/ca.pem ]]; then
      printf '%s\n' MUSTER_{CACERT,TLS_CA}="$tls/ca.pem" MUSTER_{,TLS_}CERT="$1/cert.pem" MUSTER_{,TLS_}KEY="$1/key.pem"
    fi
  } | put 0600 "$1/environment" >/dev/null
}

# Follows a change of the nodes. A service gets the new variables with its next process.
update_service_variables() {
  local file
  for file in "$deployed"/*/environment; do
    if [[ -e $file ]]; then write_service_variables "${file%/*}"; fi
  done
}

# Installs cert.pem and key.pem from the archive on standard input. Running processes use them for new connections.
install_service_certificate() {
  local own=$deployed/$1
  rm -rf -- "$own/new"
  mkdir -m 0700 -- "$own/new"
  tar -x --no-same-owner -C "$own/new"
  chown --reference="$own" -- "$own/new"/{key,cert}.pem
  chmod 0640 -- "$own/new"/{key,cert}.pem
  sync -- "$own/new"/{key,cert}.pem
  mv -f -- "$own/new"/{key,cert}.pem "$own"
  rmdir -- "$own/new"
}

# A deployment that names only these keyspaces needs no operator. usage: note_keyspaces SERVICE KEYSPACE...
note_keyspaces() {
  local file=$deployed/$1/keyspaces known=''
  if [[ -e $file ]]; then known=$(<"$file"); fi
  printf '%s\n' "$known" "${@:2}" | sort -u | write_durably "$file"
}

# Replaces a file by standard input. The keeper ignores the hidden draft.
write_durably() {
  local draft=${1%/*}/.${1##*/}.draft
  (umask 077 && cat >"$draft") && sync -- "$draft" && mv -f -- "$draft" "$1" && return
  rm -f -- "$draft"
  return 1
}

# ---- releases --------------------------------------------------------------------------------------------------------

# Unpacks the archive on standard input. The directory appears only when it is complete. usage: copy_release SERVICE RELEASE CHECKSUM
copy_release() {
  local folder=$releases/$1/$2
  rm -rf -- "$releases/$1"/.draft.*
  draft=$(mktemp -d -p "$releases/$1" .draft.XXXXXX) # Not local, because the trap runs at the end of the call.
  trap 'rm -rf -- "$draft"' EXIT
  mkdir -- "$draft/new"
  tar -x --no-same-owner --warning=no-timestamp -C "$draft/new"
  [[ $(checksum_of "$draft/new") == "$3" ]] || {
    echo "the copy has another checksum than the original (expected: files that do not change during the command)" >&2
    return 1
  }
  sync -f -- "$draft"
  if [[ -e $folder ]]; then mv -T -- "$folder" "$draft/damaged"; fi
  mv -T -- "$draft/new" "$folder"
}

# Validates the manifest on standard input.
check_manifest() {
  draft=$(mktemp -d -p /run)
  trap 'rm -rf -- "$draft"' EXIT
  cat >"$draft/$1.yaml"
  as_muster keeper validate "$draft/$1.yaml" >/dev/null
}

# Deploys the manifest on standard input, and no other unit. usage: deploy_release SERVICE RELEASE FORMER_RELEASE
deploy_release() {
  local text
  text=$(cat)
  [[ $text == *"folder: $releases/$1/$2"*'}' ]] || { echo "the manifest has not arrived completely" >&2; return 1; }
  write_durably "$deployed/$1/pending" <<<"deploy $2 $3"
  write_durably "$manifests/$1.yaml" <<<"$text"
  as_muster keeper replace "$1"
}

# usage: check_rollback SERVICE RELEASE
check_rollback() {
  as_muster keeper rollback "$1" --to "$2" --dry-run >/dev/null || (($? == 10))
  echo complete
}

# usage: roll_back SERVICE RELEASE FORMER_RELEASE
roll_back() {
  write_durably "$deployed/$1/pending" <<<"rollback $2 $3"
  as_muster keeper rollback "$1" --to "$2"
}

# Takes a change back. usage: return_to SERVICE RELEASE|none
return_to() {
  if [[ $2 == none ]]; then as_muster keeper rollback "$1" --remove; else as_muster keeper rollback "$1" --to "$2"; fi
}

# Notes the end of a command, and deletes releases. No part of one stays under its name. usage: finish_release SERVICE RELEASE...
finish_release() {
  local id
  rm -f -- "$deployed/$1/pending"
  for id in "${@:2}"; do mv -T -- "$releases/$1/$id" "$releases/$1/.draft.$id"; done
  rm -rf -- "$releases/$1"/.draft.*
}
