#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds a container image of the distribution, without root and without a container engine. The C library and the shell are
# packages of Debian, and the runtime is a part of the JDK. Jib would need a base image, and an archive for each format.
# The image has no AOT cache: it differs with each build, and saved no measurable processor time of a start.
#
# The result is an archive for "docker load" and "podman load", and also an image layout of the Open Container Initiative.
# usage: build.sh DISTRIBUTION VERSION JAVA_HOME TIME ARCHIVE
set -euo pipefail
# The files belong to root, and the user of the image has to read them.
umask 022
distribution=$1 version=$2 java=$3 time=$4 archive=$5

packages=(base-files bash-static busybox-static libc-bin libc6 libgcc-s1 libstdc++6 zlib1g)
# What the programs use, as jdeps reports it, the algorithms for TLS, and the commands that show the state of a JVM.
modules=java.base,java.management,java.naming,java.net.http,java.sql,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jfr
modules+=,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs
user=10001

# A failed build must not leave the image of an earlier one.
rm -f -- "$archive"
for program in apt-get dpkg-deb "$java/bin/jlink"; do
  command -v "$program" >/dev/null || {
    echo "image: there is no program $program (expected: Debian or Ubuntu, and a JDK); build with -Dimage.skip," \
      "and then use the Dockerfile of the distribution" >&2
    exit 1
  }
done
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
layout=$work/layout system=$work/system programs=$work/programs data=$work/data
mkdir -p "$layout/blobs/sha256" "$work/debs" "$system"/{usr/bin,etc,lib,lib64,opt,tmp,var/lib/dpkg/status.d} \
  "$programs"/{opt/muster,usr/bin} "$data/var/lib/muster"

# ---- system ----------------------------------------------------------------------------------------------------------

# Unpacks the packages, without what only other programs need. Scanners for vulnerabilities read the files in status.d.
unpack() {
  local package file library
  (cd "$work/debs" && apt-get download -qq "${packages[@]}")
  # This package has the license of libgcc and libstdc++. Its name contains their version.
  package=$(dpkg-deb --field "$work"/debs/libgcc-s1_*.deb Depends | grep -o 'gcc-[0-9]*-base')
  (cd "$work/debs" && apt-get download -qq "$package")
  # Older packages have their files in /bin and /lib, newer ones in /usr.
  mkdir -p "$work"/unpacked/usr/{bin,lib}
  ln -s usr/bin usr/lib "$work/unpacked"
  for file in "$work"/debs/*.deb; do
    package=$(dpkg-deb --field "$file" Package)
    dpkg-deb --field "$file" >"$system/var/lib/dpkg/status.d/$package"
    dpkg-deb --fsys-tarfile "$file" | tar --extract --preserve-permissions --keep-directory-symlink -C "$work/unpacked"
  done
  ln -s usr/bin "$system/bin"
  cp -L "$work/unpacked/usr/bin/bash-static" "$system/usr/bin/bash"
  cp "$work/unpacked/usr/bin/busybox" "$system/usr/bin/busybox"
  for program in $("$system/usr/bin/busybox" --list); do
    [[ -e $system/usr/bin/$program ]] || ln -s busybox "$system/usr/bin/$program"
  done
  find "$work/unpacked/usr/lib" -name '*.so.*' -not -path '*/gconv/*' -not -path '*/gdb/*' | while read -r library; do
    cp -L "$library" "$system/lib/${library##*/}"
  done
  for library in "$system"/lib/ld-linux*; do ln -s "../lib/${library##*/}" "$system/lib64/"; done
  # Without this locale, the JVM decodes arguments and file names as ASCII.
  mkdir -p "$system/usr/lib/locale"
  cp -RL "$work/unpacked/usr/lib/locale/C.utf8" "$system/usr/lib/locale"
  cp "$work/unpacked/usr/lib/os-release" "$system/etc/os-release"
}

# The file "copyright" of each package, and the texts that these files refer to.
add_licenses() {
  local package
  for package in "${packages[@]}"; do
    install -D -m 0644 "$work/unpacked/usr/share/doc/$package/copyright" "$system/usr/share/doc/$package/copyright"
  done
  cp -R "$work/unpacked/usr/share/common-licenses" "$system/usr/share"
}

describe_system() {
  echo "muster:x:$user:$user::/var/lib/muster:/bin/sh" >"$system/etc/passwd"
  echo "muster:x:$user:" >"$system/etc/group"
  echo 'hosts: files dns' >"$system/etc/nsswitch.conf"
  chmod 1777 "$system/tmp"
}

