# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# The stages of tests/run. Its help describes them.

# Simulations with a deliberate fault, which the checkers must find. Once is enough, in the release
# build.
mutants='^sim\.mutants?_'

skip_stage() {
    count 0 0 1
    judge_skips <<<"$stage: $1"
}

# These flags build in about half the time of a release. A report needs only lines and functions.
light=(-DCMAKE_BUILD_TYPE=None '-DCMAKE_C_FLAGS=-Og -g1 -pipe -Dyyjson_inline=inline')

# Most of this stage's time is its build, so it has a light one. The compiler's warnings depend on the
# flags, and only those of a release are errors.
stage_main() {
    local files programs=main repeated='^(replay[.](damage|scratch|bench|backups)|unit[.]core_random)'
    local -x HOLDFAST_CASES=chat.case,messages.case,responses.case,gemini.case,broken.case,last-money.case
    build main "${light[@]}" -DHOLDFAST_ALL_TESTS=OFF -DHOLDFAST_WERROR=OFF || return
    slots=$(($(nproc) + 1)) HOLDFAST_SIM_BRIEF=1 run_ctest main main -E "$mutants|$repeated"
    mapfile -t files < <(marked main)
    HOLDFAST_CHAOS_BRIEF=1 run_node main "${files[@]}"
}

# The tests of the stage sim only compute, and ask no real clock.
computing='^(sim[.]|replay[.]damage)'

# Many of these tests wait, so one more runs than there are cores.
stage_release() {
    local later
    build release || return
    if [ "$unit_only" = yes ]; then
        run_ctest release release -R '^unit\.'
    else
        read -ra later <<<"${stages#*release}"
        work_ahead "${later[@]}"
        slots=$(($(nproc) + 1)) run_ctest release release -E "^lint[.]|$computing"
    fi
}

ahead_sim() { ctest_ahead sim release -R "$computing"; }
stage_sim() { build release && finish_ctest sim release -R "$computing"; }

ahead_lint() { calendar=real ctest_ahead lint release -R '^lint\.'; }
stage_lint() {
    [ -f build/test/release/build.ninja ] || build release || return
    calendar=real finish_ctest lint release -R '^lint\.'
}

# run_sanitized STAGE FILE...: runs Node.js tests with the programs of a sanitizer's build. Each process
# writes the sanitizer's reports to a file of its own. A report is a failure, even if all tests pass.
run_sanitized() {
    local stage=$1 reports=$logs/$1.report
    fetch_packages "$stage" || return
    ASAN_OPTIONS=${ASAN_OPTIONS-}:log_path=$reports UBSAN_OPTIONS=${UBSAN_OPTIONS-}:log_path=$reports \
        TSAN_OPTIONS=${TSAN_OPTIONS-}:log_path=$reports run_files "$stage" 1 "${@:2}"
    if compgen -G "$reports.*" >/dev/null; then
        say "$stage: reports of a sanitizer: $(ls "$reports".*)"
        head -n 60 "$reports".*
        count 0 1 0
    fi
}

# brief_chaos STAGE: kills processes, cuts connections and lets a disk fail, under a sanitizer.
brief_chaos() {
    local node=(node '--test-name-pattern=anything_is_killed|lines_that_swallow|follower_whose_disk_fails')
    HOLDFAST_CHAOS_BRIEF=1 run_sanitized "$1" tests/chaos/{campaign,lines,disk}.test.mjs
}

set_asan_options() {
    export ASAN_OPTIONS=verify_asan_link_order=0:allocator_may_return_null=1:strict_string_checks=1:detect_stack_use_after_return=1:check_initialization_order=1
    export LSAN_OPTIONS=suppressions=$root/tests/lsan.supp:print_suppressions=0
    export UBSAN_OPTIONS=print_stacktrace=1:halt_on_error=1
}

asan_sims=(asan asan -R '^sim\.' -E "$mutants")

build_asan() { build asan "${light[@]}" -DHOLDFAST_SANITIZE=address,undefined; }

ahead_asan() {
    local programs=asan
    set_asan_options
    build_asan && ctest_ahead "${asan_sims[@]}"
}

stage_asan() {
    local programs=asan
    set_asan_options
    finish_ahead asan
    build_asan || return
    finish_ctest "${asan_sims[@]}"
    run_ctest asan asan -R '^(unit|cases|http|fuzz)\.'
    brief_chaos asan
}

