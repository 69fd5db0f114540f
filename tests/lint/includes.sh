#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Dependencies run one way. Each part below is a stack of folders: a file may include from its own
# folder and from those before it, and from the parts that `uses` names. Reads every quoted #include.
# A file that a stack names stands there, apart from its folder. An unnamed folder is part of its parent.
# Folders that a + joins stand side by side, and may include each other. proto/ has no loose files.
set -euo pipefail
. "$(dirname "$0")/files.sh"

declare -A stack=(
    [proto]='proto/base proto/rules/money.h proto/text+proto/wire proto/models proto/rules
        proto/message proto/wire/level.c proto/secret proto/status/health.h
        proto/provider proto/prices proto/args proto/admin
        proto/net proto/http proto/metrics proto/client proto/status'
    [ledger]='ledger/store ledger/core+ledger/core/budget ledger/raft ledger/report ledger/usage ledger/attention ledger/node ledger/copy ledger/daily ledger/migrate ledger/server ledger'
    [edge]='edge/scan edge/web edge/fetch edge/journal edge/cloud edge/target edge/service edge/courier edge/oidc edge/base edge/shared edge/trace edge/audio edge/dialect edge/guard edge/translate edge/mirror edge/stage edge/cost edge/money edge/settle edge/hold edge/exchange edge/serve edge/batch/poller edge/batch edge/admin edge/people edge/billing edge/litellm edge/scim edge/probe edge/providers edge/tls edge/report edge/handover edge'
    [tools]='tools/request tools/certs tools/hold tools/replay
        tools/ctl/ctl.h tools/ctl/init.h tools/ctl/notice.h tools/ctl/session_file.h
        tools/ctl/yaml tools/ctl/terminal tools/ctl/host tools/ctl/price tools/ctl/setup tools/ctl/grow
        tools/ctl/expose tools/ctl/provider tools/ctl/reconcile tools/ctl/daily tools/ctl/apply
        tools/ctl/litellm tools/ctl
        tools/run tools/bench tools/mock tools/demo'
    [tests]='tests'
)
declare -A uses=([proto]='' [ledger]='proto' [edge]='proto' [tools]='proto' [tests]='proto ledger edge tools')
# Beyond that: holdfast-replay executes a node's log again.
declare -A also=([tools/replay]='ledger/core ledger/store ledger/raft ledger/usage ledger/copy ledger/migrate')

# level_of FILE: its part, the folder of the stack that holds it, and how high that stands.
level_of() {
    local part=${1%%/*} floor folder level=0
    place='' height=0
    for floor in ${stack[$part]:-}; do
        level=$((level + 1))
        for folder in ${floor//+/ }; do
            if [[ $1/ == "$folder"/* ]] && [ ${#folder} -ge ${#place} ]; then
                place=$folder height=$level
            fi
        done
    done
    [ -n "$place" ]
}

# target_of FILE INCLUDED: sets `target` to the included file's path from the root.
target_of() {
    case $2 in
    proto/* | ledger/* | edge/* | tools/* | tests/*) target=$2 ;;
    *) target=$(realpath -ms --relative-to=/ "/${1%/*}/$2") ;;
    esac
}

may_include() { # may_include FILE TARGET
    local part=${1%%/*} other=${2%%/*} own folder
    level_of "$1"
    own=$height
    for folder in ${also[$place]:-}; do
        [[ $2 != "$folder"/* ]] || return 0
    done
    if [ "$part" = "$other" ]; then
        level_of "$2" && [ "$height" -le "$own" ]
    else
        [[ " ${uses[$part]} " == *" $other "* ]]
    fi
}

status=0
while IFS=: read -r file line text; do
    included=${text#*\"}
    included=${included%%\"*}
    if ! level_of "$file"; then
        echo "$file:$line: no stack of folders holds this file"
        status=1
    elif target_of "$file" "$included" && ! may_include "$file" "$target"; then
        echo "$file:$line: ${file%/*}/ may not include $target (the stacks are in ${0##*/})"
        status=1
    fi
done < <(cd "$lint_root" && lint_files | grep -E '\.[ch]$' |
    xargs -r -d '\n' grep -nHE '^[[:space:]]*#[[:space:]]*include[[:space:]]*"' || true)

# The rules for money and what they learn are pure, so that a simulator can run them.
impure='uv_[a-z]|ledger_client_|base_log|base_wall_|edge_metrics_|<time\.h>|base/clock\.h'
if (cd "$lint_root" && lint_files | grep -E '^edge/(cost|money)/' | xargs -r -d '\n' grep -nHE "$impure"); then
    echo 'edge/cost and edge/money may use no loop, clock, ledger client, log or metric'
    status=1
fi

# A part in edge/exchange/reserve/ gets its own state, and never the whole exchange.
whole='exchange_state\.h|exchange/step\.h|struct edge_exchange\b'
if (cd "$lint_root" && lint_files | grep '^edge/exchange/reserve/' | xargs -r -d '\n' grep -nHE "$whole"); then
    echo 'edge/exchange/reserve/ may not see struct edge_exchange'
    status=1
fi
if (cd "$lint_root" && lint_files | grep '^edge/' | grep -vE '^edge/exchange/(error\.c|exchange_state\.h)$' |
    xargs -r -d '\n' grep -nH recorded_error); then
    echo "only exchange_record_error may write a call's error"
    status=1
fi
exit $status
