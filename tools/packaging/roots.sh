# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Debian systems in folders, made by debootstrap. tools/package builds in them, and tests/install
# installs into them. They need root. Every mount is in a namespace that ends with its command, so a
# root can be deleted at any time. The caller sets `root` to the source tree.

roots=${HOLDFAST_ROOTS:-${root:?}/build/roots}

suite_of() { # suite_of 12|13
    case $1 in
    12) echo bookworm ;;
    13) echo trixie ;;
    *) return 1 ;;
    esac
}

# bare_root RELEASE: makes $roots/bare-RELEASE, once. Nothing is installed there later.
bare_root() {
    local dir=$roots/bare-$1
    [ ! -d "$dir" ] || return 0
    mkdir -p "$roots"
    rm -rf "$dir.new"
    if ! PATH=$PATH:/usr/sbin unshare --mount debootstrap --variant=minbase "$(suite_of "$1")" \
        "$dir.new" ${HOLDFAST_MIRROR:+"$HOLDFAST_MIRROR"} >"$dir.log" 2>&1; then
        tail -n 5 "$dir.log" >&2
        echo "debootstrap failed; whole output: $dir.log" >&2
        return 1
    fi
    mv "$dir.new" "$dir"
}

# copy_root FROM TO: names of folders in $roots.
copy_root() {
    rm -rf "${roots:?}/$2" "$roots/$2.new"
    cp -a "$roots/$1" "$roots/$2.new" && mv "$roots/$2.new" "$roots/$2"
}

# in_root NAME COMMAND...: runs it there with a clean environment. What it starts ends with it.
in_root() {
    local dir=$roots/$1
    shift
    cp -L /etc/resolv.conf /etc/hosts "$dir/etc/"
    unshare --mount --pid --kill-child --root="$dir" --mount-proc \
        /usr/bin/env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin HOME=/root \
        LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive ${http_proxy:+"http_proxy=$http_proxy"} "$@"
}

# copy_into NAME: /src of that root becomes a copy of the source tree, without git. It keeps its
# build folder.
copy_into() {
    local src=$roots/$1/src
    mkdir -p "$src" && find "$src" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} + || return
    tar -c -C "$root" --exclude={./build,./.git,./holdfast,node_modules,.env} . |
        tar -x -C "$src" --no-same-owner
}

# clone_into NAME: /src of that root becomes a clone of the source tree, with the changes that are
# not committed. Files that have not changed keep their times, so a second build is quick.
clone_into() {
    local src=$roots/$1/src files=$roots/$1/src.files
    [ -d "$src/.git" ] || git init -q "$src" || return
    git -c safe.directory='*' -C "$root" ls-files -z --cached --others --exclude-standard >"$files" &&
        git -C "$src" fetch -q --update-shallow --upload-pack "git -c safe.directory='*' upload-pack" "$root" HEAD &&
        git -C "$src" reset -q --hard FETCH_HEAD && git -C "$src" clean -q -fd || return
    local file
    while IFS= read -r -d '' file; do
        if [ ! -e "$root/$file" ]; then
            rm -f "$src/$file"
        elif ! cmp -s "$root/$file" "$src/$file"; then
            install -D -m "$(stat -c %a "$root/$file")" "$root/$file" "$src/$file" || return
        fi
    done <"$files"
}
