#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: ctl.sh HOLDFASTCTL
# F47: what holdfastctl does without a running cluster: it refuses wrong values, makes a cluster's
# files once, and lists its certificates.
set -euo pipefail

. "$(dirname "$0")/lib.sh"
program=${1:?usage: ctl.sh HOLDFASTCTL}
ctl() { expect "$1" "$2" "$program" "${@:3}"; }

ctl 2 '--name TEXT is missing' org create
ctl 2 'expected 1 to 128 bytes of UTF-8' org create --name ''
ctl 2 'expected 1 to 128 bytes of UTF-8' team create --org x --name ''
ctl 2 'expected a time to come' key create --org x --expires 2020-01-01
ctl 2 'at most 16 names of models' key create --org x --models a,,b
ctl 2 'expected a UUID,' adjust --org x --hold 3 --amount 1
ctl 2 'expected a UUIDv7' deposit --org x --amount 1 --id 3f2504e0-4f89-41d3-9a0c-0305e82c3301
ctl 2 'expected org, team' budget put --org x --scope galaxy --limit 1
ctl 2 'a new budget needs' budget put --org x --limit 1
ctl 2 '--limit is missing' budget put --org x --scope org
ctl 2 '--rpm is missing' budget put --org x --scope org --limit 1 --mode throttle
ctl 2 '--soft-limit is missing' budget put --org x --scope org --mode throttle --rpm 1
ctl 2 '--downgrade-to is missing' budget put --org x --scope org --limit 1 --mode auto_downgrade
ctl 2 '--downgrade-to is missing' budget put --org x --template growth
ctl 2 '--downgrade-to is for' budget put --org x --template enterprise --downgrade-to gpt-4o-mini
ctl 2 'unknown option: --alerts' budget put --org x --scope org --limit 1 --alerts 50
ctl 2 '--group exclude each other' audit --org x --group
ctl 2 '"code": "usage"' audit --org x --group --json
ctl 2 '"code": "usage"' org list --frobnicate --json
ctl 2 'No such file' org list --config "$place/none.conf"
ctl 2 'last.conf: No such file' org list --config "$place/first.conf" --config "$place/last.conf"
ctl 2 '--amount is given twice' deposit --org x --amount 1 --amount 2
ctl 2 'at most 16 names of models' key set --org x --key 1 --models ''
ctl 2 '"error"' org list --config "$place/none.conf" --json
ctl 2 'No such file' price import "$place/none.json" --dry-run
printf '{"a": 1}' >"$place/odd.json"
ctl 2 'neither the LiteLLM price map nor' price import "$place/odd.json" --dry-run
ctl 0 '"uuid"' uuid --json
[[ $("$program" uuid) =~ ^[0-9a-f-]{36}$ ]] || fail 'uuid prints more than a UUID'

printf '{"m": {"litellm_provider": "x", "input_cost_per_token": 1e-06}}' >"$place/map.json"
ctl 0 '"rows": 1' price import "$place/map.json" --dry-run --json

dir=$place/cluster
ctl 0 '"cluster"' init --out "$dir" --ports auto --trust-cost --json
grep -qx 'trust_cost = true' "$dir/edge-1.conf" || fail 'init ignored --trust-cost'
ctl 0 'node-2-client.pem' certs show "$dir/certs"
ctl 0 '"days_left": 82' certs show "$dir/certs" --json
ctl 2 'No such file' certs show "$dir/none"
ctl 2 'no .pem and no .crt' certs show "$dir/data"
ctl 2 '"code": "files"' certs show "$dir/none" --json
ctl 2 '"code": "usage"' certs show --json
ctl 2 '"code": "usage"' certs issue --frobnicate --json
ctl 2 '"code": "files"' certs issue --json --out "$dir/certs" --kind node --name node-1
ctl 2 'expected node, edge, ctl or web' certs issue --out "$dir/certs" --kind peer --name x
ctl 0 'front-web.crt' certs issue --out "$dir/certs" --kind web --name front --host api.test
ctl 2 'exists: --force replaces it' certs init --out "$dir/certs"
ctl 0 '"node-1-client.pem"' certs init --out "$place/certs" --nodes 1 --edges 1 --json
ctl 0 'peer_name = four.peer.holdfast' certs issue --out "$dir/certs" --kind node --name four
ctl 2 'exists: init overwrites nothing' init --out "$dir"
[ "$(stat -c %a "$dir/operator.token")" = 600 ] || fail 'operator.token is readable by others'
ctl 2 'exclude each other' init --out "$place/b" --ports auto --base-port 8000
ctl 2 '8 numbers' init --out "$place/b" --ports 1,2,3
ctl 2 'http:// or https://' init --out "$place/b" --provider-url localhost
[ ! -e "$place/b" ] || fail 'a refused init left files'
token=$(cat "$dir/operator.token")
if "$program" init --out "$place/c" --ports auto --json | grep -q 'op-hf-'; then fail 'init printed a token'; fi
if grep -rq --exclude operator.token -e "$token" "$dir"; then fail 'the token stands in another file'; fi

ctl 3 '"quorum": false' status --config "$dir" --timeout 1 --json
ctl 3 '"drift": null' status --config "$dir" --timeout 1 --json
ctl 3 'no leader, 0 of 3 nodes reachable' org list --config "$dir" --timeout 1
ctl 0 'survives no more failures' init --out "$place/two" --nodes 2 --ports auto
ctl 0 'node-1.conf --init-if-empty' init --out "$place/one" --nodes 1 --ports auto
ctl 0 '"cluster"' init --out "$place/five" --nodes 5 --ports auto --json
asked=$SECONDS
ctl 3 'connection refused' status --config "$place/five" --timeout 1 --json
[ $((SECONDS - asked)) -lt 4 ] || fail "five dead nodes were asked one after the other: $((SECONDS - asked)) s"
ctl 3 'not available' org list --config "$dir" --timeout 1
chmod 000 "$dir/operator.token"
[ "$(id -u)" = 0 ] || ctl 2 'ermission' org list --config "$dir" --timeout 1
printf '[ledger]\nclutser = x\n' >"$dir/ctl.conf"
ctl 2 'ctl.conf' status --config "$dir"

finish
