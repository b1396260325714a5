# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Trains the AOT caches. bin/muster sources this file for "muster archive".
# shellcheck disable=SC2154 # bin/muster sets home, and its functions find_java and use_archives set the other variables.

# Prints options that exclude methods from compilation during training. Only a start without an archive calls them
# often. With their profiles in the archive, a JVM would compile them at each start.
exclude_from_training() {
  local methods
  printf '%s' -XX:CompileCommand=quiet
  for methods in 'jdk/internal/classfile/*' 'jdk/internal/util/xml/*' 'java/util/jar/*' 'java/util/zip/ZipFile*'; do
    printf ' %s' "-XX:CompileCommand=exclude,$methods.*"
  done
}

# Implements "muster archive". Runs two nodes under load. The JVM of the first node and the JVM of a command write
# archives. The nodes connect to each other with TLS and accept plaintext, so that the archives contain what both need.
make_archives() {
  local node port endpoints peers options training program name
  # The settings and certificates of the caller belong to another cluster. An archive has to fit the size of the heap.
  for name in ${!MUSTER_*}; do [[ $name == MUSTER_HEAP ]] || unset "$name"; done
  if ! mkdir -p "$home/cds" 2>/dev/null || [[ ! -w $home/cds ]]; then
    echo "muster: $home/cds cannot be written (expected: run this as the owner of the installation)" >&2
    exit 1
  fi
  find_java
  use_archives
  # A later JDK skips an option that it no longer has.
  training="$quiet -XX:+IgnoreUnrecognizedVMOptions ${no_machine_code[*]}"
  # Global variables, because the trap uses them.
  servers=() work=$(mktemp -d)
  trap end_training EXIT
  port=$((20000 + RANDOM % 10000 / 10 * 10))
  peers=n1=127.0.0.1:$port,n2=127.0.0.1:$((port + 10))
  endpoints=${peers//n?=/}
  "$home/bin/muster" tls init --dir "$work/tls" --nodes n1=127.0.0.1,n2=127.0.0.1 >"$work/tls.log" 2>&1 || fail_training
  rm -f "$home/cds/"{server,cli,picocli,preload}-"$java_feature"-*
  "$home/bin/muster" tour upgrade-classes "$home"/lib/picocli-*.jar "$home/cds/picocli.new" >"$work/jar.log" 2>&1 || fail_training
  mv -f "$home/cds/picocli.new" "$home/cds/picocli-$archive_name.jar"
  # Options are split at spaces, and the path of the installation can contain spaces. Relative paths avoid this problem.
  cd "$home/cds" || exit
  for node in n1 n2; do
    options=-XX:TieredStopAtLevel=1
    if [[ $node == n1 ]]; then options="$training -XX:AOTCacheOutput=server-$archive_name.new $(exclude_from_training)"; fi
    MUSTER_JAVA_OPTS=$options "$home/bin/muster" server --node="$node" --data="$work/$node" \
      --listen="127.0.0.1:$((port + 10 * (${node#n} - 1)))" --peers="$peers" \
      --tls.mode=prefer --tls.ca="$work/tls/ca.pem" --tls.cert="$work/tls/$node.pem" --tls.key="$work/tls/$node-key.pem" \
      >"$work/$node.log" 2>&1 &
    servers+=($!)
  done
  "$home/bin/muster" tour train --endpoints "$endpoints" >&2 || fail_training
  "$home/bin/muster" services register training/a --endpoint http://127.0.0.1:80 --endpoints "$endpoints" >"$work/cli.log" 2>&1 ||
    fail_training
  MUSTER_JAVA_OPTS="-Xlog:class+init=info:file=initialized.new:none:filecount=0" \
    "$home/bin/muster" services get training --endpoints "$endpoints" >"$work/cli.log" 2>&1 || fail_training
  "$home/bin/muster" tour list-classes initialized.new >preload.new 2>"$work/cli.log" || fail_training
  mv -f preload.new "preload-$archive_name.txt"
  # This command uses TLS, and preloads the classes for plaintext.
  MUSTER_JAVA_OPTS="$training -XX:AOTCacheOutput=cli-$archive_name.new" MUSTER_CACERT=$work/tls/ca.pem \
    "$home/bin/muster" services get training --endpoints "$endpoints" >"$work/cli.log" 2>&1 || fail_training
  # The first node loses its leader, so that its archive contains the code of a failover. The write waits for a new leader and fails.
  "$home/bin/muster" leader transfer n2 --endpoints "$endpoints" >"$work/cli.log" 2>&1 || fail_training
  { kill -KILL "${servers[1]}" && wait "${servers[1]}"; } 2>/dev/null || true
  servers=("${servers[0]}")
  "$home/bin/muster" services register training/b --endpoint http://127.0.0.1:80 --timeout 1s --endpoints "$endpoints" \
    >"$work/cli.log" 2>&1 || true
  kill "${servers[@]}"
  wait "${servers[@]}" || true
  servers=()
  for program in server cli; do
    # Atomically, because another program may be starting.
    mv -f "$home/cds/$program-$archive_name.new" "$home/cds/$program-$archive_name"
    echo "$home/cds/$program-$archive_name"
  done
}

# Stops the nodes and deletes incomplete archives. A node writes its archive when it stops.
end_training() {
  if ((${#servers[@]} > 0)); then
    kill "${servers[@]}" 2>/dev/null || true
    wait "${servers[@]}" || true
  fi
  rm -rf "$work" "$home"/cds/*.new
}

fail_training() {
  cat "$work"/*.log >&2
  echo "muster: the AOT caches could not be made; everything works without them" >&2
  exit 1
}
