# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Compares the files of a release. hosts.sh sources this file, and sends it to the hosts with on-host*.sh.

# Prints a checksum of the names, kinds and contents of all files in a directory, and of which are executable.
checksum_of() (
  cd -- "$1" || exit
  export LC_ALL=C
  {
    find . -type f -perm /111 -printf 'x %p\0' -o -printf '%y %p %l\0' | sort -z &&
      find . -type f -print0 | sort -z | xargs -0 -r sha256sum
  } | sha256sum | cut -d ' ' -f 1
)
