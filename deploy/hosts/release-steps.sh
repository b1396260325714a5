# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The facts and the steps of "deploy" and "rollback"; see steps.sh. hosts.sh sources this file.
# shellcheck disable=SC2034,SC2154 # hosts.sh and its other files share these variables.

# The service and its user, the directory whose content is its release, its manifest in Base64, and the nodes.
service='' service_user='' artifact='' service_manifest='' node_endpoints=''

# ---- facts -----------------------------------------------------------------------------------------------------------

collect_service_facts() {
  describe_folder >"$work/folder"
  record folder - <"$work/folder"
  printf '%s\n' "command $command" "hosts ${hosts[*]}" "dry-run $dry_run" "keyspaces ${keyspaces[*]}" "to $to" | record request -
  if [[ $command == deploy ]]; then
    describe_artifact "${operands[@]}"
  else
    record request - <<<"service ${operands[0]//$'\n'/ }"
  fi
  together survey_keeper -- "${hosts[@]}"
  record_answers survey "${hosts[@]}"
}

# Records the facts of the two files, and sets artifact. usage: describe_artifact MANIFEST FILE|DIRECTORY
describe_artifact() {
  local name=${1##*/} file='' special checksum
  [[ -f $1 && -r $1 && $name == *.yaml ]] ||
    code=3 fail "$1 (expected: a manifest NAME.yaml that this user can read); \"muster keeper init\" prints one"
  [[ (-f $2 || -d $2) && -r $2 ]] || code=3 fail "$2 (expected: a file or a directory that this user can read)"
  if [[ -d $2 ]]; then
    artifact=$(readlink -f -- "$2")
    [[ ! -e $tls || $tls/ != "${artifact%/}"/* ]] ||
      code=3 fail "$2 contains $tls, whose keys would reach the service (expected: a directory with only the program)"
    special=$(find "$artifact" ! -type f ! -type d ! -type l -print -quit 2>/dev/null) || true
    [[ -z $special ]] || code=3 fail "$special (expected: only files, directories and links)"
    for special in .git .env; do
      [[ ! -e $artifact/$special ]] || say "warning: the release includes $2/$special; deploy a directory with only the program"
    done
  else
    artifact=$work/artifact file=${2##*/}
    mkdir -- "$artifact"
    cp -L -- "$2" "$artifact/" || code=3 fail "$2 cannot be copied to $work"
  fi
  checksum=$(checksum_of "$artifact") || code=3 fail "$2 (expected: files that this user can read)"
  name=${name%.yaml}
  # The keeper refuses a manifest that is larger.
  printf '%s\n' "service ${name//$'\n'/ }" "manifest $(head -c 65536 -- "$1" | base64 -w 0)" "checksum $checksum" \
    "file ${file//$'\n'/ }" \
    "size $(du -sk -- "$artifact" | sed -n '1s/\t.*//p')" | record request -
}

step_service() { service=$1 service_user=$2; }
step_manifest() { service_manifest=$1; }
step_endpoints() { node_endpoints=$1; }

step_ask_releases() { ask_about_service releases "$@"; }
step_ask_result() { ask_about_service result; }

# usage: ask_about_service TOPIC ARGUMENT...
ask_about_service() {
  together survey_service "$service" "$service_user" "${@:2}" -- "${targets[@]}"
  record_answers "$1" "${targets[@]}"
}

step_ask_check() {
  together check_rollback "$service" "$1" -- "${targets[@]}"
  record_answers check "${targets[@]}"
}

# Follows a restore.
step_ask_access() {
  input=operator together as_operator "$answering" list-access -- "${targets[0]}"
  record_answers access "${targets[0]}"
  together find /etc/muster -maxdepth 3 -path '*/deployed/*/keyspaces' -exec grep -H '' '{}' + -- "${targets[@]}"
  record_answers keyspaces "${targets[@]}"
}

# ---- lock ------------------------------------------------------------------------------------------------------------

# A host holds the lock, because this machine may lack a certificate. It ends with this script.
step_lock() {
  local end=$((SECONDS + 180)) host=${targets[0]} ended
  : >"$work/lock"
  (
    on "$host" hold_lock "$1" < <(heartbeat) && echo 'ended 0' || echo "ended $?"
  ) </dev/null >"$work/lock" 2>&1 &
  until grep -qx locked "$work/lock"; do
    ended=$(sed -n 's/^ended //p' "$work/lock")
    if [[ $ended == 8 ]]; then
      code=8 fail "another command is deploying $service: $(grep -v '^ended' "$work/lock"). Run this command again after its end"
    elif [[ $ended == 2 ]]; then
      code=2 fail "$host reaches no serving node for the lock $1, so nothing was changed. Repair the registry;" \
        "in an emergency, run \"muster keeper rollback $service --force\" on each host, which can fail calls"
    elif [[ -n $ended ]] || ((SECONDS >= end)); then
      refuse "$host cannot take the lock $1${ended:+ (exit code $ended)}: $(grep -v '^ended' "$work/lock" || true)"
    fi
    sleep 0.1
  done
}

heartbeat() { while [[ -d $work ]] && kill -0 $$ && echo; do sleep 1; done 2>/dev/null; }

require_lock() {
  ! grep -q '^ended' "$work/lock" ||
    code=5 fail "the lock of $service is lost, because its host or the registry does not answer. No further host is changed," \
      "so the hosts may have different releases. When the cause is removed, run this command again;" \
      "to take a deployment back instead, run \"hosts.sh rollback $service ${hosts[*]}\""
}

# ---- preparation -----------------------------------------------------------------------------------------------------

step_admit_service() { admit_service 30s "$@" || refuse "$1 gets no access $(<"$work/admit")"; }
step_readmit_service() { admit_service 5s "$@" || say "warning: the access of $1 cannot be verified $(<"$work/admit")"; }
step_note_service() { : >"$tls/$1.service"; }

# Runs on this machine, because a host for services must not see the key of the operator. usage: admit_service TIMEOUT SERVICE KEYSPACE...
admit_service() {
  local keyspace options=() endpoints=${MUSTER_ENDPOINTS:-$node_endpoints}
  for keyspace in "${@:3}"; do options+=(--keyspace "$keyspace"); done
  printf 'at %s (MUSTER_ENDPOINTS can name other addresses): ' "$endpoints" >"$work/admit"
  env -u MUSTER_TOKEN -u MUSTER_TOKEN_FILE "$distribution/bin/muster" access admit "$2" --no-issue --no-adopt "${options[@]}" \
    --endpoints "$endpoints" --timeout "$1" --cacert "$tls/ca.pem" --cert "$tls/$credential.pem" \
    --key "$tls/$credential-key.pem" >/dev/null 2>>"$work/admit" </dev/null
}

step_prepare_service() { before_changes 'its user cannot be created' prepare_service "$service" "$1"; }
step_note_keyspaces() { before_changes 'its keyspaces cannot be noted' note_keyspaces "$service" "$@"; }
step_copy_release() { input=release_archive before_changes 'the release cannot be copied' copy_release "$service" "$@"; }

step_check_manifest() {
  local host
  input=manifest_text before_changes 'its manifest is invalid' check_manifest "$service"
  for host in "${targets[@]}"; do errors_of "$host" | sed "s/^/$host: /" >&2; done
}

# Runs a function on all targets, and refuses the command if it fails on one. usage: before_changes PROBLEM FUNCTION ARGUMENT...
before_changes() {
  local host problems=()
  require_lock
  together "${@:2}" -- "${targets[@]}"
  for host in "${failed[@]}"; do problems+=("$host: $service: $1: $(errors_of "$host")"); done
  refuse "${problems[@]}"
}

step_install_service_certificate() {
  service=$1
  input=service_certificate everywhere install_service_certificate "$1" -- "${targets[@]}"
}

step_note_service_hosts() {
  local host
  for host in "${targets[@]}"; do : >"$tls/$service@${host##*@}.deployed"; done
}

service_certificate() { tar -c -h -C "$tls" --transform 's/.*-key\.pem$/key/;s/.*\.pem$/cert/;s/$/.pem/' "$service"{,-key}.pem; }
release_archive() { tar -c --mode=a+rX,go-w,ug-s -C "$artifact" .; }
manifest_text() { base64 -d <<<"$service_manifest"; }

# ---- changes ---------------------------------------------------------------------------------------------------------

step_ask_deploy() { change_unit switch deploy_release "$@" < <(manifest_text); }
step_ask_rollback() { change_unit switch roll_back "$@" </dev/null; }
step_ask_return() { change_unit return return_to "$@" </dev/null; }

# Shows the progress on one host, and records the outcome. usage: change_unit TOPIC FUNCTION ARGUMENT...
change_unit() {
  local host=${targets[0]} outcome=complete
  require_lock
  on "$host" "$2" "$service" "${@:3}" 2>&1 | sed -u "s/^/$host: /" >&2 || outcome=error
  record "$1" "$host" <<<"$outcome"
}

step_finish_release() {
  require_lock
  together finish_release "$service" "$@" -- "${targets[@]}"
  ((${#failed[@]} == 0)) ||
    code=5 fail "${targets[0]}: cannot note the end of the command: $(errors_of "${targets[0]}"). Run this command again"
}
