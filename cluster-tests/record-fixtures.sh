#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Records the data of a release and the names that its users depend on, for the tests in dev.muster.compatibility:
#
#     cluster-tests/record-fixtures.sh [DISTRIBUTION LIBRARIES]
#
# Without arguments it records the release that this checkout has built with the profile "packages", and the logs for the tests in registry-core.
# DISTRIBUTION is the unpacked distribution of the newest release, beside its Debian package. LIBRARIES is a folder with the jars of its libraries that
# are not part of the distribution: muster-grpc, muster-shedlock, muster-spring-boot-starter, muster-spring-integration and
# muster-testing. It also has copies of the folders integrations/python and integrations/nodejs.
# The files go to src/test/resources/compatibility/VERSION of both modules, and the names of the release before are deleted.
# The tests have to be compiled before. It also needs what record-installation.sh needs.
set -euo pipefail

if (($# != 0 && $# != 2)); then
  echo "record-fixtures.sh: $# arguments (expected: none, or DISTRIBUTION LIBRARIES)" >&2
  exit 3
fi

# Continues in a namespace with another host name, because locks, mirrors and backups store the name of their machine.
if [[ $(uname -n) != localhost ]]; then
  # shellcheck disable=SC2016 # The inner shell expands the arguments.
  exec unshare --uts sh -c 'hostname localhost && exec bash "$0" "$@"' "$0" "$@"
fi

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
home=$(realpath "${1:-$(echo "$here"/../deploy/target/muster-*/)}")
recording=$here/src/test/resources/recording
work=$(mktemp -d)
libraries=$(realpath "${2:-$work/libraries}")
# Recorded data names this port, so it is none that tests use.
port=$((7600 + RANDOM % 30 * 10))
endpoint=127.0.0.1:$port
export MUSTER_ENDPOINTS=$endpoint MUSTER_TIMEOUT=60s
# Without host names, the recorded data does not contain the name of this machine.
export MUSTER_JAVA_OPTS=-Djdk.net.hosts.file=/dev/null
export MUSTER_DEPLOYER=alice
# Kills only the programs that still run, because the process id of one that has ended may belong to another process by now.
trap 'jobs -pr | xargs -r kill -9 || true; rm -rf "$work"' EXIT

muster() {
  "$home/bin/muster" "$@"
}

# Runs a class of dev.muster.compatibility with the jars of the distribution.
run() {
  java -Dmuster.distribution="$home" -Dmuster.libraries="$libraries" -Dslf4j.provider=org.slf4j.nop.NOPServiceProvider \
    -Dslf4j.internal.verbosity=ERROR -cp "$home/lib/*:$here/target/test-classes" "dev.muster.compatibility.$1" "${@:2}"
}

# Repeats a command until it succeeds.
await() {
  local end=$((SECONDS + 300))
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > end)); then
      cat "$work/log" >&2
      echo "record-fixtures.sh: timeout: $*" >&2
      exit 1
    fi
    sleep 0.2
  done
}

# Starts a program in the background. Its process id is in $!.
start() {
  "$home/bin/muster" "$@" >>"$work/log" 2>&1 &
}

# Sends a signal to a process and waits for its end.
end() {
  kill "-$1" "$2"
  wait "$2" || true
}

# Starts a node on a folder, with further options.
start_node() {
  start server --node=n1 --peers="n1=$endpoint" --cluster=fixtures --data="$work/$1" --preset=local \
    --log.segment=64KiB --expiry.window=24h --expiry.hold=24h "${@:2}"
  node=$!
  await muster status
}

# Adds a second member to the cluster, and removes it.
change_members() {
  start server --node=n2 --peers="n1=$endpoint,n2=127.0.0.1:$((port + 4))" --cluster=fixtures --data="$work/n2" \
    --preset=local
  local second=$!
  muster members add n2
  muster members remove n2
  wait "$second" || true
}

# Packs a folder. Lock files contain a process id and the name of the machine.
pack() {
  find "$work/$1" \( -name lock -o -name in_use.lock \) -delete
  jar --create --no-manifest --file "$into/$2.zip" -C "$work/$1" .
}

