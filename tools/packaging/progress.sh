# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# The progress of a build, for tools/quickstart and tools/package.

# show_progress PRINTER: reads Ninja's output, and calls PRINTER with a line every ten seconds.
show_progress() {
    local line shown=$SECONDS
    while IFS= read -r line; do
        if ((SECONDS >= shown + 10)) && [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]]; then
            "$1" "  step ${BASH_REMATCH[1]} of ${BASH_REMATCH[2]}"
            shown=$SECONDS
        fi
    done
}
