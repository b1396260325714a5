#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Adds up the summaries of chaos runs in files or on the standard input, and prints one line for each sum or maximum.
#   cluster-tests/figures.sh cluster-tests/target/chaos/*/summary.txt
set -eu

cat -- "$@" | grep -a '^chaos seed=' | awk '
    {
        runs[$3]++
        passed += $NF == "PASS"
        for (i = 4; i <= NF; i++) {
            if ($i ~ /^(faults|actions)=/) group = $i ~ /^faults/ ? "fault" : "action"
            if (split($i, pair, "=") == 2) {
                gsub(/[{},]/, "", pair[1])
                gsub(/[{},]/, "", pair[2])
                if ($i ~ /[{},]/) counts[group " " pair[1]] += pair[2]
                else if (pair[1] !~ /^max-/) sums[pair[1]] += pair[2]
                else if (pair[2] + 0 > sums[pair[1]]) sums[pair[1]] = pair[2] + 0
            }
        }
    }
    END {
        for (nodes in runs) printf "runs %s: %d\n", nodes, runs[nodes]
        printf "passed: %d\n", passed
        for (name in counts) kinds += name ~ /^fault /
        printf "kinds of faults: %d\n", kinds
        for (name in counts) printf "%s: %d\n", name, counts[name]
        for (name in sums) printf "%s: %d\n", name, sums[name]
    }' | sort
