# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Lets tools/quickstart and tests/run work in a container on systems other than Debian 12 and 13.
# This file, and those scripts up to their use of it, must work with macOS's bash 3.2 and BSD tools.

# wants_container: succeeds, and sets `engine`, unless the work can be done on this system itself.
wants_container() {
    [ -n "${HOLDFAST_ENGINE:-}" ] || ! grep -qsx ID=debian /etc/os-release ||
        ! grep -qsx 'VERSION_ID="1[23]"' /etc/os-release || return 1
    local answer faults='' advice='Install Podman or Docker. On Ubuntu: sudo apt-get install podman'
    for engine in ${HOLDFAST_ENGINE:-docker podman}; do
        command -v "$engine" >/dev/null || continue
        answer=$("$engine" info 2>&1 >/dev/null) && return
        faults="$faults'$engine info' failed: $answer"$'\n'
    done
    [ "$(uname -s)" != Darwin ] ||
        advice='Install Docker Desktop, or run: brew install podman && podman machine init --now'
    [ -z "$faults" ] || advice="${faults}Start that engine, or give your user access to it."
    printf '%s: error: outside Debian 12 and 13, this needs %s.\n%s\n' \
        "${0##*/}" "${HOLDFAST_ENGINE:-Docker or Podman}" "$advice" >&2
    exit 1
}

# build_image CLONE TARGET: makes the image holdfast-TARGET. Podman keeps a health check only in
# Docker's format. HOLDFAST_BASE names another image of Debian, and HOLDFAST_CFLAGS other flags.
build_image() {
    echo "Building the image holdfast-$2 with $engine. The first build takes several minutes."
    BUILDAH_FORMAT=docker "$engine" build -f "$1/tools/packaging/containers/Dockerfile" --target "$2" \
        ${HOLDFAST_BASE:+--build-arg "BASE=$HOLDFAST_BASE"} \
        ${HOLDFAST_CFLAGS:+--build-arg "CFLAGS=$HOLDFAST_CFLAGS"} -t "holdfast-$2" "$1" || exit 1
}
