# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# What a host tells about itself. See on-host.sh.
# shellcheck disable=SC2154 # on-host.sh sets these variables.

# Prints the facts about this host that hosts.sh needs, one "KEY VALUE" per line, and all problems as "problem TEXT".
# "state" is the last one, and shows that the answer is complete.
# usage: survey NAME..., with the names of all hosts
survey() {
  local name program
  echo "clock $(date +%s)"
  echo "address $ssh_address"
  for program in df getent runuser tar timeout useradd; do
    command -v "$program" >/dev/null || echo "problem the program $program is missing (expected: on the path of root)"
  done
  echo "addresses $ssh_address $(hostname -I 2>/dev/null || true)"
  for name in "$@"; do
    echo "address-of-$name $(resolve "$name")"
  done
  if [[ -e $home ]]; then
    name=$(installed_release)
    echo "uses $name"
    [[ -n $name ]] || echo "problem $home is no installation of Muster (expected: one, or nothing); rename it"
  fi
  if [[ -n $packaged ]]; then
    echo "packaged yes"
  elif has_release; then
    echo "build $(cat "/opt/$release"/lib/registry-* | cksum)"
  fi
  if [[ -r $settings ]]; then
    name=$(node_name)
    [[ -n $name && -n $(peers "$settings") ]] || echo "problem $settings has no lines \"node\" and \"peers\" (expected: both)"
    echo "node $name"
    if has_installed_tls; then
      echo "tls yes"
    elif [[ $(tls_setting mode) =~ allow|prefer|require ]]; then
      echo "manual-tls ${BASH_REMATCH[0]}"
    fi
    if grep -qE '^http: *"?off' "$settings"; then echo "http off"; fi
    echo "cluster $(words_of cluster)"
    echo "standby $(words_of standby)"
    echo "bootstrap $(words_of bootstrap)"
    grep '' "$settings" | sed 's/^/setting |/' || true
    if [[ -r $manifest ]]; then entry environment "$manifest" | sed 's/^/manifest |/'; fi
    peers "$settings" | sed 's/^/member /'
    # The settings before their last change.
    if [[ -r $settings.old ]]; then peers "$settings.old" | sed 's/^/former /'; fi
  else
    require_space /opt 256
    require_space /var/lib/muster 1024
  fi
  # A node that has just started with an empty folder has not marked it yet.
  if has_own_users && [[ -r $settings && $(words_of bootstrap) == off ]]; then await 30 has_judged_its_data || true; fi
  if [[ -e /var/lib/muster/restore ]]; then
    echo "restored yes"
  elif holds_data; then
    echo "data /var/lib/muster"
  fi
  if [[ -e $unfinished ]]; then echo "unfinished $(read_mark)"; fi
  survey_layout
  if [[ -e $tls/ca.pem ]]; then certificates_in "$tls/ca.pem" | sed 's/^/authority /'; fi
  echo "state $(node_state)"
}

# The facts about users, keeper and backups.
survey_layout() {
  echo "hostname $(</proc/sys/kernel/hostname)"
  if has_own_users; then echo "layout $(<"$layout")"; fi
  if has_own_users && [[ -e $home ]]; then foreign_file_in "$home" | sed 's/^/foreign-program /'; fi
  if [[ -e $inventory ]]; then sed -n 's/^host /inventory /p' "$inventory"; fi
  if [[ -e $exposed_tokens ]]; then echo "exposed yes"; fi
  if keeper_runs; then echo "keeper runs"; fi
  if [[ -e $tls/keeper.pem ]]; then echo "keeper-certificate $(certificates_in "$tls/keeper.pem" | sed -n 1p)"; fi
  certified_services | sed 's/^/service /'
  backup_units | sed -n 's/^[^ ]* run /backups /p'
}

# The first IPv4 address of a name as this host sees it, else the first address of any kind.
resolve() {
  local address
  { getent ahostsv4 "$1" || getent ahosts "$1"; } | { read -r address _ && echo "$address"; } || true
}

require_space() {
  local folder=$1 free
  until [[ -d $folder ]]; do folder=$(dirname -- "$folder"); done
  read -r _ _ _ free _ < <(df -Pm -- "$folder" | tail -n 1)
  ((free >= $2)) || echo "problem $free MiB are free for $1 (expected: at least $2 MiB)"
}

