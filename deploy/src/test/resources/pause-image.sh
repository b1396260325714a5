#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Writes the image example.org/pause:1, whose process holds the namespaces of a pod. usage: pause-image.sh ARCHIVE
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
program=$(realpath "$(command -v catatonit)")
tar --create --file "$work/layer.tar" --directory "${program%/*}" "${program##*/}"
read -r digest _ < <(sha256sum "$work/layer.tar")
printf '{"os": "linux", "architecture": "%s", "config": {"Entrypoint": ["/%s", "-P"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}' "$(dpkg --print-architecture)" "${program##*/}" "$digest" >"$work/config.json"
echo '[{"RepoTags": ["example.org/pause:1"], "Config": "config.json", "Layers": ["layer.tar"]}]' >"$work/manifest.json"
tar --create --file "$1" --directory "$work" layer.tar config.json manifest.json