# Runs the commands on the standard input and records their output. FOLDER in a command is the given folder.
answers() {
  run Answers "$work/$1" >>"$into/$2.txt"
}

instances() {
  answers "$1" "$2" <<'END'
services get mail --all
services get orders --all
services get payments --all
services get stock --all --namespace warehouse
services get billing --all
services get once --all
access ls
END
}

held_leases_and_numbers() {
  answers "$1" "$2" <<'END'
services get search --all
keys ls
keys ledger coupon
keys ledger invoice
keys ledger ticket
keys ledger order
END
}

# Keyspaces with a rate, a share and later changes, and a retired one.
change_keyspaces() {
  run Answers "$work" >/dev/null <<'END'
keys create order --rate 1000 --burst 1000000
keys next order --count 5
keys update order --rate 2000
keys create parcel --width 31 --share 2/4
keys create voucher --max 1000
keys update voucher --max 2000
keys advance voucher --to 100
keys create former
keys next former --count 2
keys retire former --yes
END
}

record_lists() {
  if [[ ! -e $libraries ]]; then
    mkdir "$libraries"
    cp "$here"/../integrations/muster-{grpc,shedlock,spring-boot-starter,spring-integration,testing}/target/muster-*.jar "$libraries"
    cp -r "$here"/../integrations/{python,nodejs} "$libraries"
  fi
  run NameList "$into"
  python3 -B "$recording/python_api.py" "$libraries/python" >"$into/python.txt"
  cp -r "$recording/manifests" "$work"
  pack manifests manifests
}