# A folder that cannot be read is not empty. A node that waits for a restore has files, but no data.
holds_data() {
  if [[ -e /var/lib/muster/waiting && ! -e /var/lib/muster/restore && ! -e /var/lib/muster/raft ]] && has_own_users; then return 1; fi
  [[ -e /var/lib/muster || -L /var/lib/muster ]] && [[ -n $(ls -A -I lost+found /var/lib/muster/ 2>&1) ]]
}

has_judged_its_data() { [[ -e /var/lib/muster/raft || -e /var/lib/muster/waiting || -e /var/lib/muster/restore ]] || has_no_node; }

# Prints the value of a setting, or the elements of its list with spaces between them. usage: words_of KEY
words_of() {
  entry "$1" "$settings" | sed -E "s/^$1:|^ *- / /" | tr ",\"'\r\n" ' ' |
    sed -E 's/^ *\[([^]]*(]:[^]]*)*)] *$/\1/; s/ +/ /g; s/^ | $//g'
}

# Prints the value of the setting tls.KEY. usage: tls_setting KEY
tls_setting() {
  { entry tls "$settings"; entry "tls.$1" "$settings"; } | sed -nE "s/.*[ {,.]$1: *[\"']?([^\"',}[:space:]]*).*/\1/p"
}

# Whether the node uses the certificates that hosts.sh installs.
has_installed_tls() { [[ $(tls_setting ca) == "$tls/ca.pem" ]]; }

# Prints the name of this host's node.
node_name() { sed -n 's/^node: *\([a-z0-9._-]*\).*/\1/p' "$settings"; }

# Prints the client port of this host's node: that of its member in "peers". The Raft port is the next one.
client_port() {
  local member name port=7440
  name=$(node_name)
  while read -r member _; do
    if [[ ${member%%=*} == "$name" ]]; then port=${member##*:}; fi
  done < <(peers "$settings")
  echo "$port"
}

# Prints the members in "peers" of a settings file, one "NODE=HOST:PORT NAME" per line. NAME is the name of the host for
# ssh. The settings contain it in the comment after the member.
peers() {
  local line inside='' name pattern="([a-z0-9._-]+=(\\[[^]]*]:[0-9]+|[^],\"' ]+))(.*)"
  while IFS= read -r line || [[ -n $line ]]; do
    case $line in
      peers:*) inside=yes ;;
      [!\ \#-]*) inside='' ;;
    esac
    name=''
    if [[ $line =~ \#\ *([^ ]+) ]]; then name=${BASH_REMATCH[1]}; fi
    line=${line%%#*}
    while [[ -n $inside && $line =~ $pattern ]]; do
      echo "${BASH_REMATCH[1]} $name"
      line=${BASH_REMATCH[3]}
    done
  done <"$1"
}

# Prints the state of the node: "none", "starting" while one of its ports is closed, or "listening". Reads it from
# /proc, because each command to the keeper would start a JVM.
node_state() {
  local pid port
  pid=$(node_pid)
  if [[ -z $pid ]]; then
    echo none
    return
  fi
  port=$(client_port)
  if is_open "$port" && is_open $((port + 1)); then
    echo listening
  elif ! is_open "$port" && listens_anywhere "$pid"; then
    echo listening # Its client port is the first that it opens, so "peers" had another port when it started.
  else
    echo starting
  fi
}

# Prints the process of this host's node, if it runs. Other nodes, such as those of a test cluster, have other settings.
node_pid() {
  local file
  while read -r file; do
    if grep -qszxF -e "$settings" -e "--config=$settings" "$file"; then
      file=${file%/*}
      echo "${file##*/}"
      return
    fi
  done < <(grep -ls 'dev\.muster\.server\.Mai[n]' /proc/[0-9]*/cmdline)
}

# Whether a process listens on any port.
listens_anywhere() {
  grep -qxF -f <(sed -nE 's/^ *[0-9]+: [^ ]+ [^ ]+ 0A( +[^ ]+){5} +([0-9]+) .*/socket:[\2]/p' /proc/net/tcp*) \
    <(find "/proc/$1/fd" -lname 'socket:*' -printf '%l\n' 2>/dev/null)
}

# Whether a program of this host listens on a port, at any address.
is_open() { grep -qs ":$(printf %04X "$1") [0-9A-F]*:0000 0A " /proc/net/tcp /proc/net/tcp6; }

