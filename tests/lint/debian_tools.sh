#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: debian_tools.sh SOURCE BUILD [cmake arguments]
# Builds what tests/run builds by default, with Debian's own GCC and CMake. They make the packages and
# the image, and may be older than the tools of the other stages.
set -euo pipefail

work=$2/debian # ccache then sees the same relative paths in each work tree
rm -rf "$work"
mkdir "$work"
trap 'rm -rf "$work"' EXIT
export PATH=/usr/bin CC=/usr/bin/gcc
if ! { cmake -S "$1" -B "$work" --preset quick "${@:3}" && cmake --build "$work"; } >"$work/log" 2>&1; then
    tail -n 40 "$work/log"
    exit 1
fi