# Programs that are compiled with the libraries of the release, and run with those of the next one.
record_programs() {
  javac --release 17 -proc:none -d "$work/programs" -cp "$home/lib/*:$libraries/*" "$recording"/programs/*.java
  pack programs programs
}

record_disk_cache() {
  pack disk-cache disk-cache
  answers disk-cache disk-cache <<'END'
services get orders --all
services get payments --all
END
}

record_saved_backup() {
  mkdir "$work/saved"
  muster backup save "$work/saved/file"
  instances saved backup-saved
  answers saved backup-saved <<'END'
backup inspect FOLDER/file
events ls --limit 1000
END
  pack saved backup-saved
}

# A node that was restored, so that new keyspaces begin closed. It has a snapshot.
record_restored_node() {
  muster backup restore "$work/saved/file" --data "$work/restored"
  start_node restored
  await muster keys next order
  muster snapshot take
  answers restored node-restored <<<'keys ls'
  end TERM "$node"
  pack restored node-restored
}

# A node that was killed and has no snapshot.
record_killed_node() {
  instances node node-killed
  held_leases_and_numbers node node-killed
  answers node node-killed <<'END'
services ls
events ls --limit 1000
END
  end KILL "$node"
  pack node node-killed
  start_node node
}

record_followed_backup() {
  start backup follow "$work/followed"
  local follower=$! revision
  await muster backup verify "$work/followed"
  instances followed backup-followed
  answers followed backup-followed <<<'events ls --limit 1000'
  # When the backup has this write, it has all that was printed before.
  revision=$(muster services register late/late-1 --endpoint http://10.0.5.1:80 --write-out simple | cut -f2)
  await followed_up_to "$revision"
  end TERM "$follower"
  answers followed backup-followed <<<'backup inspect FOLDER'
  pack followed backup-followed
}

followed_up_to() {
  (($(muster backup verify "$work/followed" --write-out simple | cut -f2) >= $1))
}

# A node that was stopped. It has a snapshot, log entries behind it, and events that are only in its event files.
record_stopped_node() {
  run SampleData "$endpoint" events
  muster snapshot take
  muster services update orders/orders-1 --weight 60
  muster keys next invoice --count 3
  instances node node-stopped
  held_leases_and_numbers node node-stopped
  answers node node-stopped <<'END'
services ls
events ls --limit 1000 --service orders
events ls --limit 1000 --service payments
events ls --limit 1000 --type client --type keyset-issued --type lease-granted --type lease-held --type session-opened
END
  end TERM "$node"
  # For "apply" in outputs.txt, which runs on this folder.
  cp "$recording/instances.yaml" "$work/node"
  pack node node-stopped
}

# The output of each command, for the names of the JSON fields, and the names in the HTTP API.
record_outputs() {
  start_node node
  run HttpApi "127.0.0.1:$((port + 2))" >"$into/http.txt"
  answers node outputs <"$recording/outputs.txt"
  end KILL "$node"
}

# The results of command lines, in each format for scripts at an empty node.
record_command_lines() {
  local format
  for format in simple json; do
    mkdir -p "$work/$format/files"
    start_node "$format/data"
    run CommandScript "$format" "$endpoint" "$work/$format/files" "$recording/command-lines.txt" \
      "$into/command-lines-$format.txt"
    end KILL "$node"
  done
}

# A node that was founded with TLS, so that access is restricted, and a token for it. It has a snapshot.
record_restricted_node() {
  local tls=$work/tls
  muster tls init --nodes n1=127.0.0.1 --dir "$tls"
  export MUSTER_CACERT=$tls/ca.pem MUSTER_CERT=$tls/operator.pem MUSTER_KEY=$tls/operator-key.pem
  start_node restricted/data --tls.mode=require --tls.ca="$tls/ca.pem" --tls.cert="$tls/n1.pem" --tls.key="$tls/n1-key.pem"
  muster access grant alice operator
  muster access token alice --id laptop --out "$work/restricted/token"
  muster access admit billing --keyspace invoice --lock close --register --dir "$tls"
  muster services register web/web-1 --endpoint http://10.0.8.1:80
  muster snapshot take
  answers restricted node-restricted <<'END'
access ls
access roles
services get web --all
END
  end TERM "$node"
  pack restricted node-restricted
  unset MUSTER_CACERT MUSTER_CERT MUSTER_KEY
}

# A node with bridges, a held lock and regular backups, and its standby site.
record_edges() {
  local edges=$work/edges standby=$work/standby program
  mkdir -p "$edges/backups" "$standby"
  start_node edges/data --eureka=on --consul=on --dns=on --xds=on
  run BridgeAnswers "$port" >"$into/bridges.txt"
  # shellcheck disable=SC2016 # The inner shell expands the variables.
  start lock billing --ttl 1h -- sh -c 'echo "$MUSTER_FENCING_TOKEN" >"$0"; exec sleep 1000' "$edges/fencing-token"
  local holder=$!
  await test -s "$edges/fencing-token"
  answers edges node-edges <<'END'
locks ls
services get billing --all --namespace locks
services get shop --all
END
  run Answers "$edges" <<<'backup run FOLDER/backups' >/dev/null
  start backup follow "$standby/followed"
  program=$!
  await test -s "$standby/followed/site/contact"
  end TERM "$program"
  end KILL "$node"
  # Only now: while the node answers, the lock of a killed command is released.
  end KILL "$holder"
  cp -r "$standby/followed" "$standby/promoted"
  muster standby promote "$standby/promoted" "$standby/promoted.backup" --yes
  pack edges node-edges
  pack standby standby
  answers standby standby <<<'standby promote FOLDER/followed FOLDER/new.backup --yes'
}

# A node with instances from a file, from another site and from clients of Consul, and with locks of the lock service.
record_services() {
  local services=$work/services
  mkdir "$services"
  start_node services/data --consul=on --consul.registration=on
  apply_and_check "$services"
  mirror_another_site
  take_locks "$services"
  start_maintenance
  run ConsulRegistrations "127.0.0.1:$((port + 2))" >"$into/consul.json"
  answers services node-services <<'END'
services get billing-db --all --namespace storage
services get probed --all
explain probed
export --owner databases
export --owner probed
services get orders --all --namespace east
services get orders --all
explain orders
services get mirror --all --namespace muster
services get mirror.failover --all --namespace muster
locks ls
maintenance ls
services get cache --all
services get queue --all
END
  end KILL "$node"
  pack services node-services
}

# Applies the service file, lets a checker store results, and exports the instances. Argument: the folder for both files.
apply_and_check() {
  sed "s/HTTP_PORT/$((port + 2))/; s/CLIENT_PORT/$port/" "$recording/services.yaml" >"$1/services.yaml"
  muster apply -f "$1/services.yaml"
  start checker --group recorded --name alpha --allow "127.0.0.1:$((port + 2))"
  local checker=$!
  await prints passes services get probed
  await prints 'HTTP 404' explain probed
  await prints 'not allowed' explain probed
  end TERM "$checker"
  muster export --owner databases >"$1/exported.yaml"
}

# Leaves the copies, the failover and the reports of a mirror that was stopped.
mirror_another_site() {
  local east=127.0.0.1:$((port + 4))
  start server --node=e1 --peers="e1=$east" --cluster=east --data="$work/east" --preset=local
  local site=$!
  await muster services register orders/o1 --endpoint http://10.2.0.1:80 --metadata team=sales --endpoints "$east"
  echo "{sites: [{name: east, endpoints: ['$east'], services: [orders]}], failover: {orders: {below: 1}}, stale: 1h}" >"$work/sites.yaml"
  start mirror "$work/sites.yaml"
  local mirror=$!
  await prints 'the copies of 1 service are current' status
  await prints 'is served from east' status
  end TERM "$mirror"
  end KILL "$site"
}

# Leaves a lock in each state. Argument: the folder for the grant of the held one.
take_locks() {
  local hour='"ttlMillis": 3600000' handle
  call_lock held/acquire "{$hour, \"owner\": \"billing\", \"host\": \"host-1\"}" >"$1/grant.json"
  handle=$(call_lock kept/acquire "{$hour}" | grep -o '"handle":"[^"]*"')
  call_lock kept/renew "{$handle, \"keepMillis\": 3600000}" >/dev/null
  call_lock revoked/acquire "{$hour}" >/dev/null
  muster locks revoke revoked
}

# Leaves a quota, the overrides of an operator, and maintenance of each scope, partly in a snapshot.
start_maintenance() {
  muster quota set 32MiB
  start services register cache/c1 --endpoint tcp://10.3.0.1:6379 --hold --ttl 1h
  local process=$!
  await muster services update cache/c1 --status draining --weight 7 --metadata note=slow
  end KILL "$process"
  muster services register cache/c2 --endpoint tcp://10.3.0.2:6379
  muster services register queue/q1 --endpoint tcp://10.3.0.3:5672
  muster maintenance start --host 10.3.0.2 --host cache-2.example.org --reason kernel --yes
  muster maintenance start --instance cache/c1 --reason disk --yes
  muster snapshot take
  muster maintenance start --service queue --reason migration --yes
}

call_lock() {
  curl --silent --show-error --fail --noproxy '*' --data "$2" "127.0.0.1:$((port + 2))/v1/locks/$1"
}

# Whether a command prints a text that matches the pattern in the first argument.
prints() {
  [[ $(muster "${@:2}" 2>&1) =~ $1 ]]
}

# The paths in the Debian package, apart from the distribution.
record_package() {
  dpkg-deb --fsys-tarfile "$home"/../muster_"${into##*/}"_all.deb | tar --list |
    sed -E '\#^\./(opt/muster/.+)?$#d; s#^\.##; s#/$##' | sort >"$into/package.txt"
}

