# SPDX-License-Identifier: Apache-2.0
# hf::nng: libnng, compiled from Debian's source package, which tools/setup fetches. Debian's own
# builds do not fit: they load mbedTLS, and that of Debian 13 needs a newer glibc than the tar file
# may. This one has no TLS engine of its own, is linked statically, and gets our sanitizers.
set(HOLDFAST_NNG_SOURCE /usr/local/src/holdfast-nng CACHE PATH "The source tree of libnng")

# Version 1.5.2 stops closing descriptors after some lost connections. In version 2, a program cannot
# register a TLS engine. The header of 1.10.1 says 1.10.0, so tools/setup writes the package's version.
set(nng_version_file ${HOLDFAST_NNG_SOURCE}/debian-version)
set(nng_version "")
if(EXISTS ${nng_version_file})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${nng_version_file})
    file(STRINGS ${nng_version_file} nng_version)
endif()
if(NOT nng_version VERSION_GREATER_EQUAL 1.10.1 OR nng_version VERSION_GREATER_EQUAL 2)
    message(FATAL_ERROR
        "libnng 1.10.1 or a later 1.x is required (found: '${nng_version}'): run tools/setup, which "
        "puts its source into ${HOLDFAST_NNG_SOURCE}")
endif()

block()
    set(NNG_ENABLE_TLS ON)
    set(NNG_TLS_ENGINE none CACHE STRING "")
    foreach(unused TESTS TOOLS ENABLE_NNGCAT ENABLE_COMPAT ENABLE_HTTP ENABLE_STATS
                   PROTO_BUS0 PROTO_PAIR0 PROTO_PAIR1 PROTO_PUB0 PROTO_PULL0 PROTO_PUSH0 PROTO_REP0
                   PROTO_RESPONDENT0 PROTO_SUB0 PROTO_SURVEYOR0 TRANSPORT_FDC TRANSPORT_INPROC
                   TRANSPORT_IPC TRANSPORT_TCP TRANSPORT_WS TRANSPORT_WSS)
        set(NNG_${unused} OFF)
    endforeach()
    # arc4random needs glibc 2.36, and the two libraries would be loaded for nothing.
    set(NNG_HAVE_ARC4RANDOM OFF)
    set(NNG_HAVE_LIBATOMIC OFF)
    set(NNG_HAVE_LIBNSL OFF)
    set(BUILD_SHARED_LIBS OFF)
    set(CMAKE_EXPORT_COMPILE_COMMANDS OFF)
    set(CMAKE_MESSAGE_LOG_LEVEL WARNING)
    add_subdirectory(${HOLDFAST_NNG_SOURCE} nng EXCLUDE_FROM_ALL SYSTEM)
endblock()
target_compile_options(nng PRIVATE -w)
foreach(call connect getaddrinfo getsockopt) # proto/net/nng_library.c says why
    target_compile_definitions(nng PRIVATE ${call}=net_nng_${call})
endforeach()
add_library(hf::nng ALIAS nng)
