# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# The work that tests/run does ahead, on idle cores, while tests of clusters wait. The function
# ahead_STAGE, if there is one, is that work for a stage. The work may wait minutes for a core, so it
# has only builds, and tests that do not depend on the real time.

ahead='' # the process group that works ahead

# work_ahead STAGE...: starts the work of these stages, in their order. A build that fails here fails
# again in its stage, which reports it. The work of a stage holds a lock until it is done.
work_ahead() {
    local stage lock locks=()
    for stage in "$@"; do
        exec {lock}>"$logs/ahead.$stage.lock"
        flock "$lock"
        locks+=("$lock")
    done
    set -m
    (
        chrt --idle --pid 0 $BASHPID || exit
        for lock in "${locks[@]}"; do
            if declare -F "ahead_$1" >/dev/null; then "ahead_$1"; fi
            flock --unlock "$lock"
            shift
        done
    ) </dev/null >"$logs/ahead.log" 2>&1 &
    ahead=$!
    set +m
    for lock in "${locks[@]}"; do exec {lock}>&-; done
    trap 'kill -- -"$ahead" 2>/dev/null' EXIT
}

finish_ahead() { flock "$logs/ahead.$1.lock" true; }

# ctest_ahead STAGE FOLDER [ctest arguments]: runs tests for a later finish_ctest. Their limits of real
# time would count the wait for a core, so each process gets a limit of CPU time instead.
ctest_ahead() (
    [ -z "$hours" ] || exit 0
    mkdir -p "build/test/$1-ahead" || exit
    names=$(ctest --test-dir "build/test/$2" --show-only "${@:3}" | sed -n 's/^ *Test *#[0-9]*: //p')
    printf '%s\n' "subdirs([[$root/build/test/$2]])" "set_tests_properties($names PROPERTIES TIMEOUT $total_limit_s)" \
        >"build/test/$1-ahead/CTestTestfile.cmake"
    ulimit -t "$test_limit_s"
    ctest_of "$1-ahead" "${@:3}" >"$logs/ahead.part"
    mv "$logs/ahead.part" "$logs/ahead.$1.ctest"
)

# finish_ctest STAGE FOLDER [ctest arguments]: judges the tests that ctest_ahead has run with the same
# arguments, or else runs them now.
finish_ctest() {
    finish_ahead "$1"
    if [ -e "$logs/ahead.$1.ctest" ]; then
        judge_ctest "$1" ahead <"$logs/ahead.$1.ctest"
    else
        judge_ctest "$1" now < <(ctest_of "${@:2}")
    fi
}
