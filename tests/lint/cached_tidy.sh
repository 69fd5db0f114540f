#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: cached_tidy.sh DATABASE CLANG-TIDY [OPTION...] FILE
# Runs clang-tidy on one file, from the root of a work tree, unless the same input has passed before.
# DATABASE is the folder of compile_commands.json. The input is the program, its options and
# configuration, the compiler's flags, and each file that clang-tidy has read. Findings are never kept.
set -euo pipefail

database=$1 program=$2 file=${*: -1}
passes=${XDG_CACHE_HOME:-~/.cache}/holdfast/tidy
forget_after_days=30

# Paths in the work tree count from its root, so that other work trees share the passes.
# Bash's own substitution needs many seconds for a whole compile_commands.json.
without_root() { ROOT=$PWD perl -pe 's/\Q$ENV{ROOT}\E/./g'; }

# clang-tidy borrows the flags of another file for one that the database lacks, such as a header.
flags() {
    grep -F -e "-c $PWD/$file\"" "$database/compile_commands.json" || cat "$database/compile_commands.json"
}

key=$({
    printf '%s\n' "${@:2}"
    sha256sum <"$(command -v "$program")"
    "$program" --version
    "$program" --dump-config "$file" --
    flags
    cat "$file"
} | without_root | sha256sum)
pass=$passes/${key%% *}
if sha256sum --check --status "$pass" 2>/dev/null; then
    touch "$pass"
    exit 0
fi

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
touch "$scratch/start"
# clang writes the name of each header that it reads, one a line.
"$program" -p "$database" --extra-arg={-Xclang,-header-include-file,-Xclang,"$scratch/headers",-Xclang,-sys-header-deps} "${@:3}"

mapfile -t inputs < <({ echo "$file" && cat "$scratch/headers"; } | without_root | sort -u)
sha256sum -- "${inputs[@]}" >"$scratch/pass" 2>/dev/null || exit 0
# A file that was saved during the check may not be the one that passed.
if [ -z "$(find "${inputs[@]}" -cnewer "$scratch/start")" ] && mkdir -p "$passes" 2>/dev/null; then
    cp "$scratch/pass" "$pass.$$" && mv "$pass.$$" "$pass"
    find "$passes" -type f -mtime +$forget_after_days -delete 2>/dev/null || true
fi
