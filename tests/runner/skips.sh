# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# Finds the skips of a run, and judges them by the file of --expect-skips. .ci/skips.txt describes
# that file's form.

# Reads the output of `ctest -V`, and prints a line "TEST: WHAT" for each skip.
list_skips() {
    awk '
    function skip(what) { print names[test] ": " what; named[test] = 1 }
    /^ +Start +[0-9]+: / { names[$2 + 0] = $3 }
    /^[0-9]+: / { test = $1 + 0; line = $0; sub(/^[0-9]+: +/, "", line) }
    /^[0-9]+: skipped: / { sub(/^skipped: /, "", line); skip(line) }
    /^[0-9]+: +﹣ / { sub(/^﹣ /, "", line); sub(/ \([0-9.]+ms\)/, "", line); skip(line) }
    /^[0-9]+: +ok [0-9]+ - .* # SKIP/ { sub(/^ok [0-9]+ - /, "", line); sub(/ SKIP/, "", line); skip(line) }
    /^[0-9]+: .*\[ +SKIPPED +\] [^ ]+$/ { if (!seen[test, $NF]++) skip($NF) }
    /^ *[0-9]+\/[0-9]+ +Test +#[0-9]+:.*(\*\*\*Skipped|\(Disabled\))/ {
        test = substr($3, 2) + 0
        if (!(test in named)) print $4 ": the whole test"
    }' "$1"
}

# What a section "[without WHAT]" can name.
has_shared_data() { [ -d "$HOLDFAST_SHARED" ]; }
has_root() { [ "$(id -u)" = 0 ] && unshare --mount --net true 2>/dev/null; }
has_conda() { [ -n "$(type -P micromamba mamba conda)" ]; }
has_amd64() { [ "$(uname -m)" = x86_64 ]; }

expected=() # a skip is expected if it contains one of these texts
lacking=()  # what the sections that apply to this machine name

# Fills `expected` and `lacking` from the file `expected_skips`.
read_expected_skips() {
    local line check applies=yes section='^\[without (.+)\]$'
    while IFS= read -r line; do
        if [[ $line =~ $section ]]; then
            line=${BASH_REMATCH[1]}
            check=has_${line// /_}
            if ! declare -F "$check" >/dev/null; then
                usage_error "$expected_skips: unknown section [without $line]"
            elif "$check"; then
                applies=no
            else
                applies=yes
                lacking+=("$line")
            fi
        elif [ $applies = yes ]; then
            expected+=("$line")
        fi
    done < <(grep '^[^#]' "$expected_skips")
}

say_lacking() {
    local what
    for what in "${lacking[@]}"; do
        say "this run is without $what, so it expects the skips that $expected_skips lists for that"
    done
}

is_expected() {
    local text
    for text in "${expected[@]}"; do
        [[ "$1\$" != *"$text"* ]] || return 0
    done
    return 1
}

# judge_skips: reads the lines of list_skips. With --expect-skips, any other skip is a failure.
judge_skips() {
    local line
    while IFS= read -r line; do
        if [ -z "$expected_skips" ] || is_expected "$line"; then
            echo "    skipped: $line"
        else
            echo "    FAILED: $expected_skips does not expect the skip $line" | tee -a "$logs/$stage.skips"
            count 0 1 0
        fi
    done
}
