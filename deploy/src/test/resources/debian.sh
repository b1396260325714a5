#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# A Debian system for tests of packages, in namespaces of its own. Its files are those of the folder BASE, which stays as it is.
# Ends when its standard input ends, and nothing runs then. Has to be the first process of its namespaces. Needs root.
# usage: debian.sh BASE FOLDER JAVA_HOME
set -euo pipefail
base=$1 folder=$2 java=$3 root=$2/root

mkdir -p "$folder"/{disk,work,root}
mount --make-rprivate /
mount -t overlay debian -o "lowerdir=$base,upperdir=$folder/disk,workdir=$folder/work" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs dev "$root/dev"
for file in null zero full random urandom tty; do
  touch "$root/dev/$file"
  mount --bind "/dev/$file" "$root/dev/$file"
done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666 pts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
# A JDK, as if a package had installed it. That of Debian has its settings in /etc.
for part in "$java" /etc/java-*; do
  if [[ -d $part ]]; then
    mkdir -p "$root$part"
    mount --bind "$part" "$root$part"
  fi
done
ip link set lo up
echo ready
cat >/dev/null
