# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# The measured times of a run of tests/run.

# Prints how long an average core has had nothing to do since the machine started.
idle_seconds() { awk '$1 == "cpu" { ticks = $5 + $6 } /^cpu[0-9]/ { cores++ } END { print int(ticks / cores / 100) }' /proc/stat; }

# Prints "SECONDS TEST STAGE" for each test that has passed, the slowest first. The tests that ran ahead
# have waited for idle cores, so their times say nothing.
measured_times() {
    [ ${#judged[@]} != 0 ] || return 0
    awk '/^ *[0-9]+\/[0-9]+ +Test +#[0-9]+:.* Passed +[0-9.]+ sec/ && FILENAME !~ /\.ahead\.ctest$/ {
        stage = FILENAME; sub(/.*\//, "", stage); sub(/\..*/, "", stage)
        print $(NF - 1), $4, stage
    }' "${judged[@]}" | sort -rn
}

# report_times STAGES: shows the stages' times and the slowest files, and writes all times to times.txt.
# times-all.txt keeps those of the last whole run for write-times, whatever runs later.
report_times() {
    say "the stages: $1"
    { echo "# $1" && measured_times; } >"$logs/times.txt"
    [[ -n $hours || $stages != "$all_stages" || $stage != "${all_stages##* }" ]] || cp "$logs/times.txt" "$logs/times-all.txt"
    [ ${#judged[@]} = 0 ] || say "the slowest files; ${logs#"$root"/}/times.txt has all:"
    awk '/^[^#]/ && shown++ < 10 { printf "%8.0f s  %s (%s)\n", $1, $2, $3 }' "$logs/times.txt"
}
