# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Collects facts, gives them to the planner (the Java package dev.muster.planner), and carries out its steps. hosts.sh
# sources this file.
# shellcheck disable=SC2034,SC2154 # hosts.sh and its other files share these variables.

# Sets distribution to the folder to install: the one that contains this script, or the result of the build. Sets
# release to its name, and build to its checksum.
find_distribution() {
  local folder
  distribution=''
  for folder in "${here%/*}" "$here"/target/muster-*; do
    if [[ -d $folder/lib && (-z $distribution || $folder -nt $distribution) ]]; then distribution=$folder; fi
  done
  [[ -n $distribution ]] ||
    fail "there is no distribution in $here/target; run: (cd '${here%/*}' && ./mvnw -DskipTests package)"
  release=${distribution##*/}
  if [[ $release != muster-* ]]; then # The folder of a package.
    release=$(basename -- "$distribution"/lib/registry-server-[0-9]*.jar .jar)
    release=muster-${release#registry-server-}
  fi
  build=$(cat "$distribution"/lib/registry-* | cksum)
}

# Adds the lines of standard input to the facts. usage: record TOPIC HOST
record() {
  local line
  while IFS= read -r line || [[ -n $line ]]; do printf '%s %s %s\n' "$1" "$2" "$line"; done >>"$work/facts"
}

# Records the output of the last function that ran on these hosts, or why it failed. usage: record_answers TOPIC HOST...
record_answers() {
  local host
  for host in "${@:2}"; do
    if has_failed "$host"; then
      { errors_of "$host" && echo; } | sed 's/^/error /' | record "$1" "$host"
    else
      { echo answered && cat -- "$work/$host.out"; } | record "$1" "$host"
    fi
  done
}

# Prints the facts of the folder $tls. They contain no keys.
describe_folder() {
  local file name
  echo "path ${tls//$'\n'/ }"
  if ! [[ -e $tls ]]; then return; fi
  [[ -d $tls && -r $tls && -x $tls ]] || code=3 fail "--tls: $tls (expected: a folder that this user can read)"
  for file in "$tls"/* "$tls"/.[!.]*; do
    name=${file##*/}
    if ! [[ -e $file && $name != *$'\n'* ]]; then continue; fi
    echo "file $name"
    case $name in
      ca.pem) certificates_in "$file" | sed 's/^/trusted /' ;;
      ca.pem.old) certificates_in "$file" | sed 's/^/replaced /' ;;
      *-key.pem) ;;
      *.pem) if [[ -r $file ]]; then echo "certificate ${name%.pem} $(certificates_in "$file" | sed -n 1p)"; fi ;;
    esac
  done
}

collect_facts() {
  local start=$SECONDS checksum=''
  describe_folder >"$work/folder"
  record folder - <"$work/folder"
  together survey "${hosts[@]##*@}" -- "${hosts[@]}"
  start=$((SECONDS - start))
  record_answers survey "${hosts[@]}"
  if [[ -n $backup ]]; then checksum=$(cksum <"$backup"); fi
  printf '%s\n' "command ${renewal:-$command}" "hosts ${hosts[*]}" "lost $lost" "new $new" "backup $checksum" \
    "cluster $cluster" "insecure $insecure" "at-once $at_once" "dry-run $dry_run" "release $release" "build $build" \
    "services ${services[*]}" "backups ${backups[*]}" "start-empty $start_empty" "seconds $start" | record request -
}

# Writes the plan for the facts to $work/plan. Only this machine plans, because a plan decides which host gets which key.
make_plan() {
  local jars=("$distribution"/lib/registry-planner-[0-9]*.jar)
  if "$distribution/bin/muster" java "${jars[0]}" dev.muster.planner.PlannerMain <"$work/facts" >"$work/plan" 2>"$work/plan.err"; then
    return
  fi
  cat -- "$work/plan.err" >&2
  [[ -z $has_begun ]] || code=5 fail "the rest of the plan cannot be computed; when the cause is removed, run this command again"
  code=3 fail "this machine cannot compute the plan, so nothing was changed (expected: a JDK 17 or newer on this machine, and in JAVA_HOME if that is set). To install" \
    "one, run \"apt install default-jre-headless\" on Debian and Ubuntu, or \"dnf install java-21-openjdk-headless\" on Red Hat"
}

# Carries out the command. A plan that ends with a question is continued by another one, which knows the answers.
follow_plan() {
  local lines line fields targets has_begun=''
  if ((${#operands[@]} > 0)); then collect_service_facts; else collect_facts; fi
  while :; do
    make_plan
    has_begun=yes
    # A JVM prints its warnings to the same stream.
    mapfile -t lines < <(grep -a $'^step_[a-z_]*\t' "$work/plan")
    ((${#lines[@]} > 0)) || fail "the planner has printed no steps: $(cat -- "$work/plan" "$work/plan.err")"
    for line in "${lines[@]}"; do
      IFS=$'\t' read -r -a fields <<<"$line"
      read -r -a targets <<<"${fields[1]#-}"
      "${fields[0]}" "${fields[@]:2}"
    done
    if [[ ${fields[0]} != step_ask_* ]]; then return; fi
  done
}
