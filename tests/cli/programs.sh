#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: programs.sh PROGRAM...
# F47: all programs have one style of command line. --help describes every command in 80 columns,
# --version is the same everywhere, and a wrong command line ends with status 2 and one line on
# stderr that names the program and the word, then any suggestion, and where the help is.
set -euo pipefail

. "$(dirname "$0")/lib.sh"

# try STATUS PROGRAM ARGS...: sets out and err.
try() {
    local want=$1 got=0
    shift
    out=$("$@" 2>"$place/err" </dev/null) || got=$?
    err=$(cat "$place/err")
    [ "$got" = "$want" ] || fail "'$*' ended with $got, not $want: $out$err"
}

# wrong TEXT PROGRAM ARGS...: the command line is refused, and the first line has TEXT.
wrong() {
    local text=$1 name
    shift
    name=$(basename "$1")
    try 2 "$@"
    [ -z "$out" ] || fail "'$*' wrote to stdout: $out"
    [[ ${err%%$'\n'*} == "$name: "*"$text"* ]] || fail "'$*' did not say '$text': $err"
    [[ $err == *$'\n'"Try '$name"*" --help'." ]] || fail "'$*' does not say where the help is: $err"
}

# describes PROGRAM COMMAND...: its help is complete, and so is that of the commands below it.
describes() {
    local program=$1 path below command
    path=$(basename "$program")${2+ ${*:2}}
    if [ "$path" = holdfastctl ]; then try 0 "$@" help all; else try 0 "$@" --help; fi
    [[ $out == "usage: $path "* ]] || fail "$path --help begins with: ${out%%$'\n'*}"
    [ -z "$err" ] || fail "$path --help wrote to stderr: $err"
    local parts=('options' '  --version  ' 'exit status:' $'\n  0  ')
    if [[ $path == 'holdfastctl '* ]]; then
        parts=('exit statuses: holdfastctl help all')
        [[ $out != *@(  --version  |options of every command)* ]] || fail "$path --help repeats the global options"
        [[ $out != *" TEXT ..."* ]] || fail "$path --help does not name its argument"
    fi
    for part in "${parts[@]}" 'example:' "  ${path%% *} "; do
        [[ $out == *"$part"* ]] || fail "$path --help has no '$part'"
    done
    [ "$(wc -L <<<"$out")" -le 80 ] || fail "$path --help is wider than 80 columns"
    below=$(sed -n '/^commands:/,/COMMAND/s/^  \([a-z][a-z-]*\) .*/\1/p' <<<"$out")
    for command in $below; do
        describes "$@" "$command"
    done
}

