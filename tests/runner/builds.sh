# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with tests/run
# The builds of tests/run, and their caches.

built=' ' # the builds that this run has made

# All work trees of a user share this folder. Deleting it costs only time.
cache=${XDG_CACHE_HOME:-~/.cache}/holdfast

# ccache finds an object by the compiler, its arguments, and the bytes of the source and its headers.
# No setting of the user may loosen that. It gives the compiler relative paths, so that an object does
# not depend on the place of its work tree.
unset "${!CCACHE_@}"
export CCACHE_DIR=$cache/ccache CCACHE_CONFIGPATH=/dev/null CCACHE_MAXSIZE=2G
export CCACHE_BASEDIR=$root CCACHE_DEPEND=1 CCACHE_COMPILERCHECK=content

# choose_compiler STAGE: sets `compiler`, the arguments for cmake. ccache cannot safely reuse what
# needs a precompiled header. Those headers make a first build faster, so the stage main keeps them.
choose_compiler() {
    compiler=(-DCMAKE_C_COMPILER_LAUNCHER= -DHOLDFAST_PRECOMPILE=ON)
    if [ "$1" != main ] && command -v ccache >/dev/null && mkdir -p "$CCACHE_DIR" 2>/dev/null &&
        [ -w "$CCACHE_DIR" ]; then
        compiler=(-DCMAKE_C_COMPILER_LAUNCHER=ccache -DHOLDFAST_PRECOMPILE=OFF)
    fi
}

# build STAGE [cmake arguments]: configures build/test/STAGE, and builds `target` or everything.
build() {
    local stage=$1 compiler
    shift
    [[ $built != *" $stage "* ]] || return 0
    say "$stage: building"
    choose_compiler "$stage"
    if ! cmake -S . -B "build/test/$stage" -G Ninja -DHOLDFAST_WERROR=ON -DHOLDFAST_DEBUG_INFO=-g1 \
        -DHOLDFAST_ALL_TESTS=ON "${compiler[@]}" "$@" >>"$logs/$stage.log" 2>&1; then
        stage_broke "$stage" 'configuring'
        return 1
    fi
    if ! cmake --build "build/test/$stage" --target "${target:-all}" >>"$logs/$stage.log" 2>&1; then
        stage_broke "$stage" 'the build'
        return 1
    fi
    built+="$stage "
}

mapfile -t releases < <(awk '/^[^#]/ { print $1 }' tests/released/releases.txt)

has_history() { [ -e .git ] && git cat-file -e "${releases[0]}^{commit}" 2>/dev/null; }

# copy_release FROM TO MARK: copies the newer programs of a complete build. Each file arrives whole or
# not at all. The file MARK comes last, because it marks the folder as complete.
copy_release() {
    local file part=$2/part.$$
    [ -e "$1/$3" ] && mkdir -p "$2/bin" 2>/dev/null || return 0
    for file in $(cd "$1" && find bin -type f ! -path "$3") "$3"; do
        [ "$1/$file" -nt "$2/$file" ] || continue
        if ! { cp -p "$1/$file" "$part" && mv "$part" "$2/$file"; } 2>/dev/null; then
            rm -f "$part"
            return 0
        fi
    done
}

# build_release STAGE RELEASE MARK: builds programs of a release into build/old. The cache keeps
# them for other work trees. MARK is the file that tools/old-programs writes last.
build_release() {
    local stage=$1 release=$2 mark=$3 kept
    kept=$cache/old-gcc$(cc -dumpversion)/$release
    copy_release "$kept" "build/old/$release" "$mark"
    [ -e "build/old/$release/$mark" ] || say "$stage: building the release $release"
    if ! tools/old-programs "$release" >>"$logs/$stage.log" 2>&1; then
        stage_broke "$stage" "the build of the release $release"
        return 1
    fi
    copy_release "build/old/$release" "$kept" "$mark"
}

# build_releases STAGE: builds the last release, and the state machine of the first one.
build_releases() {
    has_history || return 0
    build_release "$1" "${releases[-1]}" bin/holdfastctl &&
        build_release "$1" "${releases[0]}" machine.sum
}
