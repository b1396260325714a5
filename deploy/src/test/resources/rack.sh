#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# A rack of hosts for tests of hosts.sh, in namespaces of their own: network, processes, mounts, names. Each host sees the
# files of this machine, and keeps what it writes in a folder of the rack, also when its power is cut. Needs root.
#
# "rack.sh run FOLDER" makes the rack and ends when its standard input ends, and nothing of the rack is left then. It has
# to be the first process of namespaces of its own. The other commands are for processes inside of these.
set -euo pipefail

rack=$2
bridge_address=254

run() {
  mount -t tmpfs rack "$rack"
  mkdir "$rack/cgroup"
  mount -t cgroup2 rack "$rack/cgroup" || rmdir "$rack/cgroup"
  ip link set lo up
  ip link add rack type bridge
  ip link set rack up
  ssh-keygen -q -t ed25519 -N '' -f "$rack/key"
  echo ready
  # Ends when the test does, whatever happened to it. The system ends all processes of the rack with this one.
  cat >/dev/null
  for pid in "$rack"/*/pid; do
    if [[ -e $pid ]]; then cut_power "$(basename "$(dirname "$pid")")"; fi
  done
  if [[ -d $(cpu_group) ]]; then rmdir "$(cpu_group)"; fi
}

# Gives these hosts together the CPU share of one process, so that they cannot starve the others. They must run without systemd.
share_cpu() {
  local host pid
  mkdir "$(cpu_group)"
  for host in "$@"; do
    for pid in $(pgrep --ns "$(<"$rack/$host/pid")" --nslist pid); do
      echo "$pid" >"$(cpu_group)/cgroup.procs" || [[ ! -e /proc/$pid ]]
    done
  done
}

cpu_group() {
  local top=/sys/fs/cgroup
  if [[ -d $top/cpu ]]; then top+=/cpu; fi
  echo "$top/rack-$(readlink /proc/1/ns/pid | tr -dc 0-9)"
}

# Copies a distribution and creates its archives of classes. Keeps those of an earlier copy with the same jars.
# usage: copy_with_archives DISTRIBUTION COPY
copy_with_archives() {
  mkdir -p "${2%/*}"
  exec 9>"$2.lock"
  flock 9
  if ! diff -rq "$1/lib" "$2/lib" >/dev/null 2>&1; then rm -rf -- "$2"; fi
  cp -au "$1/." "$2"
  compgen -G "$2/cds/cli-*" >/dev/null || "$2/bin/muster" archive
}

cgroup_of() { echo "$rack/cgroup/rack-$(readlink /proc/1/ns/pid | tr -dc 0-9)-$1"; }

# Starts a host. With "systemd" that is its first process, with "container" that of the image or another command, else a shell,
# which starts the keeper like a script for boot. usage: power_on HOST systemd|shell|container [COMMAND...]
# With "systemd bare", systemd knows none of the units of this machine.
power_on() {
  local host=$1 init=$2 cgroup
  mkdir -p "$rack/$host/"{disk,work,root}
  cgroup=$(cgroup_of "$host")
  if [[ $init == systemd ]]; then mkdir -p "$cgroup"; fi
  (
    if [[ $init == systemd ]]; then echo "$BASHPID" >"$cgroup/cgroup.procs"; fi
    exec setsid unshare --mount --uts --ipc --net --pid --cgroup --fork \
      "$0" boot "$rack" "$host" "$init" "${@:3}" >>"$rack/$host/console" 2>&1 </dev/null
  ) &
  until pgrep --parent $! >"$rack/$host/pid"; do sleep 0.05; done
}

# Kills all processes of a host at once, or sends another signal to the first one and waits for its end. The network
# interface is gone with the host.
cut_power() {
  local pid
  pid=$(<"$rack/$1/pid")
  rm "$rack/$1/pid"
  kill "-${2:-9}" "$pid" 2>/dev/null || true # A container may have ended.
  while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
  remove_traces "$1"
}

# Removes what the system keeps of a host without processes.
remove_traces() {
  local cgroup
  ip link delete "$1" 2>/dev/null || true
  for cgroup in "$(cgroup_of "$1")" "$(memory_of "$1")"; do
    if [[ -d $cgroup ]]; then find "$cgroup" -depth -type d -exec rmdir {} +; fi
  done
}

# Connects a host to the network of the rack under this address, in place of the address that it had. With 10.77.0.1, it
# also has the address fd77::1.
plug_in() {
  local host=$1 address=$2 inside
  inside=(nsenter --target "$(<"$rack/$host/pid")" --net)
  ip address replace "${address%.*}.$bridge_address/24" dev rack
  ip address replace "fd77::$bridge_address/64" dev rack nodad
  if ! ip link show "$host" >/dev/null 2>&1; then
    ip link add "$host" type veth peer name eth0 netns "$(<"$rack/$host/pid")"
    ip link set "$host" master rack up
  fi
  "${inside[@]}" ip address flush dev eth0
  "${inside[@]}" ip address add "$address/24" dev eth0
  "${inside[@]}" ip address add "fd77::${address##*.}/64" dev eth0 nodad
  "${inside[@]}" ip link set eth0 up
}

# ---- containers ------------------------------------------------------------------------------------------------------

# A container has the files of the image in the folder "image" of the rack, and those of the folder "settings" in /etc/muster.

# Unpacks the image of all containers, and writes to the file "start" how their programs run. The names of containers are those
# of their nodes. usage: load ARCHIVE VARIABLE=VALUE...
load() {
  local archive=$1 blobs layer config user
  mapfile -t blobs < <(tar -xO -f "$archive" ./manifest.json | grep -o 'blobs/sha256/[0-9a-f]*')
  mkdir "$rack/image" "$rack/settings"
  for layer in "${blobs[@]:1}"; do tar -xO -f "$archive" "./$layer" | tar -xz --numeric-owner -C "$rack/image"; done
  mkdir "$rack/image/"{proc,dev,sys,etc/muster}
  touch "$rack/image/etc/hosts"
  config=$(tar -xO -f "$archive" "./${blobs[0]}" | tr -d '\n')
  user=$(grep -o '"User":"[0-9:]*' <<<"$config")
  cat >"$rack/start" <<TEXT
if ((\$# == 0)); then set -- $(words_of Entrypoint) $(words_of Cmd); fi
exec env -i $(words_of Env) $(printf '%q ' "${@:2}") MUSTER_NODE="\$host" \\
  $(command -v chroot) --userspec=${user#*:\"} "\$root" "\$@"
TEXT
}

# Prints a list of the image's configuration as words for the shell.
words_of() { sed "s/.*\"$1\":\[\([^]]*\)].*/\1/; s/\",\"/\" \"/g" <<<"$config"; }

