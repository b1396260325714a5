# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Sizes the heap. bin/muster sources this file for "muster server" and "muster recover". The functions named use_* add to the
# array "options".
# shellcheck disable=SC2154 # bin/muster sets java, java_feature, newest_tested and given_options.

# Sets heap to its argument, the value of MUSTER_HEAP, or to the default. Replaces a percentage by that share of the
# memory limit.
find_heap() {
  heap=$1
  if [[ -n $heap && ! $heap =~ ^[1-9][0-9]?%$ ]]; then return; fi # The JVM rejects an invalid size.
  find_memory_limit
  if [[ -z $heap ]]; then
    find_default_heap
  elif [[ -n $memory_limit ]]; then
    heap=$((memory_limit * ${heap%\%} / 100 / 1048576))m
  else
    find_default_heap
    echo "muster: MUSTER_HEAP=$1 needs a memory limit, and none was found, so the heap is the default of" \
      "$heap; limit the container or systemd unit, or set a size such as MUSTER_HEAP=1g" >&2
  fi
}

# Sets memory_limit to the smallest limit in bytes of the cgroup of this process and its visible ancestors, or to ''.
find_memory_limit() {
  local controllers group v1='' v2='' root mount rest
  memory_limit=''
  if [[ ! -r /proc/self/cgroup || ! -r /proc/self/mountinfo ]]; then return; fi
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) v2=$group ;;
      *,memory,*) v1=$group ;;
    esac
  done </proc/self/cgroup
  while read -r _ _ _ root mount rest; do
    case $rest, in
      *' - cgroup2 '*) read_memory_limits "$v2" "$root" "$mount" memory.max ;;
      *' - cgroup '*,memory,*) read_memory_limits "$v1" "$root" "$mount" memory.limit_in_bytes ;;
    esac
  done </proc/self/mountinfo
}

# Lowers memory_limit to the limits from a cgroup up to the top of a mount. Arguments: the cgroup, the cgroup at the top
# of the mount, the mount point, and the name of the file with the limit.
read_memory_limits() {
  local group=${1%/} root mount limit
  # The kernel writes spaces and backslashes as octal escapes.
  printf -v root %b "${2//\\/\\0}"
  printf -v mount %b "${3//\\/\\0}"
  root=${root%/}
  if [[ $group/ == "$root"/* ]]; then
    group=${group#"$root"}
  elif [[ $mount == /sys/fs/cgroup || $mount == /sys/fs/cgroup/memory ]]; then
    group='' # The cgroup of the container, mounted from another cgroup namespace.
  else
    return 0
  fi
  while :; do
    # Without a limit, the file is missing, or contains "max" or a number with 19 digits.
    if read -r limit 2>/dev/null <"$mount$group/$4" && [[ $limit =~ ^[0-9]{1,15}$ ]]; then
      if [[ -z $memory_limit ]] || ((limit < memory_limit)); then memory_limit=$limit; fi
    fi
    if [[ $group != */* ]]; then return; fi
    group=${group%/*}
  done
}

# Sets heap to a quarter of the memory, from 256 MB to 4 GB. Three nodes then fit one machine, and references stay compressed, as in
# the archives. The JVM is asked in advance, because it has no option for a lowest maximum. The options of the user
# could start agents, so it gets only their size of the memory. Some JDKs miss cgroup limits, so memory_limit counts too.
find_default_heap() {
  local flags bytes=0 limit=$memory_limit
  local ask=(-XX:MaxRAMPercentage=25 -XX:ErgoHeapSizeLimit=4g -Xms8m -XX:+UseSerialGC -XX:-UsePerfData -Xint)
  if [[ $given_options =~ -XX:MaxRAM=[0-9]+[kKmMgG]? ]]; then ask+=("${BASH_REMATCH[0]}") limit=''; fi
  flags=$(
    unset JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS
    exec "$java" "${ask[@]}" -XX:+PrintCommandLineFlags -version 2>/dev/null
  ) || true
  if [[ $flags =~ -XX:MaxHeapSize=([0-9]+) ]]; then bytes=${BASH_REMATCH[1]}; fi
  if [[ -n $limit ]] && ((limit / 4 < bytes)); then bytes=$((limit / 4)); fi
  heap=$((bytes > 256 << 20 ? bytes >> 20 : 256))m
}

# Sets heap_mb to the size of the heap in MiB. The JVM rejects an invalid size later.
find_heap_mb() {
  heap_mb=${heap%[kKmMgG]}
  [[ $heap_mb =~ ^[1-9][0-9]*$ ]] || heap_mb=256
  case $heap in
    *[gG]) heap_mb=$((heap_mb * 1024)) ;;
    *[kK]) heap_mb=$((heap_mb / 1024)) ;;
    *[mM]) ;;
    *) heap_mb=$((heap_mb / 1048576)) ;;
  esac
}

# Sets the young generation to an eighth of the heap, at most 32 MB. A small one keeps pauses short when many objects survive. It
# can grow to four times the size when few survive, for example with many watchers.
use_young_generation() {
  local size=$((heap_mb < 256 ? heap_mb / 8 + 1 : 32))
  options+=("-XX:NewSize=${size}m" "-XX:MaxNewSize=$((4 * size))m")
}

# Lets a heap of 256 MB to 4 GB start small, and grow to three times its contents. The young generation of a nearly empty node would
# otherwise grow to 128 MB. With less free space, G1 would mark all the time. A larger heap would have too many of these small regions.
# Sizes of the user might conflict with these.
use_small_heap() {
  local sizes='-Xm|Heap(Size|Free|Region)|NewSize|RAM' files='@|VMOptionsFile|:Flags='
  if ((heap_mb < 256 || heap_mb > 4096)) || [[ $given_options =~ $sizes|$files ]]; then return; fi
  options+=(-Xms40m -XX:NewSize=12m -XX:MinHeapFreeRatio=65 -XX:G1HeapRegionSize=1m)
  if ((heap_mb == 256)); then return; fi
  # With a larger maximum, each table of G1 would take huge pages, too: up to 30 MB more for an idle node.
  if [[ $OSTYPE == linux* ]]; then options+=(-XX:-UseTransparentHugePages); fi
  # The further a heap is from its maximum, the sooner G1 doubles it to save collections. This makes the step one region.
  if ((java_feature <= newest_tested)); then options+=(-XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0); fi
}

# Uses transparent huge pages for the heap if the kernel allows it. They reduce the page faults during a start.
use_large_pages() {
  local setting
  if read -r setting 2>/dev/null </sys/kernel/mm/transparent_hugepage/enabled && [[ $setting != *'[never]'* ]]; then
    options+=(-XX:+UseTransparentHugePages)
  fi
}