# fits_one_screen PROGRAM: its --help has the commands of a first week, and the bare program shows it.
fits_one_screen() {
    local short noun verbs verb n=0
    try 0 "$1" --help
    short=$out
    [ "$(wc -l <<<"$short")" -lt 24 ] || fail "--help and the prompt need more than 24 lines"
    [ "$(wc -L <<<"$short")" -le 80 ] || fail "--help is wider than 80 columns"
    [[ $short == *'  provider '* && $short != *@(deposit|customer|plan|operator)* ]] || fail "--help is not for one company"
    while read -r noun verbs; do
        for verb in ${verbs//|/ } --version; do try 0 "$1" "$noun" "$verb" --help; done
        n=$((n + $(tr '|' '\n' <<<"$verbs" | wc -l)))
    done < <(sed -n 's/^  \([a-z][a-z |]*\)  [A-Z].*/\1/p' <<<"$short")
    ((n >= 20 && n <= 30)) || fail "--help has $n commands"
    try 2 "$1"
    [[ -z $out && $err == "$short" ]] || fail "the bare program does not show the short help: $out$err"
}

# lists_own_exits PROGRAM: a command lists exit statuses only if they differ from the common ones.
lists_own_exits() {
    try 0 "$1" budget put --help
    [[ $out == *'budget put LABEL ...'* && $out != *'exit status:'* ]] || fail "budget put --help: $out"
    try 0 "$1" status --help
    [[ $out == *$'\n  4  --check, --strict or --history'* ]] || fail "status --help: $out"
    try 0 "$1" grow --help
    [[ $out == *$'\n  4  --ssh'* ]] || fail "grow --help: $out"
}

# suggests LINES PROGRAM ARGS...: the command line is refused, and exactly these commands are suggested.
suggests() {
    wrong '' "${@:2}"
    [ "$(sed -n 's/^  holdfastctl //p' <<<"$err")" = "$1" ] || fail "'${*:3}' does not suggest '$1': $err"
}

corrects_commands() {
    local pair
    suggests 'team create --name NAME' "$1" team add
    suggests "team create 'R&D'\\''s \$(id)' --models 'gpt-*'" "$1" team add "R&D's \$(id)" --models 'gpt-*'
    suggests 'team create research' "$1" create teams research
    suggests 'key create --label ci' "$1" key add --name=ci
    suggests 'key revoke ci' "$1" keys remove ci
    suggests 'member invite ann@example.com --role admin' "$1" member create ann@example.com --role admin
    suggests $'provider add xai\nprovider set xai' "$1" provider put xai
    suggests 'budget show monthly' "$1" budget get monthly
    suggests 'budget put --budget monthly --limit 5' "$1" budget set monthly --limit 5
    suggests 'budget put --scope team --subject lab --limit 5' "$1" budget put --team lab --limit 5
    suggests 'budget put --scope key --subject ci --limit 5 --update' "$1" budget set --key ci --limit 5
    suggests 'limit put --scope team --subject lab --rpm 5' "$1" limit put --scope team --team lab --rpm 5
    # No suggestion is wrong itself, has a secret or a control character, or contradicts other advice.
    suggests 'team create --help' "$1" team add lab --colour red
    suggests 'team create --help' "$1" team add $'lab\e[2J'
    suggests 'channel put --kind slack --to ...' "$1" channel add --kind slack --to https://127.0.0.1/secret
    suggests 'key revoke sk-hf-...' "$1" keys remove sk-hf-0123456789abcdef
    suggests 'provider add gpu --base-url=https://...' "$1" provider create gpu --base-url=https://ann:secret@127.0.0.1/v1
    suggests '' "$1" budget put --scope member --team lab --limit 5
    suggests '' "$1" key rename ci
    for pair in run:holdfast-run 'audit:holdfastctl replay' 'plan:--dry-run'; do
        try 0 "$1" "${pair%%:*}" --help
        [[ ${out//$'\n'/ } == *"${pair#*:}"* ]] || fail "the help of ${pair%%:*} does not name ${pair#*:}"
    done
}

version=
for program in "$@"; do
    name=$(basename "$program")
    describes "$program"
    try 0 "$program" -h
    [[ $out == "usage: $name "* ]] || fail "$name -h begins with: ${out%%$'\n'*}"
    try 0 "$program" --version
    [[ $out =~ ^$name\ [0-9]+\.[0-9]+\.[0-9]+\ \(commit\ ([0-9a-f]{12}(,\ with\ changes)?|unknown)\)$ ]] ||
        fail "$name --version says: $out"
    [ "${version:=${out#* }}" = "${out#* }" ] || fail "$name is another version: $out"
    wrong --frobnicate "$program" --frobnicate
    [[ $name =~ ^holdfast-(hold|run)$ ]] || wrong frobnicate "$program" frobnicate # these run any command
    case $name in
    holdfast-ledger)
        wrong '--config FILE is missing' "$program"
        wrong '--config FILE: the value is missing' "$program" --config
        wrong 'unexpected argument: leftover' "$program" --config x leftover
        wrong 'unknown command: bakcup (did you mean backup?)' "$program" bakcup
        wrong 'unknown option: --chekc (did you mean --check?)' "$program" --chekc
        wrong 'expected a time from 1s to 1d' "$program" seed --config x --timeout 0
        try 2 "$program" --config "$place/none.conf"
        [[ $err == "$name: "*none.conf*'No such file'* ]] || fail "$name, a missing file: $err"
        try 2 "$program" backup --json
        [ "$out" = '{"error": {"code": "usage", "message": "--config FILE is missing"}, "result": "failed", "cause": "--config FILE is missing"}' ] ||
            fail "backup --json: $out"
        ;;
    holdfast-edge)
        wrong '--config FILE is missing' "$program" --check
        try 2 "$program" --config "$place/first.conf" --config "$place/last.conf"
        [[ $err == *last.conf*'No such file'* ]] || fail "$name, --config twice: $err"
        wrong '--probe needs --check' "$program" --config x --probe
        wrong 'need --check --probe' "$program" --config x --check --model m
        try 2 "$program" --config "$place/none.conf"
        [[ $err == "$name: "*none.conf*'No such file'* ]] || fail "$name, a missing file: $err"
        ;;
    holdfast-replay)
        wrong '--data DIR is missing' "$program"
        wrong '--at TIME: the value is missing' "$program" --data x --at
        wrong 'expected a date or a time' "$program" --data x --at yesterday
        wrong '64 hex digits' "$program" --data x --expect-head 12:ab
        wrong 'a number from 1 to 1048576' "$program" --data x --memory 0
        wrong 'unexpected argument: leftover' "$program" --data x leftover
        try 2 "$program" --data "$place/none"
        ;;
    holdfast-bench)
        wrong 'a command is missing: ledger, prepare, http or streams' "$program"
        wrong '--clients N: the value is missing' "$program" ledger --clients
        wrong 'are more than --clients' "$program" http --url x --clients 1 --threads 2
        wrong 'are more than --clients, 1' "$program" ledger --config x --connections 1 --threads 2
        wrong 'are more than --clients, 1' "$program" prepare --config x --connections 1 --threads 2
        wrong '--url URL is missing' "$program" http
        wrong 'unexpected argument: leftover' "$program" http --url http://127.0.0.1:1 leftover
        ;;
    holdfast-hold)
        wrong '--max DOLLARS is missing' "$program"
        wrong 'COMMAND [ARG]... is missing' "$program" --max 1
        wrong 'must stand after --' "$program" --max 1 true
        wrong 'expected dollars' "$program" --max much -- true
        wrong '--max is given twice' "$program" --max 1 --max 2 -- true
        ;;
    holdfast-run)
        wrong '--budget DOLLARS is missing' "$program"
        wrong 'must stand after --' "$program" --budget 1 true
        wrong 'expected dollars' "$program" --budget much -- true
        wrong 'expected http://HOST' "$program" --budget 1 --url 127.0.0.1:7406 -- true
        ;;
    holdfast-mock)
        wrong '--port N: the value is missing' "$program" --port
        wrong '--port N: expected a number from 0 to 65535' "$program" --port http
        wrong 'go together' "$program" --tls-key x
        ;;
    holdfastctl)
        fits_one_screen "$program"
        lists_own_exits "$program"
        corrects_commands "$program"
        wrong 'a command is missing: create, list, show, set, pause, resume or delete' "$program" org
        wrong 'unknown command: deopsit (did you mean deposit?)' "$program" deopsit
        wrong 'options stand after the command: --config' "$program" --config x org list
        wrong 'unknown option: --amout (did you mean --amount?)' "$program" deposit --amout 1
        wrong '--amount DOLLARS: expected dollars' "$program" deposit --amount 12,50
        wrong '--timeout SECONDS: the value is missing' "$program" org list --timeout
        ;;
    esac
done
[ $# = 8 ] || fail "eight programs, not $#"
finish
