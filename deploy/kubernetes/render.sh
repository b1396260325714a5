#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Renders the manifests from the chart. Run it after each change of the chart. usage: render.sh [FOLDER]
set -euo pipefail
here=$(dirname -- "${BASH_SOURCE[0]}")
folder=${1:-$here}

# usage: render FILE DESCRIPTION TEMPLATE...
render() {
  local file=$1 description=$2 text
  shift 2
  # The heap has to follow a limit that users patch into the manifests, so they cannot have the fixed heap of the limit "auto".
  text=$(helm template muster "$here/chart" --namespace default --set backup.enabled=true,resources.limits.memory=512Mi \
    "${@/#/--show-only=templates/}")
  {
    echo "# $description"
    echo '# Rendered from the chart. docs/operating/kubernetes.md describes how to use this file.'
    # Helm does not manage these objects.
    grep -Ev '^# Source: |^$|^ +(app.kubernetes.io/managed-by|helm.sh/chart):' <<<"$text"
  } >"$folder/$file"
}

render muster.yaml 'A cluster of three nodes with TLS.' configmap.yaml services.yaml budget.yaml statefulset.yaml
render certificates.yaml 'Certificates from cert-manager. Replace "default" in their names by your namespace.' \
  certificates.yaml
render backup.yaml 'A backup each day, on a volume of its own.' backup.yaml
