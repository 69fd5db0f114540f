#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Checks layouts.txt against the headers. The head of that file has the rules.
#
#   layouts.sh [--print | --release] [FLAG of the compiler]...
#
#   --print     prints the lines that hold today
#   --release   checks, and prints the line that marks the whole list as released
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
list=$here/layouts.txt
cd "$here/../.."
mode=
case ${1-} in --print | --release) mode=$1 && shift ;; esac
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

messages=$(sed -n 's/^PROTO_DECLARE(\(.*\))$/X(\1)/p' proto/{wire,rules,message}/*.h \
    ledger/copy/seed_messages.h | xargs)
records=$(sed -n 's/^struct .*\(core_[a-z_]*\) {.*/\1/p' ledger/core/record*.h |
    grep -vx 'core_key\|core_table_facts' | xargs)
"${CC:-cc}" -std=gnu2x -I. "$@" -g -fno-eliminate-unused-debug-types "-DMESSAGES=$messages" \
    -o "$work/layouts" "$here/layouts.c" proto/wire/level.c
"$work/layouts" >"$work/lists"
latest=$(sed -n 's/^latest //p' "$work/lists")
grep -v '^latest \|^grown ' "$work/lists" >"$work/today"
LC_ALL=C readelf --debug-dump=info "$work/layouts" |
    awk -f "$here/layouts_dwarf.awk" \
        -v structs="$records core_migration journal_head journal_record usage_fact" \
        -v enums='^(proto_|seed_|journal_|core_(table|account|.*_state|login_kind)$)' \
        -v not_enums='^proto_(command_kind|query_kind|unit)$' \
        "$work/lists" - >>"$work/today"
if [ "$mode" = --print ]; then
    cat "$work/today"
    exit
fi

# The checksum of the first $1 lines of the list, without comments and empty lines.
checksum() {
    head -n "$1" "$list" | grep -v '^#\|^$' | cksum | cut -d ' ' -f 1
}

status=0
marks=$(grep -n '^released ' "$list")
while IFS=': ' read -r number _ _ level _ sum; do
    if [ "$(checksum $((number - 1)))" != "$sum" ]; then
        echo "layouts.txt: the lines above line $number were released with level $level: do not change them"
        status=1
    fi
done <<<"$marks"
awk -f "$here/layouts_check.awk" -v latest="$latest" "$list" "$work/today" || status=1
if [ "$mode" = --release ] && [ $status = 0 ]; then
    echo "released level $latest checksum $(checksum "$(wc -l <"$list")")"
fi
exit $status