# A keeper with two stopped units. One of them was killed and restarted before, the other one has routes.
record_keeper() {
  local folder=$work/keeper
  mkdir -p "$folder/manifests"
  cat >"$folder/manifests/web.yaml" <<'END'
argv: [/bin/sleep, "1000"]
register: {service: web, endpoints: {http: {host: 127.0.0.1, port: auto}}}
END
  cat >"$folder/manifests/proxy.yaml" <<END
kind: technical
argv: [/bin/sleep, "1000"]
check: [/bin/true]
reload: [/bin/true]
routes: {orders: {file: $folder/orders.conf, endpoint: grpc}}
END
  chmod -R go-w "$folder"
  start_node node
  start keeper run --manifests "$folder/manifests" --data "$folder/data" --host host-1
  local keeper=$!
  await unit_is_ready web 1
  kill -9 "$(muster keeper ps --data "$folder/data" --write-out simple | awk '$1 == "web" { print $4 }')"
  await unit_is_ready web 2
  await test -e "$folder/orders.conf"
  await unit_is_ready proxy 1
  muster keeper stop web --data "$folder/data"
  muster keeper stop proxy --data "$folder/data"
  await units_are_down
  answers keeper keeper <<'END'
keeper ps --data FOLDER/data
keeper incidents --data FOLDER/data
END
  end KILL "$keeper"
  end KILL "$node"
  sed -i "s#$folder#FOLDER#" "$folder/manifests/proxy.yaml"
  rm -rf "$folder"/data/{control,keeper.pid,logs,log-links}
  pack keeper keeper
}