# LeakSanitizer reports when a program exits, and these tests end their programs with SIGTERM.
stage_leaks() {
    local programs=asan test_limit_s=3600 node=("$root/tests/isolate" node)
    local -x HOLDFAST_PAIRS=1/1 HOLDFAST_LIVES=2:retention,grow,backup,rotate,replace,move,restore,months
    tests/isolate true 2>/dev/null || node=(node)
    set_asan_options
    # The strict check demands a NUL even from strndup(), which may copy bytes that have none.
    ASAN_OPTIONS+=:strict_string_checks=0
    build_asan || return
    run_sanitized leaks tests/e2e/{recorded-calls,life,gather}.test.mjs
    # This takes minutes, which is longer than ctest allows a unit test.
    if HOLDFAST_CUTS=3000 timeout $test_limit_s build/test/asan/bin/test_nng_conn >>"$logs/leaks.log" 2>&1; then
        tally leaks '1 0 0'
    else
        stage_broke leaks test_nng_conn
    fi
}

build_tsan() { target=threaded build tsan "${light[@]}" -DHOLDFAST_SANITIZE=thread; }
ahead_tsan() { build_tsan; }

# The thread sanitizer cannot start where addresses have too many random bits, as in a container on
# Ubuntu 24.04.
tsan_starts() {
    local probe=build/test/tsan-probe
    cc -fsanitize=thread -x c -o $probe - <<<'int main(void) { return 0; }' || return
    for _ in {1..10}; do
        $probe || return
    done
}

stage_tsan() {
    local programs=tsan
    if ! tsan_starts >>"$logs/tsan.log" 2>&1; then
        skip_stage 'the thread sanitizer does not start here; it needs vm.mmap_rnd_bits=28'
        return
    fi
    export TSAN_OPTIONS=halt_on_error=1:second_deadlock_stack=1:allocator_may_return_null=1:suppressions=$root/tests/tsan.supp
    finish_ahead tsan
    build_tsan || return
    run_ctest tsan tsan -L threaded
    brief_chaos tsan
    run_sanitized tsan tests/chaos/client.test.mjs
}

# Left out are tests that valgrind cannot run: LMDB's map of 4 TiB does not fit, forked children end
# with the memory of their parent, and some tests have deadlines in real time.
memcheck='valgrind;-q;--error-exitcode=99;--leak-check=full;--errors-for-leak-kinds=definite'
not_under_memcheck='^unit\.(data_dir|dead_reader|seed|backup|log_store|net_service|nng_conn|ledger_client|exchange|exchange_bad_provider|exchange_connections|state_sweep)$'