# Makes all hosts and containers know each other by these names. usage: publish "ADDRESS NAME"...
publish() {
  if ! [[ -e $rack/names ]]; then
    touch "$rack/names"
    mount --bind "$rack/names" /etc/hosts
  fi
  printf '%s\n' '127.0.0.1 localhost' "$@" >"$rack/names"
}

# The control group that limits the memory of a container, in version 1 or 2 of these.
memory_of() {
  local top=/sys/fs/cgroup
  if [[ -d $top/memory ]]; then top+=/memory; fi
  echo "$top/rack-$(readlink /proc/1/ns/pid | tr -dc 0-9)-$1"
}

# Replaces the settings of all containers by the files of a folder, which only root and the group of the image can read.
configure() {
  rm -rf -- "$rack/settings/"*
  cp -R "$1/." "$rack/settings"
  chown -R --reference "$rack/image/var/lib/muster" "$rack/settings"
  chmod -R u=rwX,g=rX,o= "$rack/settings"
}

# Runs all containers as OpenShift does: as this user with the group 0, and with the group of their volumes as a further one.
run_as() { sed -i -E "s/--userspec=[0-9]+:([0-9]+)/--userspec=$1:0 --groups=\1/" "$rack/start"; }

# Runs a command in a container, as "docker exec" does. usage: execute CONTAINER COMMAND...
execute() { exec nsenter --target "$(<"$rack/$1/pid")" --mount --uts --net --pid "$0" become "$rack" "$@"; }

# Becomes a program of a container, that of the image unless there is another COMMAND. usage: become CONTAINER [COMMAND...]
become() {
  local host=$1 root=$rack/$1/root
  shift
  # shellcheck source=/dev/null
  source "$rack/start"
}

