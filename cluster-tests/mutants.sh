#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Checks that the tests detect planted bugs. Applies each patch in mutants/ to a copy of the sources of HEAD. A patch
# removes one safeguard and names a test. That test has to pass without the patch, and to fail with it. If the patch has
# a line "failure: TEXT", the report of the failure has to contain that text.
#   cluster-tests/mutants.sh                  tests all patches
#   cluster-tests/mutants.sh no-watchdog ...  tests only these patches
set -eu

cd "$(dirname "$0")/.."
mutants=$PWD/cluster-tests/mutants
work=$PWD/cluster-tests/target/mutants
commit=$(git rev-parse HEAD)
if [ "$#" -eq 0 ]; then
    for patch in "$mutants"/*.patch; do
        set -- "$@" "$(basename "$patch" .patch)"
    done
fi

# Runs the test, and builds only what its module needs. The output goes to the log with this name.
run() {
    log=$work/$1.log
    (cd "$work/tree" && ./mvnw --projects "$module" --also-make package -Dassembly.skipAssembly -Dcyclonedx.skip \
        "-Dtest=$test" -Dsurefire.failIfNoSpecifiedTests=false) >"$log" 2>&1
}

# Applies the patch. The changed files get a new time, so that Maven rebuilds their module and all dependent ones.
change() {
    patch --quiet --strip=1 --directory "$work/tree" --input "$mutants/$name.patch" "$@"
}

header() {
    sed -n "s/^$1: //p" "$mutants/$name.patch"
}

# The copy stays for the next call, with what was built in it. This file exists while it is that of HEAD, without a patch.
unpatched=$work/unpatched-$commit
if [ ! -e "$unpatched" ]; then
    rm -rf "$work"
    mkdir -p "$work/tree"
    git archive HEAD | tar --extract --directory "$work/tree"
    touch "$unpatched"
fi
caught=0
missed=""
for name in "$@"; do
    test=$(header test)
    module=$(git ls-files "*/${test%#*}.java" | sed 's|/src/test/.*||' | paste -sd,)
    if ! run "$name.unpatched" || ! grep -q 'Tests run: [1-9].* Skipped: 0$' "$log"; then
        result="$test does not pass WITHOUT the bug"
    else
        rm "$unpatched"
        change
        if run "$name"; then
            result="SURVIVED $test"
        elif ! grep -Eq "^\[ERROR\] .*\b${test#*#}\b.* <<< (FAILURE|ERROR)" "$log"; then
            result="does not compile, or $test did not run"
        elif ! grep -Fq "$(header failure)" "$log"; then
            result="$test fails for ANOTHER reason (expected: $(header failure))"
        else
            result=
        fi
        change --reverse
        touch "$unpatched"
    fi
    if [ -z "$result" ]; then
        caught=$((caught + 1))
        echo "$name: caught by $test"
    else
        missed="$missed $name"
        echo "$name: $result, see $log"
    fi
done
echo "mutants: $caught of $# caught${missed:+, not caught:$missed}"
[ -z "$missed" ]