stage_valgrind() {
    local sim programs=valgrind
    if ! command -v valgrind >/dev/null; then
        skip_stage 'valgrind is not installed'
        return
    fi
    build valgrind -DCMAKE_CROSSCOMPILING_EMULATOR="$memcheck;--child-silent-after-fork=yes" || return
    run_ctest valgrind valgrind -R '^unit\.' -E "$not_under_memcheck"
    for sim in pump-sim holdfast-sim; do
        if ${memcheck//;/ } "build/test/valgrind/bin/$sim" --seed 3 >>"$logs/valgrind.log" 2>&1; then
            tally valgrind '1 0 0'
        else
            stage_broke valgrind "$sim"
        fi
    done
}

stage_e2e() {
    local files unchanged
    mapfile -t unchanged < <(unchanged_since_release)
    [ ${#unchanged[@]} = 0 ] || say "e2e: left out, because its paths are as in the last release: ${unchanged[*]}"
    mapfile -t files < <(printf '%s\n' tests/e2e/*.test.mjs |
        grep -vxFf <(printf '%s\n' tests/e2e/bench.test.mjs "${unchanged[@]}"))
    run_node e2e "${files[@]}"
}

stage_chaos() { run_node chaos tests/chaos/*.test.mjs; }
stage_install() { calendar=real run_node install tests/install/*.test.mjs; }

stage_extra() {
    local -x HOLDFAST_MEMORY_FULL=1 HOLDFAST_LITELLM_COMPARE=1 HOLDFAST_LITELLM='' HOLDFAST_KUBERNETES=''
    local -x HOLDFAST_PYTHON_SDK='' HOLDFAST_CASES HOLDFAST_ALL_ANSWERS=1
    local test_limit_s=1200 on_change
    HOLDFAST_CASES=$(printf '%s\n' tests/cases/*.case | paste -sd ,)
    mapfile -t on_change < <(marked on-change)
    say 'extra: fetching LiteLLM'
    ! tests/bench/peers litellm >>"$logs/extra.log" 2>&1 || HOLDFAST_LITELLM=$root/build/peers/litellm
    [ ! -d build/tools/kubernetes ] || HOLDFAST_KUBERNETES=$root/build/tools/kubernetes/bin
    say "extra: fetching OpenAI's Python SDK"
    ! tests/runner/python-sdk >>"$logs/extra.log" 2>&1 || HOLDFAST_PYTHON_SDK=$root/build/python-sdk/bin/python
    run_node extra "${on_change[@]}" \
        tests/e2e/{bench,cases,memory,many-streams,import-compared,litellm-routes,kubernetes,python-sdk,released-logs}.test.mjs
}

# The lock file stays as it is, and the next run without --newest-agents returns to it.
fetch_newest_agents() {
    local folder=tests/e2e/agents names=(@anthropic-ai/claude-code @openai/codex @google/gemini-cli) name status=0
    say 'agents: fetching the newest versions'
    (cd $folder && npm install --no-save --ignore-scripts --no-audit --no-fund "${names[@]/%/@latest}") \
        >>"$logs/agents.log" 2>&1 || status=$?
    rm -f $folder/node_modules/.all
    if [ $status != 0 ]; then
        stage_broke agents 'npm install'
        return 1
    fi
    for name in "${names[@]}"; do
        say "agents: $name $(node -p "require('./$folder/node_modules/$name/package.json').version")"
    done
}

# The agents reach no other machine, and whatever they start ends with them. The tests do not run as
# root there, because nginx would then hand its folders to a user that the namespace lacks.
stage_agents() {
    local test_limit_s=1200
    local calendar=real # Codex is linked statically, and would see another date than the edge
    local node=(unshare --map-root-user --net --pid --mount-proc --kill-child
        sh -c 'ip link set lo up && exec unshare --map-user=1000 --map-group=1000 "$@"' sh node --test)
    if [ "$newest_agents" = yes ]; then
        fetch_newest_agents || return
    else
        fetch_packages agents tests/e2e/agents || return
    fi
    build release && fetch_packages agents && run_files agents 1 tests/e2e/agents/*.test.mjs
}

stage_roots() {
    local test_limit_s=$total_limit_s calendar=real
    say 'roots: building the packages'
    if ! tools/package --debian 12 --debian 13 "${install[@]}" >>"$logs/roots.log" 2>&1; then
        stage_broke roots 'tools/package'
        return
    fi
    run_files roots 4 tests/install/roots/*.test.mjs tests/ports/dockerfile.test.mjs
}

# The unit tests are built beside the package's programs, so each library is compiled only once.
stage_arm64() {
    local test_limit_s=$total_limit_s calendar=real name=build-13-arm64 node=("$root/tests/isolate" node)
    # shellcheck source=tools/packaging/roots.sh
    . tools/packaging/roots.sh
    say 'arm64: building the packages and the unit tests'
    if ! {
        CFLAGS='-O2 -Werror' tools/package --arch arm64 --debian 13 --out build/test/arm64/packages "${install[@]}" &&
            in_root $name cmake -DHOLDFAST_TESTS=ON /src/build/package &&
            in_root $name cmake --build /src/build/package --target tests/unit/all scan-accuracy
    } >>"$logs/arm64.log" 2>&1; then
        stage_broke arm64 'the build'
        return
    fi
    judge_ctest arm64 unit < <(tests/isolate tests/ports/unit-tests $name 2>&1)
    build release && fetch_packages arm64 && run_files arm64 1 tests/ports/arm64.test.mjs
}

make_image() {
    rm -rf "$1"
    tools/package --from build/test/release --out "$1" --without-migrate "${install[@]}" &&
        tools/image --deb "$1"/*.deb --out "$1"
}

# The files share one sealed host, so they run one after the other.
stage_engines() {
    local test_limit_s=2400 calendar=real
    local -x HOLDFAST_IMAGE_DIR=${HOLDFAST_IMAGE_DIR:-}
    if [[ $(id -u) != 0 || ! -d /sys/fs/cgroup/memory ]]; then
        echo 'This stage needs root and cgroup v1. See tests/engines/README.md.' >>"$logs/engines.log"
        stage_broke engines 'the check of this machine'
        return
    fi
    say 'engines: installing the engines'
    if ! tests/engines/host/make build/engines/host >>"$logs/engines.log" 2>&1; then
        stage_broke engines 'tests/engines/host/make'
        return
    fi
    if [ -z "$HOLDFAST_IMAGE_DIR" ]; then
        HOLDFAST_IMAGE_DIR=build/engines/packages
        build release || return
        if ! make_image $HOLDFAST_IMAGE_DIR >>"$logs/engines.log" 2>&1; then
            stage_broke engines 'making the image'
            return
        fi
    fi
    run_files engines 1 tests/engines/*.test.mjs
}
