#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints the folder with the distribution of an earlier release, for tests that run both versions. Builds it from the local
# git history on the first call.
#   cluster-tests/previous-release.sh        the last release in releases.txt
#   cluster-tests/previous-release.sh 0.1.0  this release
# Exit codes: 69 when the history does not have that commit, 1 when the build fails.
set -eu

no_history=69
cd "$(dirname "$0")/.."
commit=$(awk -v version="${1:-}" '!/^#/ && (version == "" || $1 == version) { found = $2 } END { print found }' \
    cluster-tests/releases.txt)
if [ -z "$commit" ]; then
    echo "previous-release: release ${1:-} (expected: a version in $PWD/cluster-tests/releases.txt)" >&2
    exit 1
fi
builds=$PWD/cluster-tests/target/previous-release
distribution=$builds/$commit

mkdir -p "$builds"
exec 9>"$builds/$commit.lock"
flock 9
if [ ! -d "$distribution" ]; then
    # Checks for .git in this folder, because an unpacked tarball may be inside the repository of another project.
    if [ ! -e .git ] || ! reason=$(git cat-file -e "$commit^{commit}" 2>&1); then
        echo "previous-release: the git history of $PWD does not have the release, commit $commit" \
            "(${reason:-there is no repository}); expected: a full clone, not a tarball or a shallow clone" >&2
        exit "$no_history"
    fi
    work=$(mktemp -d "$builds/build.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    git archive --output="$work/sources.tar" "$commit"
    tar -xf "$work/sources.tar" -C "$work"
    # Releases up to 0.3.0 run their checks unless they get -Dquick.
    if ! (cd "$work" && ./mvnw -Dquick -Dmaven.test.skip -T 2 --projects deploy --also-make package 9>&-) \
        >"$builds/$commit.log" 2>&1; then
        echo "previous-release: the build of commit $commit failed, see $builds/$commit.log" >&2
        exit 1
    fi
    mv "$(dirname "$work"/deploy/target/muster-*/lib)" "$distribution"
fi
echo "$distribution"
