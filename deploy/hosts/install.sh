# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Installs the release, certificates and settings on the hosts, and tests the network between them. hosts.sh sources
# this file.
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

# Prints the distribution for a host that does not have it. The user muster has to read it, whatever the umask here was.
pack() {
  if [[ -z ${fact[$1 build]:-}${fact[$1 packaged]:-} ]]; then tar -c --mode=a+rX -C "$distribution" .; fi
}

# Validates all hosts and installs the files there. Starts nothing.
prepare() {
  survey
  plan
  stop_at_problems
  install_release
  test_ports
  stop_at_problems
  if [[ -n $secure ]]; then install_missing_certificates; fi
}

# Installs the release beside the one that a host uses.
install_release() {
  local host
  input=pack together install_distribution -- "${hosts[@]}"
  for host in "${failed[@]}"; do problem "$host: $release cannot be installed: $(errors_of "$host")"; done
  stop_at_problems
}

# Creates the certificate authority if there is none, and the certificates that are missing.
issue_certificates() {
  local host name place missing=() nodes=()
  for host in "${hosts[@]}"; do
    place=$(host_of "${endpoint[$host]}")
    name=${node[$host]}=$place+${fact[$host address]}
    nodes+=("$name")
    if [[ -n $restoring && -e $tls/ca.pem ]]; then remove_certificate_of_another "$host"; fi
    if ! [[ -e $tls/${node[$host]}.pem ]]; then missing+=("$name"); fi
  done
  for name in operator keeper; do
    if ! [[ -e $tls/$name.pem ]]; then missing+=("$name"); fi
  done
  if ! [[ -e $tls/ca.pem ]]; then
    muster_tls init --nodes "$(printf '%s\n' "${nodes[@]}" | paste -s -d ,)"
    missing=(keeper)
    say "${tls%.new} has the certificate authority and the certificate of the operator: keep it in a safe place"
  fi
  if ((${#missing[@]} > 0)); then muster_tls add "${missing[@]}"; fi
}

# After a restore on new machines, the certificate of a node may be that of its old host.
remove_certificate_of_another() {
  if ! grep -qxF -- "${fact[$1 address]}" < <(certified_hosts "${node[$1]}"); then
    rm -f -- "$tls/${node[$1]}.pem" "$tls/${node[$1]}-key.pem"
  fi
}

# Prints the names and addresses in the certificates of the nodes, or of one node.
certified_hosts() {
  local name kind names
  while IFS=$'\t' read -r name kind names _; do
    if [[ $kind == node && ${1:-$name} == "$name" ]]; then tr , '\n' <<<"$names"; fi
  done < <("$distribution/bin/muster" tls show --dir "$tls" --write-out simple)
}

muster_tls() { "$distribution/bin/muster" tls "$1" --dir "$tls" "${@:2}" >/dev/null; }

install_missing_certificates() {
  local host new=()
  for host in "${hosts[@]}"; do
    if [[ -z ${fact[$host node]:-} ]]; then new+=("$host"); fi
  done
  if ((${#new[@]} > 0)); then
    issue_certificates
    input=certificates_of everywhere install_certificates -- "${new[@]}"
  fi
}

# Print archives: the certificates for a host, only those of the authorities, and the one that this script uses.
certificates_of() {
  tar -c -C "$tls" ca.pem "${node[$1]}.pem" "${node[$1]}-key.pem" keeper.pem keeper-key.pem
}
authorities() { tar -c -C "$tls" ca.pem; }
operator() {
  local name
  if [[ -n $secure ]]; then
    name=$(own_certificate)
    tar -c -C "$tls" "$name.pem" "$name-key.pem"
  fi
}

# Writes the settings of these hosts.
configure() {
  everywhere configure %node "${members[@]}" -- "$@"
  report "$@"
}

# Prints the output of the last function that ran on these hosts.
report() {
  local host
  for host in "$@"; do sed "s/^/$host: /" "$work/$host.out"; done
}

# Print the endpoints of the Raft port and of the HTTP port of a node. usage: raft_port CLIENT_ENDPOINT
raft_port() { echo "${1%:*}:$((${1##*:} + 1))"; }
http_port() { echo "${1%:*}:$((${1##*:} + 2))"; }

# Tests that each host can connect to both ports of each host. On hosts without a running node, a program listens during
# the test.
test_ports() {
  local host target reason idle=() targets=()
  mkfifo "$work/end"
  exec 7<>"$work/end"
  for host in "${hosts[@]}"; do
    target=${endpoint[$host]}
    # After a change of the address, a running node still listens at the old one.
    case ${moved[$host]:+moved}${fact[$host state]} in
      listening) ;;
      starting) continue ;; # Its ports were tested before its start; they need not be open yet.
      *)
        idle+=("$host")
        : >"$work/$host.listens"
        on "$host" listen "$target,$(raft_port "$target")" <"$work/end" >"$work/$host.listens" 2>&1 7>&- &
        ;;
    esac
    targets+=("$target" "$(raft_port "$target")")
  done
  for host in "${idle[@]}"; do
    listens "$host" || problem "$host: its ports cannot be tested: $(grep -vx ended "$work/$host.listens")"
  done
  stop_at_problems
  together reach "${targets[@]}" -- "${hosts[@]}"
  for host in "${hosts[@]}"; do
    while read -r target reason; do
      problem "$host: cannot connect to $target: $reason (expected: each host can connect to ports $port and" \
        "$((port + 1)) of each host); check the firewalls"
    done <"$work/$host.out"
  done
  exec 7>&-
  wait
}

# Warns about HTTP ports that some host cannot reach. The cluster does not need them.
test_http_ports() {
  local host target targets=() from
  for host in "${hosts[@]}"; do
    if [[ -z ${fact[$host http]:-} ]]; then targets+=("$(http_port "${endpoint[$host]}")"); fi
  done
  if ((${#targets[@]} == 0)); then return; fi
  together reach "${targets[@]}" -- "${hosts[@]}"
  for target in "${targets[@]}"; do
    from=$(for host in "${hosts[@]}"; do if grep -qF "$target " "$work/$host.out"; then echo "$host"; fi; done)
    if [[ -n $from ]]; then
      say "$target cannot be reached from ${from//$'\n'/ } (expected: from all hosts, for metrics and the web console);" \
        "check the firewalls, and the log of that node"
    fi
  done
}

# Waits until the program on a host listens. Fails when it ends, or takes too long.
listens() {
  local end=$((SECONDS + 180))
  until grep -qx listening "$work/$1.listens"; do
    ((SECONDS < end)) && ! grep -qx ended "$work/$1.listens" || return 1
    sleep 0.1
  done
}
