# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Runs the functions of on-host*.sh on hosts. hosts.sh sources this file.
# shellcheck disable=SC2154 # hosts.sh sets these variables.

read -r -a ssh_options <<<"${MUSTER_SSH_OPTIONS:-}"
# The name of the release that is installed. Empty for commands that install none.
release=''
# Lines for the settings and for the manifest of new nodes.
further_settings='' further_keys=''

# Runs a function on a host. The function reads the standard input of this call.
on() {
  local host=$1
  shift
  # The options of the user come first, because ssh uses the first value of each option.
  # shellcheck disable=SC2016 # The shell of the host expands them.
  ssh "${ssh_options[@]}" -o BatchMode=yes -o ConnectTimeout=30 -o ServerAliveInterval=10 -- "$host" 'exec sh -c '\''
    if [ "$(id -u)" = 0 ]; then exec bash -s -- $SSH_CONNECTION; else exec sudo -n bash -s -- $SSH_CONNECTION; fi'\' \
    < <(
      printf 'release=%q further_settings=%q further_keys=%q\n' "$release" "$further_settings" "$further_keys"
      cat -- "$here"/hosts/{pem,checksum}.sh "$here"/hosts/on-host*.sh
      printf '%q ' "$@"
      echo '; exit'
      cat
    )
}

# Runs a function on several hosts at the same time. The argument %node stands for the node of the host. The function
# reads what $input prints for the host. Its output is then in the files HOST.out and HOST.err of $work. Sets failed to
# the hosts on which it failed. usage: together FUNCTION ARGUMENT... -- HOST...
together() {
  local call=() pids=() host
  while [[ $1 != -- ]]; do
    call+=("$1")
    shift
  done
  shift
  failed=()
  for host in "$@"; do
    on "$host" "${call[@]/#%node/${node[$host]:-}}" < <("${input:-true}" "$host") \
      >"$work/$host.out" 2>"$work/$host.err" &
    pids+=($!)
  done
  for host in "$@"; do
    wait "${pids[0]}" || failed+=("$host")
    pids=("${pids[@]:1}")
  done
}

# As "together", but a failure on any host ends this script.
everywhere() {
  local host
  together "$@"
  for host in "${failed[@]}"; do say "$host: $1 failed: $(errors_of "$host")"; done
  ((${#failed[@]} == 0)) || exit 1
}

has_failed() { [[ " ${failed[*]} " == *" $1 "* ]]; }

errors_of() { tail -n 25 -- "$work/$1.err"; }
