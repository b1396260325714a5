#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Kubernetes with real kubelets for tests. It lives in namespaces and cgroups of its own, has no link to the network of the machine, and
# cannot change the settings of its kernel. Needs root and cgroup v1, and keeps its files in the current directory.
#
# Prints "ready", and again after each line "on N" or "off N" of its standard input, which switches the power of host N.
# When that input ends, all processes end, and the cgroups are removed.
set -euo pipefail
self=$(realpath "$0")
network=10.78.0 # The control plane has the address 100, and host N has N. The pods of host N are in 10.78.N.0/24.
services=10.79.0.0/24
control=$network.100
hierarchies=(blkio cpu cpuacct cpuset devices freezer memory pids systemd)
namespaces=(--cgroup --ipc --mount --net --pid --uts --fork --kill-child --mount-proc)
export KUBECONFIG=$PWD/kubeconfig HOME=$PWD

# Prints the path of a child of the cgroup of this process. usage: child_cgroup HIERARCHY NAME
child_cgroup() { echo "/sys/fs/cgroup/$1$(sed -En "s/^[0-9]+:(name=)?$1://p" /proc/$$/cgroup)/$2"; }

# Replaces this process by one of the functions below, as the first process of new namespaces and cgroups. usage: isolated CGROUP FUNCTION...
isolated() {
  local hierarchy cgroup file
  for hierarchy in "${hierarchies[@]}"; do
    cgroup=$(child_cgroup "$hierarchy" "$1")
    mkdir "$cgroup"
    # A new cpuset is empty.
    for file in cpuset.cpus cpuset.mems; do
      if [[ -e $cgroup/$file ]]; then cat "$cgroup/../$file" >"$cgroup/$file"; fi
    done
    echo "$BASHPID" >"$cgroup/cgroup.procs"
  done
  exec unshare "${namespaces[@]}" "$self" "${@:2}"
}

# The kernel refuses that until the last process has ended.
remove_cgroups() {
  local hierarchy cgroup end=$((SECONDS + 60))
  for hierarchy in "${hierarchies[@]}"; do
    cgroup=$(child_cgroup "$hierarchy" "$1")
    until [[ ! -d $cgroup ]] || find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null; do
      ((SECONDS < end)) || { echo "kubelets: cannot remove $cgroup" >&2 && return 1; }
      sleep 0.2
    done
  done
}

# Leaves this namespace only its own cgroups, and of the kernel's settings only those of its network.
confine() {
  local hierarchy
  (($$ == 1)) || { echo 'kubelets: not in a namespace' >&2 && exit 3; }
  umount --lazy /sys
  mount -t sysfs -o ro none /sys
  mount -t tmpfs -o mode=0755 none /sys/fs/cgroup
  for hierarchy in "${hierarchies[@]}"; do
    mount --mkdir -t cgroup -o "${hierarchy/systemd/none,name=systemd}" none "/sys/fs/cgroup/$hierarchy"
  done
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  mount --bind /dev/null /dev/kmsg
  private /var/lib /var/log
  ip link set lo up
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

private() { for directory in "$@"; do mount --mkdir -t tmpfs -o mode=0755 none "$directory"; done; }

# Shows this text in place of a file of the machine. usage: cover FILE TEXT
cover() {
  local copy
  copy=$(mktemp /var/lib/cover.XXXX)
  echo "$2" >"$copy"
  chmod 0644 "$copy"
  mount --bind "$copy" "$1"
}

run_cluster() {
  confine
  private /run "$PWD/etcd"
  cover /etc/resolv.conf "nameserver $control"
  ip link add switch address 02:00:00:00:01:00 type bridge
  ip address add "$control/24" dev switch
  ip link set switch up
  # The certificate with which the API server calls the kubelets.
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api-server -out api.crt -keyout api.key 2>/dev/null
  coproc api {
    ADDRESS=$control API_OPTIONS="--kubelet-client-certificate api.crt --kubelet-client-key api.key \
      --kubelet-preferred-address-types InternalIP --endpoint-reconciler-type lease --service-cluster-ip-range $services" \
      "${self%/*}/control-plane.sh" 6443 "$(openssl rand -hex 16)" --controllers '*' --root-ca-file certs/apiserver.crt \
      --flex-volume-plugin-dir "$PWD/plugins"
  }
  read -r _ <&"${api[0]}"
  kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false </dev/null >scheduler.log 2>&1 &
  printf '%s\n' '. {' "bind $control" 'kubernetes cluster.local {' "kubeconfig $KUBECONFIG test" 'ttl 30' '}' loadbalance '}' >Corefile
  coredns </dev/null >coredns.log 2>&1 &
  echo ready
  while read -r order host; do
    "power_$order" "$host"
    echo ready
  done
}

power_on() {
  isolated "host$1" run_host "$1" </dev/null >>"host$1.log" 2>&1 &
  until [[ $(</proc/$!/comm) == unshare ]] && pgrep --parent $! >"/run/host$1.pid"; do
    kill -0 $!
    sleep 0.05
  done
  ip link add "cable$1" master switch up type veth peer eth0 address "02:00:00:00:00:0$1" netns "$(<"/run/host$1.pid")"
  ip route replace "10.78.$1.0/24" via "$network.$1"
}

# Without the cable, no other host sees that the connections close.
power_off() {
  ip link delete "cable$1"
  kill -9 "$(<"/run/host$1.pid")"
  remove_cgroups "host$1"
  rm -f "/run/host$1.sock"
}

run_host() {
  local disk=$PWD/host$1 setting peer score
  confine
  private /run/containerd /run/netns
  mount --make-rshared /
  hostname "host$1"
  # A kubelet refuses to start unless it can read or set these values.
  for setting in kernel/{panic=10,panic_on_oops=1,keys/root_maxbytes=25000000,keys/root_maxkeys=1000000} \
    vm/{overcommit_memory=1,panic_on_oom=0}; do
    cover "/proc/sys/${setting%=*}" "${setting#*=}"
  done
  until ip link set eth0 up 2>/dev/null; do sleep 0.05; done
  ip address add "$network.$1/24" dev eth0
  ip route add $services via "$control"
  for peer in {1..9}; do ((peer == $1)) || ip route add "10.78.$peer.0/24" via "$network.$peer"; done

  mkdir -p "$disk"/{cni,logs}
  cat >"$disk/cni/pods.conflist" <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "dataDir": "$disk/addresses", "subnet": "10.78.$1.0/24", "routes": [{"dst": "10.78.0.0/15"}]}}]}
