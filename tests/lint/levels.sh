#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# No code keeps the behaviour of a feature level at or below the floor (docs/develop/levels.md), except
# the ledger's rules and the readers of stored files. The floor is the level of the last release.
set -euo pipefail
. "$(dirname "$0")/files.sh"
cd "$lint_root"

# These paths replay old logs, or open the files of old releases.
for_stored_data=(
    ledger/core/ ledger/migrate/ ledger/store/ 'ledger/copy/(disk_machine|inspect)\.c'
    'ledger/node/(checkpoint|propose)\.c' 'ledger/server/threads\.c' tools/replay/
    'proto/(wire/level|message/command|wire/fields)\.[ch]'
)

status=0
offence() {
    echo "$1"
    status=1
}

floor=$(sed -n 's/^ *PROTO_LEVEL_FLOOR = \([0-9]*\),.*/\1/p' proto/wire/level.h)
version=$(sed -n 's/^#define PROTO_FLOOR_VERSION "\(.*\)"/\1/p' proto/wire/level.h)
released=$(awk '/^[^#]/ { last = $2 " " $3 } END { print last }' tests/released/releases.txt)
[ "$version $floor" = "$released" ] ||
    offence "proto/wire/level.h: the floor is '$version $floor', but the last release is '$released'"

old_names=$(awk -v floor="$floor" '$1 ~ /^PROTO_LEVEL_/ && $1 !~ /_(FLOOR|LATEST|MAX)$/ && $3 + 0 <= floor { print $1 }' \
    proto/wire/level.h | paste -sd '|')
mapfile -t sources < <(lint_files | grep -E '^(edge|ledger|proto|tools)/.*\.[ch]$' |
    grep -vE "^($(IFS='|' && echo "${for_stored_data[*]}"))")

# Comments and the lists of fields may name such a level. The level in force may be compared only with a
# name from level.h, so that no private constant hides an old one.
while IFS= read -r hit; do
    offence "$hit (a level at or below the floor, or one without a name)"
done < <(OLD_NAMES=$old_names perl -0777 -ne '
    s{/\*.*?\*/|F\(LEVEL,[^)]*\)}{"\n" x ($& =~ tr/\n//)}gse;
    while (/\b(?:$ENV{OLD_NAMES})\b|ledger_client_level\([^()]*\)\s*[<>]=?+\s*+(?!PROTO_LEVEL_)\w+/g) {
        my $found = $&;
        printf "%s:%d: %s\n", $ARGV, 1 + (substr($_, 0, pos) =~ tr/\n//), $found;
    }' "${sources[@]}")
exit $status
