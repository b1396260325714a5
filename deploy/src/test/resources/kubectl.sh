#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the program $KUBECTL, and notes its arguments in $HOME/kubectl.log. Two files in $HOME make "exec" lose the end of a
# stream and succeed, as it can over a bad connection.
set -euo pipefail
echo "$*" >>"$HOME/kubectl.log"
if [[ $1 == exec && -e $HOME/lose-output && $* == *' muster recover '* ]]; then
  "$KUBECTL" "$@" | head -c -20
elif [[ $1 == exec && -e $HOME/lose-input && $* == *'--stdin muster-0 '* ]]; then
  head -c -20 | "$KUBECTL" "$@"
else
  exec "$KUBECTL" "$@"
fi
