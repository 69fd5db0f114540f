# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# Chooses tests by what has changed or what is named, and runs them with the release build.

choice=$logs/choice.txt

# choose STAGE FILE...: builds, and writes the lines of choose.mjs to `choice`.
choose() {
    build release || return
    if ! printf '%s\n' "${@:2}" | node tests/runner/choose.mjs "$1" build/test/release >"$choice" 2>>"$logs/$1.log"; then
        stage_broke "$1" 'choosing the tests'
        return 1
    fi
}

# run_chosen STAGE [ctest arguments]
run_chosen() {
    local names files
    names=$(awk '$1 == "run" && $2 !~ "/" { print $2 }' "$choice" | paste -sd '|')
    [ -z "$names" ] || run_ctest "$1" release -R "^(${names//./[.]})\$" "${@:2}"
    mapfile -t files < <(awk '$1 == "run" && $2 ~ "/" { print "tests/" $2 ".test.mjs" }' "$choice")
    [ ${#files[@]} = 0 ] || run_node "$1" "${files[@]}"
}

stage_named() {
    local cases
    cases=$(printf '%s\n' "${named[@]##*/}" | grep '\.case$' | paste -sd ,)
    [ -z "$cases" ] || local -x HOLDFAST_CASES=$cases
    choose named "${named[@]}" && run_chosen named
}

# changed_files BASE: prints the files that differ from BASE, committed or not. A moved file counts in
# both folders.
changed_files() {
    git -c core.quotePath=false diff --name-only --no-renames "$(git merge-base "$1" HEAD)" -- &&
        git -c core.quotePath=false ls-files --others --exclude-standard
}

# Prints the tests that --changed would run. It also works outside Debian, with macOS's bash 3.2.
list_changed() {
    choose_programs
    if ! command -v node >/dev/null; then
        echo 'tests/run: --list needs Node.js 18 or newer' >&2
        return 1
    fi
    changed_files "$base" | node tests/runner/choose.mjs changed | sed -n 's/^run //p' || return
    echo 'The short tests of ctest that have no row in tests/schedule.txt always run, too.' >&2
}

# Prints the files with the mark on-change that no change since the last release concerns. Without the
# git history it prints nothing, so all files run.
unchanged_since_release() {
    local files
    has_history && files=$(changed_files "${releases[-1]}") || return 0
    node tests/runner/choose.mjs changed <<<"$files" | sed -n 's|^leave \(.*\)|tests/\1.test.mjs|p' |
        grep -xFf <(marked on-change)
}

stage_changed() {
    local files file present=() linters
    local -x HOLDFAST_SIM_BRIEF=1 HOLDFAST_CHAOS_BRIEF=1 HOLDFAST_PAIRS=1/10
    mapfile -t files < <(changed_files "$base")
    say "changed: ${#files[@]} files differ from $base"
    choose changed "${files[@]}" || return
    for file in "${files[@]}"; do
        [ ! -e "$file" ] || present+=("./$file")
    done
    if [ ${#present[@]} != 0 ]; then
        fetch_packages changed tests/lint || return # The linters and a test use them at the same time.
        tests/lint/linters.sh --build build/test/release "${present[@]}" >"$logs/linters.log" 2>&1 &
        linters=$!
    fi
    run_chosen changed -E '^lint[.]linters$'
    [ ${#present[@]} != 0 ] || return 0
    wait "$linters"
    case $? in
    0) tally linters '1 0 0' ;;
    77) skip_stage 'the linters need a git clone with the whole history' ;;
    *) stage_broke linters 'a linter' ;;
    esac
}

# Says what --changed has not done, with the number of tests of each kind.
show_left_out() {
    local kinds
    [ -s "$choice" ] || return 0
    kinds=$(sed -n 's|^leave \([^./]*\).*|\1|p' "$choice" | sort | uniq -c | awk '{ printf "%s %s, ", $1, $2 }')
    say "left out: ${kinds}the sanitizers, most seeds of the simulators and of chaos, and most recorded calls"
    say "${choice#"$root"/} names each test; 'tests/run --all' runs them all"
}