# A keeper that was shut down. It has deployed two copies, and then failed to deploy the manifest in its folder.
record_deployments() {
  local folder=$work/deployed
  local -x MUSTER_KEEPER_DATA=$folder/data
  mkdir -p "$folder/manifests"
  echo '{kind: technical, argv: [/bin/sleep, "1000"], before: [/bin/true], copies: 2, trial: 1s}' >"$folder/manifests/job.yaml"
  chmod -R go-w "$folder"
  start keeper run --manifests "$folder/manifests" --data "$folder/data" --host host-1 --endpoints none
  local keeper=$!
  await prints 'ready.*ready' keeper ps --write-out simple
  sed -i s/1000/1001/ "$folder/manifests/job.yaml"
  muster keeper apply
  sed -i s/sleep/false/ "$folder/manifests/job.yaml"
  muster keeper apply || (($? == 1))
  await prints 'ready.*ready' keeper ps --write-out simple
  answers deployed keeper-deployed <<'END'
keeper apply --dry-run --data FOLDER/data
keeper incidents --data FOLDER/data
END
  muster keeper shutdown
  end KILL "$keeper"
  rm -rf "$folder"/data/{control,keeper.pid,logs,log-links}
  pack deployed keeper-deployed
}

# A keeper that was shut down, with a release of a manifest in each of the states earlier, current, withdrawn and failed.
record_history() {
  local folder=$work/history version
  local -x MUSTER_KEEPER_DATA=$folder/data MUSTER_LABEL=nightly
  mkdir -p "$folder/manifests"
  echo '{kind: technical, argv: [/usr/bin/sleep, "1000"], trial: 1s}' >"$folder/manifests/job.yaml"
  chmod -R go-w "$folder"
  start keeper run --manifests "$folder/manifests" --data "$folder/data" --host host-1 --endpoints none
  local keeper=$!
  await prints current keeper history job --write-out simple
  for version in 1001 1002; do
    sed -i "s/100./$version/" "$folder/manifests/job.yaml"
    muster keeper apply
  done
  muster keeper rollback job
  sed -i s/sleep/false/ "$folder/manifests/job.yaml"
  muster keeper apply || (($? == 1))
  sed -i s/false/sleep/ "$folder/manifests/job.yaml"
  await prints current keeper history job --write-out simple
  answers history keeper-history <<<'keeper history job --data FOLDER/data'
  muster keeper shutdown
  end KILL "$keeper"
  rm -rf "$folder"/data/{control,keeper.pid,logs,log-links}
  pack history keeper-history
}

# A node with a regular backup, and with two further backups that a new keyspace and a new principal have caused.
record_backup_after_change() {
  local folder=$work/changed
  mkdir -p "$folder/backups"
  start_node changed/data
  start backup run "$folder/backups"
  local program=$!
  await compgen -G "$folder/backups/*.backup"
  muster keys create late --rate auto
  await compgen -G "$folder/backups/*.after-change.backup"
  muster access grant late-reader operator
  await has_two_backups_after_changes "$folder/backups"
  answers changed backup-after-change <<<'access ls'
  end TERM "$program"
  end TERM "$node"
  pack changed backup-after-change
}

has_two_backups_after_changes() {
  (($(compgen -G "$1/*.after-change.backup" | wc -l) == 2))
}

