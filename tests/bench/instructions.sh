#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: instructions.sh CORE_BENCH COMPILER [--write]
# Counts the instructions of the core's hot commands and of calls through an edge (callgrind), and
# compares them with instructions.txt. edge-bench stands beside CORE_BENCH. The counts do not depend on
# what else the machine does (steady.h). Only the program's own code counts, because libc, OpenSSL and
# hash_many.c run other code on other processors. --write replaces the baseline of COMPILER.
set -euo pipefail

bench=${1:?usage: instructions.sh CORE_BENCH COMPILER [--write]}
compiler=${2:?usage: instructions.sh CORE_BENCH COMPILER [--write]}
baselines=$(dirname "$0")/instructions.txt
skip=77

if ! command -v valgrind >/dev/null || ! command -v callgrind_annotate >/dev/null; then
    echo "skipped: valgrind is not installed"
    exit $skip
fi
if [ "$(uname -m)" != x86_64 ]; then
    echo "skipped: instructions.txt has the counts of amd64"
    exit $skip
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# What is counted, and how often each is called in 1,000 pairs (1,100 with the warm-up).
pairs=1000
declare -A calls=([reserve_run]=1200 [settle_run]=990 [release_run]=110 [extend_run]=110
                  [core_prefetch]=160 [proto_command_get]=1 [proto_result_put]=1 [core_machine_apply]=1)

own_instructions() { # FUNCTION [FLAG of the bench]...: with all it calls
    valgrind --tool=callgrind --callgrind-out-file="$work/out" --toggle-collect="$1" \
        "$bench" --orgs 20 --keys 80 --pairs $pairs --mixed "${@:2}" >"$work/log" 2>&1 || {
        cat "$work/log"
        return 1
    }
    callgrind_annotate --threshold=100 --auto=no "$work/out" |
        awk -v object="/$(basename "$bench")]" '
            # Lines of code that was inlined from a header name no object.
            /hash_many\.c:/ { next }
            /^ *[0-9,]+ \(/ && (index($0, object) || /[ \/](ledger|proto|tests)\/[^ ]*:/ || /_fortified\.h:[^[]*$/) {
                gsub(",", "", $1); sum += $1
            }
            END { print sum + 0 }'
}

# One run counts all three, in this order. Only lines of edge/ and proto/http count: the program also
# has the client and the ledger.
declare -A edge_part=([edge_small_calls]=1 [edge_turns]=2 [edge_guarded_turns]=3)
edge_bench=$(realpath "$(dirname "$bench")")/edge-bench
(cd "$(dirname "$0")/../.." && valgrind --tool=callgrind --callgrind-out-file="$work/edge" --compress-strings=no \
    --dump-before=edge_bench_measured --dump-after=edge_bench_measured "$edge_bench") >"$work/log" 2>&1 || {
    cat "$work/log"
    exit 1
}

count() { # NAME
    if [ -z "${edge_part[$1]:-}" ]; then
        own_instructions "$1"
        return
    fi
    # callgrind_annotate would count a call that began before the dump as its caller's own work.
    # A fortified function that was inlined belongs to the code around it.
    awk '/^f[ie]=.*\/bits\/(strings?_fortified|stdio2)\.h$/ { next }
         /^f[lie]=/ { ours = /[=\/](edge\/(exchange\/)?([a-z]+\/)?|proto\/http\/)[a-z_0-9]+\.[ch]$/ }
         /^calls=/ { getline; next }
         ours && /^[0-9*+-]/ { sum += $2 }
         END { print sum + 0 }' "$work/edge.$((2 * ${edge_part[$1]}))"
}

names=$(printf '%s\n' "${!calls[@]}" "${!edge_part[@]}" | sort)
if [ "${3:-}" = --write ]; then
    grep '^#' "$baselines" >"$work/comments"
    sed -e '/^#/d' -e "/^$compiler /d" "$baselines" >"$work/counts"
    for name in $names; do
        got=$(count "$name")
        echo "$compiler $name $got" | tee -a "$work/counts"
    done
    LC_ALL=C sort "$work/counts" | cat "$work/comments" - >"$baselines"
    exit 0
fi

# A compiler that has no lines of its own is held to gcc-16's, loosely.
with=$compiler tolerance=3
if ! grep -q "^$compiler " "$baselines"; then
    with=gcc-16 tolerance=20
    echo "no baseline for $compiler: compared with $with"
fi
status=0
for name in $names; do
    wanted=$(awk -v c="$with" -v n="$name" '$1 == c && $2 == n { print $3 }' "$baselines")
    if [ -z "$wanted" ]; then
        echo "$name: no baseline in instructions.txt"
        status=1
        continue
    fi
    got=$(count "$name")
    if [ "$got" = 0 ]; then
        echo "$name: no instruction was counted; was it renamed, moved or inlined?"
        status=1
        continue
    fi
    percent=$(awk -v g="$got" -v w="$wanted" 'BEGIN { printf "%+.1f", (g / w - 1) * 100 }')
    echo "$name: $got instructions, baseline $wanted ($percent %)"
    if awk -v p="$percent" -v t=$tolerance 'BEGIN { exit !(p > t) }'; then
        echo "$name: more than $tolerance % above the baseline. If that is meant, run tests/bench/baseline"
        status=1
    elif awk -v p="$percent" -v t=$tolerance 'BEGIN { exit !(p < -t) }'; then
        echo "$name: fewer than before; tests/bench/baseline writes the new figure"
    fi
done

# A cycle is what more pairs add, so that the set-up does not count.
cycles() { # FLAG...
    echo $(($(own_instructions core_machine_apply "$@" --pairs $((2 * pairs))) -
        $(own_instructions core_machine_apply "$@")))
}
shared=$(cycles --latest) personal=$(cycles --personal)
echo "a cycle: $((shared / pairs)) instructions with a shared key, $((personal / pairs)) with a personal one"
if [ $((personal * 100)) -gt $((shared * 110)) ]; then
    echo "a personal key costs more than 10 % more"
    status=1
fi
deep=$(cycles --depth 4) cuts=$(cycles --cuts)
echo "child keys: $((deep / pairs)) instructions for a cycle at depth 4, $((cuts / pairs)) for a cut"
if [ $((deep * 100)) -gt $((shared * 120)) ] || [ "$cuts" -gt $((2 * shared)) ]; then
    echo "a cycle at depth 4 costs more than 20 % more, or a cut more than two cycles"
    status=1
fi
exit $status
