# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Debian systems in folders, made by debootstrap. tools/package builds in them, and tests/install
# installs into them. On another Linux, the demo and the tests run in one; see enter.sh. They need
# root. Every mount is in a namespace that ends with its command, so a root can be deleted at any
# time. The caller sets `root` to the source tree.

roots=${HOLDFAST_ROOTS:-${root:?}/build/roots}

# Debian's signing keys, for a system that lacks them or has only older ones, as Ubuntu 22.04 does.
keyring_package=pool/main/d/debian-archive-keyring/debian-archive-keyring_2023.3+deb12u2_all.deb
keyring_sha256=f699e2f88dca05212f2a452b58475f2993cb6993dfbafb1d0205a3291eb8b4b8

suite_of() { # suite_of 12|13
    case $1 in
    12) echo bookworm ;;
    13) echo trixie ;;
    *) return 1 ;;
    esac
}

# Prints Debian's name for this machine's processor.
own_arch() { uname -m | sed -e s/x86_64/amd64/ -e s/aarch64/arm64/; }

# give_back PATH...: what root has made in the source tree belongs to the tree's owner.
give_back() { chown -hR --reference="$root" "$@"; }

find_debootstrap() { PATH=$PATH:/usr/sbin command -v debootstrap; }

# debootstrap has no option that prints the mirror which it uses by default.
default_mirror() { sed -n 's/^DEF_MIRROR="\(.*\)"$/\1/p' "$(find_debootstrap)"; }

install_debootstrap() {
    if command -v apt-get >/dev/null; then
        apt-get -q update || true # another repository may fail
        DEBIAN_FRONTEND=noninteractive apt-get -qy -o DPkg::Lock::Timeout=300 install \
            --no-install-recommends debootstrap debian-archive-keyring gpgv
    else
        dnf -y install debootstrap dpkg wget
    fi
}

# need_debootstrap [--no-install]
need_debootstrap() {
    local log=$roots/debootstrap.log
    ! find_debootstrap >/dev/null || return 0
    if [ $# = 0 ]; then
        echo 'installing debootstrap'
        mkdir -p "$roots"
        install_debootstrap >"$log" 2>&1 && return
        tail -n 5 "$log" >&2
    fi
    cat >&2 <<'TEXT'
debootstrap is missing. Install it, and try again:
  Debian, Ubuntu     sudo apt-get install debootstrap debian-archive-keyring
  Fedora, RHEL       sudo dnf install debootstrap dpkg wget     (RHEL has them in EPEL)
If your system does not offer it, install Podman or Docker, which are then used instead.
TEXT
    return 1
}

# debian_keyring MIRROR: prints the path of a keyring that can check Debian 12 and 13.
debian_keyring() {
    local keys=/usr/share/keyrings deb=$roots/keyring.deb
    if [ ! -e $keys/debian-archive-bookworm-automatic.gpg ]; then
        wget --no-verbose -O "$deb" "$1/$keyring_package" || return
        sha256sum -c <<<"$keyring_sha256  $deb" >&2 || return
        dpkg-deb --extract "$deb" "$roots/keyring" || return
        keys=$roots/keyring$keys
    fi
    echo "$keys/debian-archive-keyring.gpg"
}

# run_debootstrap SUITE NAME: with a keyring named, debootstrap accepts nothing that is not signed.
# It cannot work in a path with spaces, so it gets a link.
run_debootstrap() (
    mirror=${HOLDFAST_MIRROR:-$(default_mirror)}
    keyring=$(debian_keyring "$mirror") && links=$(mktemp -d) || exit
    trap 'rm -r "$links"' EXIT
    ln -s "$(realpath "$roots")" "$links/roots"
    PATH=$PATH:/usr/sbin unshare --mount debootstrap --variant=minbase --arch="$(own_arch)" \
        --keyring="$keyring" "$1" "$links/roots/$2" "$mirror" || exit
    # The tar file has copies of the root's libraries, so these must have Debian's security updates.
    [ -n "${HOLDFAST_MIRROR:-}" ] || echo "deb $mirror-security $1-security main" >>"$roots/$2/etc/apt/sources.list"
)

# bare_root RELEASE: makes $roots/bare-RELEASE, once. Nothing is installed there later.
bare_root() {
    local dir=$roots/bare-$1
    [ ! -d "$dir" ] || return 0
    mkdir -p "$roots"
    rm -rf "$dir.new"
    if ! run_debootstrap "$(suite_of "$1")" "bare-$1.new" >"$dir.log" 2>&1; then
        tail -n 5 "$dir.log" >&2
        echo "debootstrap failed; whole output: $dir.log" >&2
        echo 'HOLDFAST_MIRROR can name another mirror of Debian, and HOLDFAST_ROOTS another folder.' >&2
        return 1
    fi
    mv "$dir.new" "$dir"
}

# copy_root FROM TO: names of folders in $roots.
copy_root() {
    rm -rf "${roots:?}/$2" "$roots/$2.new"
    cp -a "$roots/$1" "$roots/$2.new" && mv "$roots/$2.new" "$roots/$2"
}

# build_root RELEASE NAME: a root for builds. It keeps its packages from one run to the next.
build_root() {
    bare_root "$1" || return
    [ -d "$roots/$2" ] || copy_root "bare-$1" "$2" || return
    in_root "$2" dpkg --configure --pending # an earlier run may have been interrupted
}

# The start of a command that has nothing of this machine's environment but its proxy.
clean_env=(/usr/bin/env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin HOME=/root
    LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive ${http_proxy:+"http_proxy=$http_proxy"}
    ${https_proxy:+"https_proxy=$https_proxy"} ${no_proxy:+"no_proxy=$no_proxy"})

# in_root NAME COMMAND...: runs it there with a clean environment. What it starts ends with it.
in_root() {
    local dir=$roots/$1
    shift
    cp -L /etc/resolv.conf /etc/hosts "$dir/etc/"
    unshare --mount --pid --kill-child --root="$dir" --mount-proc "${clean_env[@]}" "$@"
}

# copy_network_settings NAME HOME...: a network may have CAs and an npm registry of its own, so the
# root gets those of this machine.
copy_network_settings() {
    local dir=$roots/$1 registry=${npm_config_registry:-} file home
    for file in /usr/local/share/ca-certificates/{,*/}*.crt /etc/pki/ca-trust/source/anchors/*; do
        [ ! -f "$file" ] || install -D -m 0644 "$file" "$dir/usr/local/share/ca-certificates/$(basename "$file" .crt).crt"
    done
    [ ! -x "$dir/usr/sbin/update-ca-certificates" ] || in_root "$1" update-ca-certificates &>/dev/null
    [ -n "$registry" ] || ! command -v npm >/dev/null || registry=$(npm config get registry)
    for home in "${@:2}"; do
        printf '%s\n' cafile=/etc/ssl/certs/ca-certificates.crt ${registry:+"registry=$registry"} >"$dir$home/.npmrc"
    done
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