# A node with the units of a running keeper (host-1), of a lost one (host-2), and of one that an operator has forgotten (host-3).
# Beside it is the note of a notifier that has announced their problems.
record_units() {
  local folder=$work/units manifests=$work/host-1/manifests job='{kind: technical, argv: [/bin/sleep, "1000"], trial: 1s}' host
  mkdir -p "$folder" "$work"/host-{1,2,3}/manifests
  start_node units/data
  for host in host-2 host-3; do
    echo "$job" >"$work/$host/manifests/job.yaml"
    start_keeper "$host"
    await muster ps job --host "$host"
    sed -i s/1000/1001/ "$work/$host/manifests/job.yaml"
    muster keeper apply --data "$work/$host/data"
    muster keeper shutdown --data "$work/$host/data"
  done
  await muster hosts forget host-3
  echo "$job" | tee "$manifests/changed.yaml" >"$manifests/stopped.yaml"
  echo '{argv: [/bin/sleep, "1000"], register: {service: web, version: "1.4", endpoints: {http: {host: 127.0.0.1, port: 80}}}}' >"$manifests/web.yaml"
  echo '{kind: technical, argv: [/bin/false], restart: {budget: 1}}' >"$manifests/failing.yaml"
  echo '{nonsense: true}' >"$manifests/invalid.yaml"
  start_keeper host-1
  await muster ps stopped
  await muster ps changed
  muster keeper stop stopped --data "$work/host-1/data"
  sed -i s/1000/1001/ "$manifests/changed.yaml"
  start notify --command /bin/true
  local notifier=$!
  await prints unit-changed problems --write-out simple
  await prints unit-gave-up problems --write-out simple
  await save_note_with_two_incidents "$folder/note.json"
  end TERM "$notifier"
  answers units node-units <<'END'
ps --host host-1
ps
problems
END
  end KILL "$node"
  pack units node-units
  # The keeper is shut down only now, so that the recorded node still has its lease.
  start_node units/data
  muster keeper shutdown --data "$work/host-1/data"
  end KILL "$node"
}

start_keeper() {
  chmod -R go-w "$work/$1"
  start keeper run --manifests "$work/$1/manifests" --data "$work/$1/data" --host "$1" --lease 1h
}

save_note_with_two_incidents() {
  run SharedNote "$endpoint" >"$1" && (($(grep -o '"cause"' "$1" | wc -l) == 2))
}

# The logs for the tests in registry-core. They are recorded with the code of this checkout.
record_core_logs() {
  (cd "$here/.." && ./mvnw -q -pl registry-core -am test -Dtest=LogRecorderTest \
    -Dsurefire.failIfNoSpecifiedTests=false \
    -Dmuster.compatibility.record="src/test/resources/compatibility/${into##*/}")
}

# Whether a unit is ready after this number of starts.
unit_is_ready() {
  muster keeper ps --data "$work/keeper/data" --write-out simple | grep -P "^$1\t[a-z]+\tready\t\d+\t[^\t]+\t$2\t"
}

units_are_down() {
  [[ $(muster keeper ps --data "$work/keeper/data" --write-out simple | cut -f3 | uniq) == down ]]
}

# Whether the leases of all remaining instances of the service are held.
search_is_held() {
  muster services ls --write-out simple | awk '$2 == "search" && $3 == $5 { held = 1 } END { exit !held }'
}

# Tests compare names only with the last release that was recorded. The data of each release stays.
delete_earlier_names() {
  local release
  for release in "${into%/*}"/*; do
    if [[ $release != "$into" ]]; then
      rm -f "$release"/{api,chart,checks,command-lines-json,command-lines-simple,commands,exit-codes,hosts,http,installation}.txt \
        "$release"/{libraries,lock-names,metrics,nodejs,outputs,package,python,report-fields,settings,shapes,sites,spring}.txt \
        "$release/programs.zip"
    fi
  done
}

into=$here/src/test/resources/compatibility/$(muster version --write-out simple)
rm -rf "$into"
mkdir -p "$into"
record_lists
record_programs
start_node node
change_members
run SampleData "$endpoint" "$work/disk-cache"
change_keyspaces
await search_is_held
record_disk_cache
record_saved_backup
record_killed_node
record_followed_backup
record_stopped_node
record_outputs
record_command_lines
record_keeper
record_deployments
record_history
record_backup_after_change
record_units
record_restored_node
record_restricted_node
record_edges
record_services
record_package
"$here/record-installation.sh" "$home" "$into/installation"
if (($# == 0)); then
  record_core_logs
fi
delete_earlier_names
du -sh "$into"
