# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Sourced by the tests here. They go on after a failure, and finish reports how many there were.
test=$(basename "$0" .sh)
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
export HOLDFAST_CTL_CONF=ctl.conf # never that of an installation on this machine
failures=0
fail() {
    echo "$test: $*"
    failures=$((failures + 1))
}
finish() {
    [ $failures = 0 ] || exit 1
    echo "$test: all as expected"
}

# expect STATUS TEXT PROGRAM ARGS...: the program ends with that status and prints TEXT.
expect() {
    local want=$1 text=$2 got=0 output
    shift 2
    output=$(timeout 20 "$@" 2>&1 </dev/null) || got=$?
    [ "$got" = "$want" ] || fail "'$*' ended with $got, not $want: $output"
    [[ $output == *"$text"* ]] || fail "'$*' did not print '$text': $output"
}
