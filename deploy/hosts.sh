#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs and runs a cluster on several hosts over ssh. This file only starts the Java program dev.muster.hosts. The
# directory "hosts" has its help, and the script that starts its other part on a host.
set -euo pipefail

here=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")
if [[ ${1:-} == --help || ${1:-} == -h ]]; then exec cat -- "$here/hosts/usage.txt"; fi

# The distribution is the directory that contains this script, or the newest result of the build.
distribution=''
for directory in "${here%/*}" "$here"/target/muster-*; do
  if [[ -d $directory/lib && (-z $distribution || $directory -nt $distribution) ]]; then distribution=$directory; fi
done
if [[ -z $distribution ]]; then
  echo "hosts: there is no distribution in $here/target; run: (cd '${here%/*}' && ./mvnw -DskipTests package)" >&2
  exit 1
fi

if ! "$distribution/bin/muster" java --find; then
  echo "hosts: this machine cannot run the command, so nothing was changed (expected: a JDK 25 or newer on this machine)." \
    'To install one, run "apt install openjdk-25-jre-headless" on Debian and Ubuntu, or' \
    '"dnf install java-25-openjdk-headless" on Red Hat. Debian 12 lacks that package: as root, unpack a JDK 25 in /opt there' >&2
  exit 3
fi

jars=("$distribution"/lib/registry-planner-[0-9]*.jar)
exec "$distribution/bin/muster" java "${jars[0]}" dev.muster.hosts.Main "$distribution" "$here/hosts" "${LC_ALL:-}" "$@"
