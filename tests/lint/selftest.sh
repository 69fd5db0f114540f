#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Shows that every lint can fail: plants one offence at a time in a small tree of its own, and
# expects the lint to fail and to name it. A clean tree must pass.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
failures=0

spdx='/* SPDX-License-Identifier: Apache-2.0 */'
plant() { # plant FILE LINE...
    local file=$tree/$1
    shift
    mkdir -p "${file%/*}"
    printf '%s\n' "$@" >"$file"
}
fresh() {
    rm -rf "${tree:?}"/*
    plant proto/rules/a.h "$spdx" '#include <stdint.h>' '#include "proto/base/b.h"'
    plant ledger/core/hold.c "$spdx" '#include "proto/rules/a.h"' '#include "budget.h"'
    plant tools/ctl/host/disk.h "$spdx" '#include "tools/ctl/ctl.h"'
    plant tools/mock/main.c "$spdx" '#include "proto/http/server.h"'
    plant tools/run.sh '#!/bin/sh' '# SPDX-License-Identifier: Apache-2.0'
}
# fails LINT TEXT: the lint fails on the tree and its output holds TEXT.
fails() {
    local output
    if output=$("$here/$1" "$tree" 2>&1); then
        echo "selftest: $1 passed a tree with: $2"
        failures=$((failures + 1))
    elif [[ $output != *"$2"* ]]; then
        echo "selftest: $1 failed without naming $2: $output"
        failures=$((failures + 1))
    fi
}

fresh
for lint in includes.sh names.sh spdx.sh web.sh; do
    "$here/$lint" "$tree" || { echo "selftest: $lint fails a clean tree" && failures=$((failures + 1)); }
done

plant edge/web/app/a.js 'cell.innerHTML = name;'
fails web.sh 'edge/web/app/a.js:1:innerHTML'
plant edge/web/app/a.js "import 'https://cdn.example/chart.js';"
fails web.sh 'a foreign host'
fresh
plant proto/rules/a.h "$spdx" '#include "ledger/core/hold.h"'
fails includes.sh 'proto/rules/a.h:2: proto/rules/ may not include ledger/core/hold.h'
fresh
plant proto/base/b.h "$spdx" '#include "../rules/a.h"'
fails includes.sh 'proto/base/ may not include proto/rules/a.h'
fresh
plant ledger/core/hold.c "$spdx" '#include "../raft/pump.h"'
fails includes.sh 'ledger/core/ may not include ledger/raft/pump.h'
fresh
plant edge/main.c "$spdx" '# include "ledger/core/hold.h"'
fails includes.sh 'edge/ may not include ledger/core/hold.h'
fresh
plant ledger/node/intake.c "$spdx" '#include "ledger/server/loop.h"'
fails includes.sh 'ledger/node/ may not include ledger/server/loop.h'
fresh
plant tools/ctl/main.c "$spdx" '#include "ledger/store/log.h"'
fails includes.sh 'tools/ctl/ may not include ledger/store/log.h'
fresh
plant tools/ctl/host/disk.c "$spdx" '#include "tools/ctl/setup/setup.h"'
fails includes.sh 'tools/ctl/host/ may not include tools/ctl/setup/setup.h'
fresh
plant tools/ctl/ctl.h "$spdx" '#include "tools/ctl/host/disk.h"'
fails includes.sh 'tools/ctl/ctl.h:2: tools/ctl/ may not include tools/ctl/host/disk.h'
fresh
plant elsewhere/x.c "$spdx" '#include "proto/rules/a.h"'
fails includes.sh 'elsewhere/x.c:2: no stack of folders'
fresh
plant proto/loose.c "$spdx" '#include "proto/rules/a.h"'
fails includes.sh 'proto/loose.c:2: no stack of folders'

fresh
plant docs/a.md 'get it from registry.''npmjs.org'
fails names.sh 'docs/a.md:1:registry.''npmjs'
fresh
plant tools/b.sh '#!/bin/sh' '# SPDX-License-Identifier: Apache-2.0' 'cd /wo''rk/main'
fails names.sh 'tools/b.sh:3:'
fresh
plant edge/main.c "$spdx" '/* TO''DO: later */'
fails names.sh 'edge/main.c:2:TO''DO'
fresh
plant tests/e2e/package-lock.json '"resolved": "https://host/x.tgz"'
fails names.sh 'lock file'
fresh
plant edge/main.c "$spdx" 'a = d == &edge_dialect_chat;' 'b = strcmp(p->kind->name, "azure");'
fails names.sh 'edge/main.c:2:== &edge_dialect_chat'
fails names.sh 'edge/main.c:3:cmp(p->kind->name'
fresh
plant tools/ctl/main.c "$spdx" 'host = strstr(url, "://") + 3;'
fails names.sh 'tools/ctl/main.c:2:strstr(url'

fresh
plant edge/main.c 'int x;'
fails spdx.sh 'edge/main.c:1:'
fresh
plant tools/thing '#!/bin/sh' 'true'
fails spdx.sh 'tools/thing:1:'

floor() { # floor VERSION LEVEL: a tree with that floor, whose last release is 0.2.0 with level 2
    fresh
    plant proto/wire/level.h '    PROTO_LEVEL_OLD = 2,' '    PROTO_LEVEL_NEW = 3,' "    PROTO_LEVEL_FLOOR = $2," \
        "#define PROTO_FLOOR_VERSION \"$1\""
    plant tests/released/releases.txt 'abcdef1 0.2.0 2'
    plant ledger/core/rule.c 'if (level < PROTO_LEVEL_OLD)'
    plant edge/a.c '/* PROTO_LEVEL_OLD */ if (ledger_client_level(c) >= PROTO_LEVEL_NEW)'
}
floor 0.2.0 2
"$here/levels.sh" "$tree" || { echo 'selftest: levels.sh fails a clean tree' && failures=$((failures + 1)); }
plant edge/b.c '' 'if (level < PROTO_LEVEL_OLD)'
fails levels.sh 'edge/b.c:2: PROTO_LEVEL_OLD'
plant tools/c.c 'if (ledger_client_level(c) >= 2)'
fails levels.sh 'tools/c.c:1: ledger_client_level(c) >= 2'
floor 0.1.0 1
fails levels.sh "the last release is '0.2.0 2'"

fresh
plant edge/a.c 'if (strstr(body, "high demand")) say("the disk is full");'
"$here/matching.sh" "$tree" || { echo 'selftest: matching.sh fails a clean tree' && failures=$((failures + 1)); }
plant tools/c.c '' 'if (strstr(why, "is full"))'
fails matching.sh 'tools/c.c:2: is full'
plant edge/web/app/a.js 'if (/^the disk (is|was)/.test(answer.notice))'
fails matching.sh 'edge/web/app/a.js:1: the disk'

# The symbol lint reads a library: build one that reads the clock, and one that does not.
cc=${CC:-cc}
build() { # build NAME C-TEXT: a static library of one object
    printf '%s\n' "$2" | "$cc" -x c -c -o "$tree/$1.o" - && ar rcs "$tree/$1.a" "$tree/$1.o"
}
symbols() { # symbols NAME TEXT: fails naming TEXT
    local output
    if output=$("$here/core_symbols.sh" "$tree/$1.a"); then
        echo "selftest: core_symbols.sh passed a library with $2" && failures=$((failures + 1))
    elif [[ $output != *"$2"* ]]; then
        echo "selftest: core_symbols.sh did not name $2: $output" && failures=$((failures + 1))
    fi
}
build pure '#include <string.h>
int proto_x(void); int core_y(void); int core_y(void) { return proto_x(); }
int core_z(const char *a, const char *b); int core_z(const char *a, const char *b) { return memcmp(a, b, 8) + core_y(); }'
"$here/core_symbols.sh" "$tree/pure.a" || { echo 'selftest: a pure library failed' && failures=$((failures + 1)); }
for name in clock_gettime rand fopen getenv printf time socket arc4random qsort; do
    build "uses_$name" "extern void $name(void); void core_x(void); void core_x(void) { $name(); }" 2>/dev/null
    symbols "uses_$name" "uses $name,"
done

# The lint of libraries reads programs: link small ones against empty libraries.
program() { # program NAME LIBRARY FUNCTION: it needs that library, and defines that function
    "$cc" -shared -x c /dev/null -o "$tree/lib$2.so"
    echo "void $3(void) {} int main(void) {}" |
        "$cc" -x c - -o "$tree/$1" -L"$tree" -Wl,--no-as-needed,-rpath,"$tree" -l"$2"
}
libraries() { # libraries NAME TEXT: fails naming TEXT
    local output
    if output=$("$here/libraries.sh" "$tree/$1") || [[ $output != *"$2"* ]]; then
        echo "selftest: libraries.sh did not refuse $2: $output" && failures=$((failures + 1))
    fi
}
program holdfast-edge curl own
"$here/libraries.sh" "$tree/holdfast-edge" || { echo 'selftest: a listed library failed' && failures=$((failures + 1)); }
program holdfast-edge nettle own
libraries holdfast-edge 'libnettle.so is not on the list'
program holdfastctl curl mbedtls_sha256
libraries holdfastctl 'mbedtls_sha256 belongs to a fourth'
program holdfast-ledger curl own
libraries holdfast-ledger 'libcurl.so must not be loaded by a node'

[ $failures = 0 ] || exit 1
echo 'selftest: every lint fails on what it is for'