END
  # Neither kubelet nor pods may become safer from the OOM killer than the test itself.
  score=$(</proc/self/oom_score_adj)
  cat >"$disk/containerd.toml" <<END
version = 2
root = "$disk/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
grpc = {address = "/run/host$1.sock"}
[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = true
sandbox_image = "example.org/pause:1"
cni = {bin_dir = "$CNI_PATH", conf_dir = "$disk/cni"}
END
  cat >"$disk/kubelet.yaml" <<END
kind: KubeletConfiguration
apiVersion: kubelet.config.k8s.io/v1beta1
authentication: {x509: {clientCAFile: $PWD/api.crt}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$control]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/host$1.sock
# The disk is that of the machine, and can be nearly full.
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: $score
podLogsDir: $disk/logs
protectKernelDefaults: true
volumePluginDir: $disk/plugins
END
  containerd --config "$disk/containerd.toml" &
  until [[ -S /run/host$1.sock ]]; do sleep 0.05; done
  kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode nftables --oom-score-adj "$score" --conntrack-max-per-core 0 &
  kubelet --kubeconfig "$KUBECONFIG" --config "$disk/kubelet.yaml" --node-ip "$network.$1" --root-dir "$disk/kubelet" \
    --cert-dir "$disk/certificates" &
  wait
}

if (($# > 0)); then
  "$@"
else
  trap 'remove_cgroups "muster-test-$$"' EXIT
  (isolated "muster-test-$$" run_cluster)
fi
