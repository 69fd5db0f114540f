# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# The builds of tests/run, and the work that it does ahead on idle cores.

built=' ' # the builds that this run has made

# build STAGE [cmake arguments]: configures build/test/STAGE, and builds `target` or everything.
build() {
    local stage=$1
    shift
    [[ $built != *" $stage "* ]] || return 0
    say "$stage: building"
    if ! cmake -S . -B "build/test/$stage" -G Ninja -DHOLDFAST_WERROR=ON -DHOLDFAST_DEBUG_INFO=-g1 \
        "$@" >>"$logs/$stage.log" 2>&1; then
        stage_broke "$stage" 'configuring'
        return 1
    fi
    if ! cmake --build "build/test/$stage" --target "${target:-all}" >>"$logs/$stage.log" 2>&1; then
        stage_broke "$stage" 'the build'
        return 1
    fi
    built+="$stage "
}

mapfile -t releases <tests/released/releases.txt

has_history() { [ -e .git ] && git cat-file -e "${releases[0]}^{commit}" 2>/dev/null; }

# build_releases STAGE: builds the programs of earlier releases into build/old, once.
build_releases() {
    local release
    has_history || return 0
    for release in "${releases[@]}"; do
        [ ! -e "build/old/$release/bin/holdfastctl" ] || continue
        say "$1: building the release $release"
        if ! tools/old-programs "$release" >>"$logs/$1.log" 2>&1; then
            stage_broke "$1" "the build of the release $release"
            return 1
        fi
    done
}

# --- work ahead ----------------------------------------------------------------------------------

ahead='' # the process group that works ahead
linted=$logs/ahead.ctest

# work_ahead STAGE...: does what these stages can do early, whenever a core is idle. A build that
# fails here fails again in its stage, which reports it. The work of a stage holds a lock until it
# is done.
work_ahead() {
    local stage lock locks=()
    for stage in "$@"; do
        exec {lock}>"$logs/ahead.$stage.lock"
        flock "$lock"
        locks+=("$lock")
    done
    set -m
    (
        chrt --idle --pid 0 $BASHPID || exit
        test_limit_s=$total_limit_s
        for lock in "${locks[@]}"; do
            case $1 in
            lint) calendar=real ctest_of release -R '^lint\.' >"$linted" ;;
            asan | tsan) "build_$1" ;;
            esac
            flock --unlock "$lock"
            shift
        done
    ) </dev/null >"$logs/ahead.log" 2>&1 &
    ahead=$!
    set +m
    for lock in "${locks[@]}"; do exec {lock}>&-; done
    trap 'kill -- -"$ahead" 2>/dev/null' EXIT
}

finish_ahead() { flock "$logs/ahead.$1.lock" true; }
