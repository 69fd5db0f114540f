# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# Runs ctest for tests/run, and reads its output: counts and failures.

# Reads the output of `ctest -V` and prints "PASSED FAILED SKIPPED". A test of cmocka or node counts
# as many cases as it ran, and as one failure more if it crashed between them. Any other test counts
# as one, and as one skip more for each part that it names in a line "skipped: ...".
count_ctest() {
    awk '
    /^[0-9]+: / { test = $1; sub(":", "", test); name = $NF }
    /^[0-9]+: skipped: / { parts[test]++ }
    /^[0-9]+: \[ RUN / { running[test] = name; cases[test] = 1; next }
    /\[ +(OK|FAILED|SKIPPED) +\] [^ ]+$/ { # the test may have printed something before it
        if (running[test] == "" || name != running[test]) next
        if (/\[ +OK +\] [^ ]+$/) ok[test]++
        else if (/\[ +FAILED +\] [^ ]+$/) bad[test]++
        else skip[test]++
        running[test] = ""
    }
    /^[0-9]+: (#|ℹ) (pass|fail|cancelled|skipped|todo) [0-9]+$/ {
        test = $1; sub(":", "", test); cases[test] = 1
        if ($3 == "pass") ok[test] += $4
        else if ($3 == "fail" || $3 == "cancelled") bad[test] += $4
        else skip[test] += $4
    }
    /^ *[0-9]+\/[0-9]+ +Test +#[0-9]+:/ {
        test = $0; sub(/^[^#]*#/, "", test); sub(/:.*/, "", test)
        good = / Passed +[0-9.]+ sec/
        omitted = /\*\*\*Skipped|\(Disabled\)/
        if (!omitted) skipped += parts[test]
        if (!(test in cases)) { passed += good; skipped += omitted; failed += !good && !omitted }
        else {
            passed += ok[test]; failed += bad[test]; skipped += skip[test]
            if (!good && bad[test] == 0) failed++
        }
    }
    END { printf "%d %d %d\n", passed, failed, skipped }' "$1"
}

# Prints the output of the tests that failed, without the lines of cases that passed.
show_failures() {
    awk '
    NR == FNR {
        if (/^ *[0-9]+\/[0-9]+ +Test +#[0-9]+:/ && !/ Passed +[0-9.]+ sec/ && !/Skipped|Disabled/) {
            test = $0; sub(/^[^#]*#/, "", test); sub(/:.*/, "", test); bad[test] = 1
        }
        next
    }
    /\[ RUN |\[ +OK +\]|^[0-9]+: ( *✔|# Subtest|ok [0-9]|  (---|\.\.\.|duration_ms|type:))/ { next }
    /^[0-9]+: / { test = $1; sub(":", "", test); if (test in bad) print "    " $0 }' "$1" "$1" |
        tail -n 400
}

calendar=noon # or real, for stages that run compilers, package managers or other systems

# ctest_of FOLDER [ctest arguments]: runs tests of build/test/FOLDER, in `slots` or one for each core.
ctest_of() {
    local dated=(env "HOLDFAST_BIN=$root/build/test/$programs/bin") limits=(--timeout 0) left_s=$((end_s - SECONDS))
    [ $calendar = real ] || dated+=(tests/at-noon)
    [ $left_s -gt 5 ] || left_s=5 # ctest would take a time in the past for tomorrow's
    if [ -z "$hours" ]; then
        limits=(--timeout "$test_limit_s" --stop-time "$("${dated[@]}" date -d "$left_s seconds" +%T)")
    fi
    "${dated[@]}" ctest --test-dir "build/test/$1" -V -j "${slots:-$(nproc)}" "${limits[@]}" --no-tests=error "${@:2}" 2>&1
}

judged=() # the outputs of ctest in this run

# judge_ctest STAGE FOLDER: reads the output of ctest_of.
judge_ctest() {
    local stage=$1 out=$logs/$1.$2.ctest numbers
    judged+=("$out")
    tee "$out" | grep --line-buffered -E '^ *[0-9]+/[0-9]+ +Test +#' |
        sed -u -e 's/^/    /' -e 's/Test *#[0-9]*: //'
    cat "$out" >>"$logs/$stage.log"
    numbers=$(count_ctest "$out")
    if [ "$numbers" = '0 0 0' ]; then
        stage_broke "$stage" 'ctest'
        return
    fi
    show_failures "$out"
    judge_skips < <(list_skips "$out")
    if grep -q '^The stop time has been passed' "$out"; then
        say "$stage: the limit of $total_limit_s s has passed, tests were left out"
        count 0 1 0
    fi
    tally "$stage" "$numbers"
}

# run_ctest STAGE FOLDER [ctest arguments]
run_ctest() {
    judge_ctest "$1" "$2" < <(ctest_of "${@:2}")
}

# Reads the output of `ctest -V`. Prints each failed test, and of each failed case of Node.js the name
# and the first line of its error.
name_failures() {
    awk '
    /^ *[0-9]+\/[0-9]+ +Test +#[0-9]+:.*\*\*\*/ && !/Skipped|Disabled/ { print "FAILED: " $4 }
    /^[0-9]+: test at / { left[$1] = 3 }
    left[$1]-- > 0 { $1 = ""; print "   " substr($0, 1, 160) }' "$1"
}

# Prints the failures of these stages once more, because CI may keep only the end of the output.
repeat_failures() {
    local stage out
    for stage in "$@"; do
        say "$stage failed; whole output: $logs/$stage.log"
        [ ! -e "$logs/$stage.skips" ] || cat "$logs/$stage.skips"
        for out in "$logs/$stage".*.ctest; do
            [ ! -e "$out" ] || show_failures "$out"
        done | tail -n $((repeated_lines / $#))
    done
    for out in "${judged[@]}"; do
        name_failures "$out"
    done
}
