# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The part of "muster lock" that stays outside the JVM. bin/muster sources this file before it changes anything. All variables
# have a prefix, so that the command gets the environment of the caller.
# shellcheck disable=SC2154 # bin/muster sets muster_launcher, and redirections set the descriptors.

# Returns the exit code of the JVM, and sets muster_finished if it has sent its last line. It waits for the end of the pipe, because
# "wait" can lose the exit code of a child when a signal interrupts it.
await_jvm() {
  muster_finished=''
  while { read -r -t 1 -u "$muster_orders" _ && muster_finished=yes; } || (($? > 128)); do :; done
  trap '' HUP INT QUIT TERM USR1 USR2
  wait "$muster_jvm"
} 2>/dev/null

# Reads a number and that many words from the JVM into muster_words. Each ends with a zero byte.
read_words() {
  muster_words=()
  IFS= read -r -d '' -u "$muster_orders" muster_count || return
  while ((muster_count-- > 0)); do
    LC_ALL=C IFS= read -r -d '' -u "$muster_orders" muster_word || return
    muster_words+=("$muster_word")
  done
}

# Runs a command in the foreground of a subshell, and reports its start and its end. So it does not ignore SIGINT and SIGQUIT as a
# background command does, and a signal to the children of the launcher does not reach it twice.
run_reported() {
  trap : HUP INT QUIT TERM USR1 USR2
  exec {muster_errors}>&2 2>/dev/null
  (
    echo "started $BASHPID" >&"$muster_reports"
    exec "$@" 2>&"$muster_errors" {muster_errors}>&- {muster_orders}<&- {muster_reports}>&-
  )
  muster_code=$?
  echo ended >&"$muster_reports"
  exit "$muster_code"
}

# Implements "muster lock". A JVM cannot give a child the descriptors, limits and bytes of its caller, and cannot receive SIGQUIT. So
# this process stays, starts the command when the JVM says so, and reports signals. The JVM decides everything; the class
# LauncherStarter describes the messages.
run_with_lock() {
  exec {muster_orders}< <(:) {muster_reports}> >(:)
  exec {muster_out}>"/dev/fd/$muster_orders" {muster_in}<"/dev/fd/$muster_reports"
  {
    trap - INT QUIT
    MUSTER_LOCK_LAUNCHER="$$ $muster_in $muster_out" exec "$BASH" "$muster_launcher" "$@" \
      {muster_orders}<&- {muster_reports}>&-
  } <&0 &
  muster_jvm=$!
  exec {muster_out}>&- {muster_in}<&-
  trap : PIPE
  for muster_signal in HUP INT QUIT TERM USR1 USR2; do
    # shellcheck disable=SC2064 # The name is expanded now.
    trap "muster_signal=$muster_signal; echo $muster_signal 2>/dev/null >&$muster_reports" "$muster_signal"
  done
  if read_words && muster_guard=("${muster_words[@]}") && read_words; then
    run_reported "${muster_words[@]:1}" "${@:$#+1-muster_words[0]}" <&0 &
    muster_command=$!
    await_jvm
    muster_code=$?
    # The JVM may have been killed together with its guard.
    [[ -n $muster_finished ]] || "${muster_guard[@]}" </dev/null >/dev/null
    ((muster_code != 0)) || wait "$muster_command" 2>/dev/null || muster_code=$?
  else
    exec {muster_reports}>&-
    await_jvm
    muster_code=$?
  fi
  # A shell ends its script after Ctrl-C only if the signal has ended the command.
  if [[ $muster_signal == INT ]] && ((muster_code == 130)); then trap - INT && kill -INT $$; fi
  exit "$muster_code"
}