# ---- image -----------------------------------------------------------------------------------------------------------

digest() { sha256sum "$1" | cut -d ' ' -f 1; }

# Moves a file to the place of its digest, and sets REPLY to "DIGEST SIZE".
add_blob() {
  local name
  name=$(digest "$1")
  REPLY="$name $(stat -c %s "$1")"
  mv -- "$1" "$layout/blobs/sha256/$name"
}

# Makes a layer of a part of a folder. Adds it to layers, and the digest of its uncompressed form to contents.
# usage: add_layer GROUP FOLDER PART
layers=() contents=()
add_layer() {
  tar --create --format=gnu --sort=name --mtime="$time" --owner=0 --group="$1" --numeric-owner \
    --file="$work/layer.tar" -C "$2" "$3"
  contents+=("\"sha256:$(digest "$work/layer.tar")\"")
  gzip --no-name --force "$work/layer.tar"
  add_blob "$work/layer.tar.gz"
  layers+=("$REPLY")
}

# Prints a JSON list of its arguments, which are JSON.
list() {
  local IFS=,
  echo "[$*]"
}

# Prints the JSON that refers to a blob. usage: descriptor TYPE "DIGEST SIZE" [MORE_JSON]
descriptor() {
  echo "{\"mediaType\":\"application/vnd.oci.image.$1\",\"digest\":\"sha256:${2% *}\",\"size\":${2#* }${3:-}}"
}

write_config() {
  cat >"$work/config.json" <<END
{"created":"$time","architecture":"$(dpkg --print-architecture)","os":"linux","config":{"User":"$user:$user",
"Env":["PATH=/usr/bin:/bin:/opt/java/bin","JAVA_HOME=/opt/java","LANG=C.UTF-8","MUSTER_HEAP=50%","MUSTER_DATA=/var/lib/muster"],
"Entrypoint":["/opt/muster/bin/muster"],"Cmd":["server"],"WorkingDir":"/","Volumes":{"/var/lib/muster":{}},
"ExposedPorts":{"7440/tcp":{},"7441/tcp":{},"7442/tcp":{}},"StopSignal":"SIGTERM",
"Labels":{"org.opencontainers.image.title":"Muster","org.opencontainers.image.version":"$version",
"org.opencontainers.image.licenses":"Apache-2.0","org.opencontainers.image.url":"https://muster.dev"}},
"rootfs":{"type":"layers","diff_ids":$(list "${contents[@]}")}}
END
}

write_image() {
  local config each descriptors=() files=()
  write_config
  add_blob "$work/config.json"
  config=$REPLY
  for each in "${layers[@]}"; do
    descriptors+=("$(descriptor layer.v1.tar+gzip "$each")")
    files+=("\"blobs/sha256/${each% *}\"")
  done
  cat >"$work/manifest.json" <<END
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json",
"config":$(descriptor config.v1+json "$config"),"layers":$(list "${descriptors[@]}")}
END
  add_blob "$work/manifest.json"
  echo '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
  cat >"$layout/index.json" <<END
{"schemaVersion":2,"manifests":[$(descriptor manifest.v1+json "$REPLY" ",\"annotations\":{
\"org.opencontainers.image.ref.name\":\"$version\",\"io.containerd.image.name\":\"docker.io/library/muster:$version\"}")]}
END
  # For "docker load".
  cat >"$layout/manifest.json" <<END
[{"Config":"blobs/sha256/${config% *}","RepoTags":["muster:$version"],"Layers":$(list "${files[@]}")}]
END
}

unpack
add_licenses
describe_system
"$java/bin/jlink" --add-modules "$modules" --strip-debug --no-header-files --no-man-pages --output "$system/opt/java"
cp -R "$distribution"/{bin,lib,conf,LICENSE,NOTICE,sbom.json} "$programs/opt/muster"
ln -s /opt/muster/bin/muster "$programs/usr/bin/muster"
chmod -R u=rwX,go=rX "$system/opt" "$programs"
chmod 2770 "$data/var/lib/muster"
add_layer 0 "$system" .
add_layer 0 "$programs" .
# Like a volume of Kubernetes: each user with the group of the image can write it.
add_layer "$user" "$data" var/lib/muster
write_image
tar --create --format=gnu --sort=name --mtime="$time" --owner=0 --group=0 --numeric-owner --file="$archive.new" -C "$layout" .
mv -- "$archive.new" "$archive"
