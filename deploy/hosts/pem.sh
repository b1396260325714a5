# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Compares certificates. hosts.sh sources this file, and sends it to the hosts with on-host*.sh.

# Prints the certificates in a PEM file, each as one line, so that they can be compared.
certificates_in() {
  local line text=''
  while IFS= read -r line || [[ -n $line ]]; do
    case $line in
      *'-----BEGIN CERTIFICATE-----'*) text='' ;;
      *'-----END CERTIFICATE-----'*) echo "$text" ;;
      *) text+=${line//[$'\r\t ']/} ;;
    esac
  done <"$1"
}
