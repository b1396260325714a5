# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Starts the Java program of hosts.sh on a host, as root. Bash reads launcher/java.sh, this file and a call of "start" from the
# standard input of ssh. Its arguments are the fields of SSH_CONNECTION, which sudo would not pass on.
set -euo pipefail
cd /
umask 022
export SSH_CONNECTION="$*"

# Has a directory for each build of the program. Only root can create it, and a reboot deletes it. It contains
# only what "unpack" has put there, so rm can meet no data of a user.
builds=/run/muster-hosts

# Prints a line for the operator's machine. The login may have printed a text without a line feed.
tell() { printf '\n%s %s\n' "$marker" "$*"; }

# Names the programs that this host lacks, and exits.
give_up() {
  local program
  for program in "$@"; do command -v "$program" >/dev/null || tell lacks "$program"; done
  exit 1
}

# Asks for an archive with this number of bytes. Its directory appears only when it is complete. Keeps one more build.
unpack() {
  local draft old
  draft=$(mktemp -d "$builds/.draft.XXXXXX")
  tell send
  if head -c "$1" | tar -x -o -f - -C "$draft" 2>/dev/null && [[ -e $draft/complete ]]; then
    chmod -R a+rX,go-w -- "$draft"
    mv -T -- "$draft" "$build" 2>/dev/null || true # Another command may have been faster.
  fi
  rm -rf -- "$draft"
  find "$builds" -maxdepth 1 -name '.draft.*' -mmin +60 -exec rm -rf -- {} +
  [[ -d $build ]] || { echo "the program cannot be unpacked in $builds (expected: $1 free bytes there)" >&2 && give_up; }
  # A running program holds a shared lock on its build.
  # shellcheck disable=SC2012 # The names are checksums.
  for old in $(ls -t -- "$builds" | tail -n +3); do
    [[ $builds/$old == "$build" ]] || flock -n "$builds/$old" rm -rf -- "${builds:?}/$old" || true
  done
}

# usage: start MARKER CHECKSUM BYTES PROGRAM..., with all programs that the command needs
start() {
  marker=$1 build=$builds/$2
  local bytes=$3
  shift 3
  tell begun
  tell begun >&2
  find_locale
  java=$(find_java && echo "$java") || { tell lacks java && give_up "$@"; }
  { command -v find && command -v flock && command -v head && command -v tar; } >/dev/null || give_up "$@"
  mkdir -p "$builds"
  if [[ -L $builds || -n $(find /run "$builds" -prune \( ! -user 0 -o -perm -020 -o -perm -002 \) ! \( -path /run -user 0 -perm -1000 \)) ]]; then
    echo "another user can change $builds or /run (expected: only root); correct their owners and modes" >&2
    give_up
  fi
  [[ -d $build ]] || unpack "$bytes"
  touch -c "$build"
  exec 9<"$build"
  # Does not wait, because each user can lock this directory. While another one does, "unpack" cannot delete it either.
  flock -n -s 9 || true
  # Nothing but the answers may reach standard output.
  exec "$java" -XX:+UseSerialGC -Xmx512m -XX:-UsePerfData -Xlog:disable -XX:+DisplayVMOutputToStderr -cp "$build/*" \
    dev.muster.hosts.request.HostSession "$marker"
}
