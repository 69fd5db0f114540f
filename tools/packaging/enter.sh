#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: unshare --mount enter.sh UID GID STAGE[,...] COMMAND...
# Runs a command of the source tree as that user, in the Debian 12 root that tools/package also uses.
# tools/setup first installs there what the stages need, unless the command has --no-install.
#
# The tree has the same path there. The network and the process ids are this machine's. So the user
# owns what the command makes, and can reach and stop what it leaves running. The user has no sudo
# in the root. It needs root; run_in_root of containers/engine.sh starts it.
set -euo pipefail
umask 022
PATH=$PATH:/usr/sbin
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tools/packaging/roots.sh
. "$root/tools/packaging/roots.sh"
uid=$1 gid=$2 stages=$3 name=build-12
shift 3
dir=$roots/$name home=/home/user-$uid install=()
[[ " $* " != *' --no-install '* ]] || install=(--no-install)

make_root() {
    if [ ! -d "$dir" ] && [ ${#install[@]} != 0 ]; then
        echo "error: $dir is missing, and --no-install forbids making it" >&2
        exit 1
    fi
    if [ ! -d "$roots/bare-12" ]; then
        need_debootstrap "${install[@]}"
        echo 'making a bare Debian 12'
    fi
    build_root 12 $name
}

add_user() {
    install -d -o "$uid" -g "$gid" "$dir$home"
    grep -q "^[^:]*:x:$gid:" "$dir/etc/group" || echo "group-$gid:x:$gid:" >>"$dir/etc/group"
    grep -q "^[^:]*:x:$uid:" "$dir/etc/passwd" || echo "user-$uid:x:$uid:$gid::$home:/bin/bash" >>"$dir/etc/passwd"
}

set_up() {
    local status=0 path
    in_root $name "$root/tools/setup" --for "$stages" "${install[@]}" || status=$?
    for path in "$root"/build/{setup.log,tools}; do
        [ ! -e "$path" ] || give_back "$path"
    done
    return $status
}

make_root
add_user
copy_network_settings $name /root "$home"
mkdir -p "$dir$root"
mount --bind "$dir" "$dir"
mount --rbind "$root" "$dir$root"
set_up
for path in /dev /proc /sys; do
    mount --rbind $path "$dir$path"
done

# The root also becomes that of the namespace, because a process in a mere chroot cannot make the
# user namespaces that the tests need.
cd "$dir"
mount --no-mtab --move . /
exec chroot . /usr/bin/setpriv --reuid="$uid" --regid="$gid" --clear-groups /usr/bin/env --chdir="$root" \
    "${clean_env[@]}" "HOME=$home" "TERM=${TERM:-dumb}" ${CFLAGS:+"CFLAGS=$CFLAGS"} "$@"