# The first program of a container. Only the data folder can be written.
contain() {
  local host=$1 root=$rack/$1/root memory file inside
  memory=$(memory_of "$host")
  mkdir -p "$memory"
  for file in memory.limit_in_bytes memory.max; do
    if [[ -e $memory/$file ]]; then echo 256M >"$memory/$file"; fi
  done
  echo "$BASHPID" >"$memory/cgroup.procs"
  mount --make-rprivate /
  chown --reference "$rack/image/var/lib/muster" "$rack/$host/disk"
  chmod --reference "$rack/image/var/lib/muster" "$rack/$host/disk"
  mount --bind "$rack/image" "$root"
  mount --bind "$rack/$host/disk" "$root/var/lib/muster"
  mount --bind "$rack/names" "$root/etc/hosts"
  mount --bind "$rack/settings" "$root/etc/muster"
  mount -t proc proc "$root/proc"
  mount -t tmpfs dev "$root/dev"
  for file in null zero full random urandom; do
    touch "$root/dev/$file"
    mount --bind "/dev/$file" "$root/dev/$file"
  done
  ln -s /proc/self/fd "$root/dev/fd"
  mount -t tmpfs sys "$root/sys"
  inside=$root${memory%/*}
  mkdir -p "$inside"
  mount --bind -o ro "$memory" "$inside"
  mount -o remount,ro,bind "$root"
  hostname "$host"
  ip link set lo up
  become "$host" "${@:2}"
}

# ---- hosts -----------------------------------------------------------------------------------------------------------

# The first program of a host.
boot() {
  local host=$1 init=$2 root=$rack/$1/root program file
  if [[ $init == container ]]; then contain "$host" "${@:3}"; fi
  mount --make-rprivate /
  mount -t overlay "$host" -o "lowerdir=/,upperdir=$rack/$host/disk,workdir=$rack/$host/work" "$root"
  program=$(command -v sshd)
  install "$program" "$root/usr/sbin/sshd"
  # A package that was unpacked into a folder has its libraries there.
  for file in "${program%/*/*}"/lib/*/libwrap.so.*; do
    if [[ -e $file ]]; then cp --dereference "$file" "$root/usr/lib/"; fi
  done
  cd "$root"
  mount -t proc proc proc
  mount -t tmpfs run run
  mount -t tmpfs tmp tmp
  mount -t tmpfs dev dev
  mount -t tmpfs sys sys
  mkdir -p sys/fs/cgroup run/sshd dev/shm
  if [[ $init == systemd ]]; then mount -t cgroup2 cgroup sys/fs/cgroup; fi
  for file in null zero full random urandom tty; do
    touch "dev/$file"
    mount --bind "/dev/$file" "dev/$file"
  done
  ln -s /proc/self/fd dev/fd
  # Each start of a host has an identity of its own.
  cat /proc/sys/kernel/random/uuid >run/boot-id
  mount --bind run/boot-id proc/sys/kernel/random/boot_id
  hostname "$host"
  ip link set lo up
  if ! [[ -e etc/ssh/rack ]]; then furnish "$host"; fi
  mkdir -p mnt/machine
  pivot_root . mnt/machine
  cd /
  umount -l mnt/machine
  if [[ $init == systemd && ${3:-} == bare ]]; then become_bare_systemd; fi
  if [[ $init == systemd ]]; then exec env -i container=rack /lib/systemd/systemd; fi
  export PATH=/usr/sbin:/usr/bin:/sbin:/bin
  /usr/sbin/sshd -f /etc/ssh/rack
  if [[ -e /etc/muster/start-keeper ]]; then /etc/muster/start-keeper; fi
  while :; do sleep 1000; done
}

# Runs systemd with only the targets of a boot and a shutdown. It cannot change settings of the kernel.
become_bare_systemd() {
  local units=/run/bare target
  mount --rbind /proc/sys /proc/sys
  mount -o remount,ro,bind /proc/sys
  mkdir -p "$units/none"
  for target in sysinit basic network-online multi-user; do echo '[Unit]' >"$units/$target.target"; done
  printf '%s\n' '[Unit]' DefaultDependencies=no >"$units/shutdown.target"
  printf '%s\n' '[Unit]' DefaultDependencies=no {Requires,After}=shutdown.target SuccessAction=exit-force >"$units/end.service"
  for target in poweroff reboot; do
    printf '%s\n' '[Unit]' DefaultDependencies=no {Requires,After}=end.service >"$units/$target.target"
  done
  exec env -i container=rack "SYSTEMD_UNIT_PATH=/etc/systemd/system:$units" SYSTEMD_{,ENVIRONMENT_}GENERATOR_PATH="$units/none" \
    /lib/systemd/systemd --unit=multi-user.target
}

# Makes a host look newly installed: it has a name, which resolves to the host itself only, an ssh server with a strict
# umask, and a disk for the data of Muster. Removes the start files of root's shell, which bash would run for each ssh
# command.
furnish() {
  rm -f etc/systemd/system/*.wants/* etc/machine-id root/.bashrc root/.profile root/.bash_profile
  # If this machine is a container, that file forbids packages to start and stop services.
  rm -f usr/sbin/policy-rc.d
  touch etc/machine-id
  echo "$1" >etc/hostname
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$1" >etc/hosts
  chroot . useradd --system sshd 2>/dev/null || true
  chroot . usermod --password '*' root
  ssh-keygen -q -t ed25519 -N '' -f etc/ssh/rack-key
  cp "$rack/key.pub" etc/ssh/rack-users
  printf '%s\n' 'HostKey /etc/ssh/rack-key' 'AuthorizedKeysFile /etc/ssh/rack-users' 'StrictModes no' \
    'PermitRootLogin prohibit-password' 'UseDNS no' 'Subsystem sftp internal-sftp' >etc/ssh/rack
  printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/sshd -D -f /etc/ssh/rack' 'RuntimeDirectory=sshd' 'UMask=0027' \
    '[Install]' \
    'WantedBy=multi-user.target' >etc/systemd/system/rack-sshd.service
  mkdir -p etc/systemd/system/multi-user.target.wants
  ln -sf ../rack-sshd.service etc/systemd/system/multi-user.target.wants/
  # No node lives long enough to gain from the optimizing compiler, which would take most of the processors.
  for program in usr/lib/jvm/*/bin/java; do
    if ! [[ -e $program && ! -e $program.real ]]; then continue; fi
    mv "$program" "$program.real"
    printf '#!/bin/sh\nexec /%s.real -XX:TieredStopAtLevel=1 "$@"\n' "$program" >"$program"
    chmod 0755 "$program"
  done
  rm -rf etc/muster opt/muster* var/lib/muster*
  mkdir -p var/lib/muster/lost+found
}

command=$1
shift 2
"$command" "$@"
