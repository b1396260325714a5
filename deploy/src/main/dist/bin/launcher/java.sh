# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Finds the locale and the JDK for a program. The launcher sources this file, and hosts.sh sends it to each host.

least=25

# The functions that run at every start return results in variables, because each $(...) takes two milliseconds.

# Sets a locale with non-ASCII characters, also for child processes. Java decodes arguments, environment variables and
# file names according to the locale, and replaces all characters that the locale does not have.
find_locale() {
  local name letter=$'\xc3\xbc'
  for name in "${LC_ALL:-}" C.UTF-8 en_US.UTF-8; do
    # Bash changes its own locale immediately, and prints a warning if the locale does not exist.
    { export LC_ALL=$name; } 2>/dev/null
    # The letter is one character in UTF-8, and two letters in other extended character sets.
    if ((${#letter} == 1)) || [[ $letter == [[:alpha:]]* ]]; then
      [[ -n $LC_ALL ]] || unset LC_ALL
      return
    fi
  done
  if [[ $* == *[$'\x80'-$'\xff']* ]]; then
    echo "muster: the arguments have non-ASCII characters, but there is no locale for them (expected: C.UTF-8)" >&2
    exit 3
  fi
}

# Sets REPLY to the feature version of the JDK in a folder (25, 27), or to 0 if there is none. Runs the JDK only if it
# has no release file.
feature() {
  local text=''
  if [[ -x $1/bin/java ]]; then
    if [[ -r $1/release ]]; then
      read -r -d '' text <"$1/release" || true
    else
      text=$("$1/bin/java" -version 2>&1 || true)
    fi
  fi
  REPLY=0
  if [[ $text =~ (JAVA_VERSION=|version\ )\"([0-9]+) ]]; then
    REPLY=${BASH_REMATCH[2]}
  fi
}

# Appends a path and its parents to "entries", from the top, as far as they exist.
add_with_parents() {
  if [[ -n ${1%/*} ]]; then add_with_parents "${1%/*}"; fi
  if [[ -e $1 || -L $1 ]]; then entries+=("$1"); fi
}

# Prints the "entries" that a third user can change. It goes from the top and follows no link, so that no user can swap an
# entry meanwhile. In a sticky directory, users can replace only their own entries.
print_foreign_entries() {
  find / ${entries[@]+"${entries[@]}"} -prune '(' "${foreign[@]}" -o "${shared[@]}" ! -perm -1000 ')' -print
}

# Prints the directories through which a third user can redirect a link among the "entries", also by way of further links.
print_foreign_link_parents() {
  local links targets path index hop
  for ((hop = 0; hop < 40; hop++)); do
    links=()
    for path in ${entries[@]+"${entries[@]}"}; do [[ ! -L $path ]] || links+=("$path"); done
    ((${#links[@]} > 0)) || return 0
    # The readlink of BusyBox takes only one link.
    path=$(readlink -- "${links[@]}" 2>/dev/null || for path in "${links[@]}"; do readlink -- "$path"; done)
    IFS=$'\n' read -r -d '' -a targets <<<"$path" || true
    entries=()
    for index in "${!links[@]}"; do
      path=${targets[index]}
      [[ $path == /* ]] || path=${links[index]%/*}/$path
      add_with_parents "$path"
    done
    print_foreign_entries || return
  done
  return 1
}

# Sets REPLY to the first path through which a third user can change the JDK in a directory, or to the reason why that is
# unknown. REPLY is empty if only root and the caller can change the JDK. The directory has no links in its path.
find_foreign_path() {
  local entries=() trees=() name
  local foreign=(! -user 0 ! -user "$EUID") shared=(! -type l '(' -perm -020 -o -perm -002 ')')
  add_with_parents "$1"
  # Without lib/modules, bin/java is a wrapper in a directory such as /usr, whose other files do not matter.
  for name in bin bin/java conf lib release; do
    [[ -e $1/$name ]] || continue
    entries+=("$1/$name")
    if [[ -e $1/lib/modules ]]; then trees+=("$1/$name"); fi
  done
  REPLY=$(
    exec 2>&1
    print_foreign_entries || exit
    [[ -e $1/lib/modules ]] || exit 0
    find -L "${trees[@]}" '(' "${foreign[@]}" -o "${shared[@]}" ')' -print -prune || exit
    IFS=$'\n' read -r -d '' -a entries <<<"$(find -L "${trees[@]}")" || true
    print_foreign_link_parents
  ) || REPLY=${REPLY:-find has failed}
  REPLY=${REPLY%%$'\n'*}
}

# Selects the JDK in a directory if it is the newest so far.
consider_jdk() {
  feature "$1"
  if ((REPLY >= least && REPLY > java_feature)); then java=$1/bin/java java_feature=$REPLY; fi
}

# Sets java and java_feature. The search neither reads nor runs a JDK that a third user can change, because an application
# in /opt could otherwise run its own code as root. The caller's choice is not examined: JAVA_HOME, and the java on the path
# of a user other than root. A JAVA_HOME that is too old is ignored, because a service with that JDK may run the commands.
find_java() {
  local candidates=() candidate on_path='' known seen=() skipped=()
  java='' java_feature=0
  if [[ -n ${JAVA_HOME:-} ]]; then consider_jdk "$JAVA_HOME"; fi
  if [[ -n ${JAVA_HOME:-} ]] && ((REPLY == 0 || REPLY >= least)); then
    candidates=("$JAVA_HOME")
  else
    if on_path=$(command -v java); then
      on_path=$(readlink -f -- "$on_path")
      on_path=${on_path%/*/*}
      candidates=("$on_path")
    fi
    candidates+=(/usr/lib/jvm/* /opt/*)
    for candidate in "${candidates[@]}"; do
      [[ -x $candidate/bin/java ]] || continue
      for known in ${seen[@]+"${seen[@]}"}; do [[ ! $candidate/bin/java -ef $known/bin/java ]] || continue 2; done
      if [[ $candidate != "$on_path" ]]; then
        candidate=$(readlink -f -- "$candidate/bin/java") || continue
        [[ $candidate == */bin/java ]] || continue # A link to another program would select the java beside that one.
        candidate=${candidate%/*/*}
      fi
      REPLY=''
      if [[ $candidate != "$on_path" ]] || ((EUID == 0)); then find_foreign_path "$candidate"; fi
      if [[ -z $REPLY ]]; then
        seen+=("$candidate")
        consider_jdk "$candidate"
      elif [[ " ${skipped[*]:-} " != *" $candidate "* ]]; then
        skipped+=("$candidate" "$REPLY")
      fi
    done
  fi
  if [[ -z $java ]]; then fail_without_jdk >&2; fi
}

# Reports the candidates and the skipped JDKs of find_java, and exits.
fail_without_jdk() {
  echo "muster: no JDK $least or newer found; looked in:"
  printf '  %s\n' "${candidates[@]}"
  set -- ${skipped[@]+"${skipped[@]}"}
  while (($# > 0)); do
    if [[ $2 == "$1" || $2 == "$1"/* ]]; then
      printf 'Skipped %q, because another user can change %q. If it is a JDK that you trust, run as root:\n' "$1" "$2"
      printf '  chown -R root: %q && chmod -R go-w %q\n' "$1" "$1"
    elif [[ $2 == /* ]]; then
      printf 'Skipped %q, because another user can change %q. Move it, or run as root:\n' "$1" "$2"
      printf '  chown root: %q && chmod go-w %q\n' "$2" "$2"
    else
      printf 'Skipped %q, because its owners cannot be examined: %s\n' "$1" "$2"
    fi
    shift 2
  done
  feature "${JAVA_HOME:-/dev/null}"
  if ((REPLY > 0)); then echo "JAVA_HOME names Java $REPLY, which is too old."; fi
  echo "Install one, or set JAVA_HOME to its folder."
  exit 1
}
