#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: configure.sh SOURCE
# Checks that CMake rejects library versions that Holdfast cannot use, and links libraft statically.
set -u
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"
cat >"$place/CMakeLists.txt" <<CMAKE
cmake_minimum_required(VERSION 3.25...4.4)
project(dependencies C)
include("$1/cmake/Dependencies.cmake")
get_target_property(raft hf::raft INTERFACE_LINK_LIBRARIES)
message(STATUS "linking \${raft}")
CMAKE

# configure LIBRAFT STATUS TEXT: with this version, cmake has that status and output.
configure() {
    printf 'Name: raft\nDescription: raft\nVersion: %s\n' "$1" >"$place/raft.pc"
    PKG_CONFIG_PATH=$place expect "$2" "$3" cmake -S "$place" -B "$place/build" -U '*RAFT*' \
        -DHOLDFAST_STATIC=
}

configure 0.22.1 0 /libraft.a
configure 0.15.0 1 "libraft 0.22.1 is required (found: '0.15.0')"
configure 0.22.2 1 "libraft 0.22.1 is required (found: '0.22.2')"

# configure_nng VERSION STATUS TEXT: the same for a source package of libnng.
configure_nng() {
    echo "$1" >"$place/nng/debian-version"
    expect "$2" "$3" cmake -S "$place/with-nng" -B "$place/with-nng/build" \
        -DHOLDFAST_NNG_SOURCE="$place/nng"
}

mkdir "$place/nng" "$place/with-nng"
touch "$place/nng/nng.c"
echo 'add_library(nng nng.c)' >"$place/nng/CMakeLists.txt"
cat >"$place/with-nng/CMakeLists.txt" <<CMAKE
cmake_minimum_required(VERSION 3.25...4.4)
project(with_nng C)
include("$1/cmake/Nng.cmake")
CMAKE
configure_nng 1.10.1-2 0 'Generating done'
configure_nng 1.11-1 0 'Generating done'
for version in 1.5.2-2 1.10.0-1 2.0.0-1; do
    configure_nng $version 1 "libnng 1.10.1 or a later 1.x is required (found: '$version')"
done
finish
