# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# Runs files of Node.js tests for tests/run, as tests/schedule.txt says.

# Prefers the Node.js that tools/setup has fetched, because the system's was too old. A user's PATH
# often lacks the folder of nginx and HAProxy.
choose_programs() {
    [ ! -x build/tools/node/bin/node ] || PATH=$root/build/tools/node/bin:$PATH
    export PATH=$PATH:/usr/sbin:$root/build/tools/nginx/usr/sbin:$root/build/tools/haproxy/usr/sbin
}

# fetch_packages STAGE [FOLDER]: the stage main takes only the official SDKs, which are the
# "dependencies" of tests/e2e/package.json.
fetch_packages() {
    local folder=${2:-tests/e2e} options=() stamps=(.all .main)
    [ "$1" != main ] || options=(--omit=dev) stamps=(.main)
    if [ "$1" != main ] && [ "$folder" = tests/e2e ]; then
        fetch_packages "$1" tests/lint || return # openapi-typescript needs the older TypeScript there.
    fi
    [ ! "$folder/node_modules/${stamps[0]}" -nt "$folder/package-lock.json" ] || return 0
    say "$1: fetching the npm packages of $folder"
    if ! (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund "${options[@]}") >>"$logs/$1.log" 2>&1; then
        stage_broke "$1" 'npm ci'
        return 1
    fi
    (cd "$folder/node_modules" && touch .package-lock.json "${stamps[@]}")
}

programs=release # the build that the Node.js tests use
node=(node)      # the command that runs a file

# marked MARK: prints the files whose rows have this mark.
marked() {
    awk -v mark="$1" '/^[^#]/ { for (i = 4; i <= NF; i++) if ($i == mark) print "tests/" $1 ".test.mjs" }' tests/schedule.txt
}

# unmet_need MARK...: prints why this machine cannot run a file with these marks, if it cannot.
unmet_need() {
    if [[ " $* " == *' history '* ]] && ! has_history; then
        echo 'it needs a git clone with the whole history'
    elif [[ " $* " == *' browser '* ]] && ! command -v chromium-headless-shell >/dev/null; then
        echo 'it needs Chromium'
    fi
}

# describe_file FILE: prints the file as a test of ctest.
describe_file() {
    local name=${1#tests/} row why command=(env)
    name=${name%.test.mjs}
    read -ra row < <(grep "^$name " tests/schedule.txt)
    local seconds=${row[1]:-1} takes=${row[2]:-2} marks=" ${row[*]:3} "
    [[ $marks != *' real-date '* ]] || command+=(-u LD_PRELOAD)
    if [ "$takes" = alone ]; then
        takes=$slots
    elif [[ $name == e2e/* ]]; then
        command+=(HOLDFAST_CROWDED=1)
    fi
    command+=("${node[@]}" --test-reporter=spec "$1")
    why=$(unmet_need "$marks")
    [ -z "$why" ] || command=(sh -c "echo 'skipped: $why'; exit 77")
    echo "add_test($name $(printf '[[%s]] ' "${command[@]}"))"
    echo "set_tests_properties($name PROPERTIES WORKING_DIRECTORY [[$root]]"
    echo "    COST $seconds PROCESSORS $takes SKIP_RETURN_CODE 77)"
}

# run_files STAGE SLOTS FILE...: runs the files by ctest.
run_files() {
    local stage=$1 slots=$2 folder=$1-files file
    shift 2
    say "$stage: $# files"
    rm -rf "build/test/$folder" && mkdir -p "build/test/$folder"
    for file in "$@"; do
        describe_file "$file"
    done >"build/test/$folder/CTestTestfile.cmake"
    run_ctest "$stage" "$folder"
}

# run_node STAGE FILE...: runs several files at a time, if each can have a network of its own. Files
# that share a network would take each other's ports.
run_node() {
    local node=("$root/tests/isolate" node) slots=$((3 * $(nproc)))
    build "$programs" && fetch_packages "$1" || return
    if printf '%s\n' "${@:2}" | grep -xFf <(marked history) >/dev/null; then
        build_releases "$1" # if it fails, the tests that do not need them still run
    fi
    tests/isolate true 2>/dev/null || node=(node) slots=1
    run_files "$1" $slots "${@:2}"
}
