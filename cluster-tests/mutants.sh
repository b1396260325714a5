#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Checks that the tests detect each mutant. Applies each patch in mutants/ to a copy of the sources of HEAD. A patch
# removes one safeguard and names a test. That test has to pass without the patch, and to fail with it. If the patch has
# a line "failure: TEXT", the report of the failure has to contain that text. A line "options: -Dtest.scale=full"
# is for a mutant that only many seeds detect. Only the patched files are compiled again, so a patch must not change a
# signature, or a constant that another file of the product inlines.
#   cluster-tests/mutants.sh                  tests all mutants
#   cluster-tests/mutants.sh no-watchdog ...  tests only these mutants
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
for name in "$@"; do
    if [ ! -f "$mutants/$name.patch" ]; then
        echo "mutants: no mutant '$name' (expected: the name of a file in $mutants, without .patch)" >&2
        exit 3
    fi
done

# module_of CLASS#METHOD: prints the folder of the module. Classes of several modules can have the same name.
module_of() {
    git grep --files-with-matches --word-regexp "${1#*#}" -- "*/${1%#*}.java" | sed 's|/src/test/.*||'
}

# run LOG TESTS OPTIONS: runs the tests, which commas separate, one at a time. Builds only the modules that the tests need, and
# compiles only changed files. So a patch must not change a signature, or a constant that another file of the product inlines.
run() {
    log=$work/$1.log
    modules=$(echo "$2" | tr , '\n' | while read -r one; do module_of "$one"; done | sort -u | paste -sd,)
    # shellcheck disable=SC2086 # Justification: each option is a word.
    (cd "$work/tree" && ./mvnw --threads=1 --projects "$modules" --also-make package -Dassembly.skipAssembly -Dcyclonedx.skip \
        -Dmaven.compiler.useIncrementalCompilation=false -Dtest.forks=1 $3 \
        "-Dtest=$2" -Dsurefire.failIfNoSpecifiedTests=false) >"$log" 2>&1
}

# Applies the patch. The changed files get a new time, so that Maven compiles them.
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
# One run for each set of options, so that those of one mutant do not prolong the tests of the others.
for name in "$@"; do printf '%s\n' "$(header options)"; done | sort -u | while read -r options; do
    tests=$(for name in "$@"; do [ "$(header options)" != "$options" ] || header test; done | sort -u | paste -sd,)
    if ! run unpatched "$tests" "$options" </dev/null || grep -q 'Tests run: .* Skipped: [1-9]' "$log"; then
        echo "mutants: a test fails or is skipped WITHOUT a mutant, see $log"
        exit 1
    fi
done
caught=0
missed=""
for name in "$@"; do
    test=$(header test)
    rm "$unpatched"
    change
    if run "$name" "$test" "$(header options)"; then
        result="SURVIVED $test"
    elif ! grep -Eq "^\[ERROR\] .*\b${test#*#}\b.* <<< (FAILURE|ERROR)" "$log"; then
        result="does not compile, or $test did not run"
    elif grep -Eq 'java\.lang\.(NoSuchMethod|NoSuchField|AbstractMethod)Error' "$log"; then
        result="changes a signature that another file uses"
    elif ! grep -Fq "$(header failure)" "$log"; then
        result="$test fails for ANOTHER reason (expected: $(header failure))"
    else
        result=
    fi
    change --reverse
    touch "$unpatched"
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
