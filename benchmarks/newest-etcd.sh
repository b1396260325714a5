#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Unpacks etcd and etcdctl of Debian unstable into benchmarks/target, and prints their folder. Uses the Debian mirror of this
# machine, and changes nothing in its package lists.
#   PATH=$(benchmarks/newest-etcd.sh):$PATH benchmarks/compare.sh
set -euo pipefail
cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")"

folder=$PWD/target/etcd
if [[ ! -d $folder ]]; then
  # shellcheck disable=SC2016 # The format has a variable of apt.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  if [[ -z $mirror ]]; then
    echo "newest-etcd: apt knows no mirror of Debian (expected: a Debian system after apt-get update)" >&2
    exit 1
  fi
  mkdir -p target
  work=$(mktemp -d "$folder.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  mkdir -p lists/partial
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror unstable main" >sources.list
  options=(-qq -o "Dir::Etc::sourcelist=$work/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$work/lists"
    -o "Dir::Cache=$work" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
  apt-get "${options[@]}" update >&2
  apt-get "${options[@]}" download etcd-server etcd-client >&2
  for package in ./*.deb; do
    dpkg -x "$package" unpacked
  done
  mv unpacked/usr/bin "$folder"
fi
"$folder/etcd" --version | sed -n 1p >&2
echo "$folder"
