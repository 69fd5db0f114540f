# SPDX-License-Identifier: Apache-2.0
# Every library Holdfast links, as one imported target each (hf::NAME). All come from Debian;
# tools/setup installs them. Nothing is vendored. libnng is in Nng.cmake.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

# Debian 12 has llhttp only in another suite (see tools/setup). It is linked statically there, so
# that the programs run without that suite. Debian has no static yyjson: packages carry a copy.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
set(static "")
if(system STREQUAL "debian;12")
    set(static llhttp)
endif()
set(HOLDFAST_STATIC "${static}" CACHE STRING "Libraries to link statically besides libraft, as llhttp;lmdb")

# hf_library(NAME header library...): an imported target for a library without a usable .pc file.
function(hf_library name header)
    find_path(HF_${name}_INCLUDE ${header})
    if(NOT HF_${name}_INCLUDE)
        message(FATAL_ERROR "${header} not found (library ${name}): run tools/setup")
    endif()
    add_library(hf::${name} INTERFACE IMPORTED)
    target_include_directories(hf::${name} SYSTEM INTERFACE ${HF_${name}_INCLUDE})
    foreach(lib IN LISTS ARGN)
        if(name IN_LIST HOLDFAST_STATIC)
            set(lib lib${lib}.a)
            set(HF_LINKED_IN ${HF_LINKED_IN} ${HF_${name}_INCLUDE}/${header} PARENT_SCOPE)
        endif()
        find_library(HF_${name}_${lib} ${lib})
        if(NOT HF_${name}_${lib})
            message(FATAL_ERROR "${lib} not found (library ${name}): run tools/setup")
        endif()
        target_link_libraries(hf::${name} INTERFACE ${HF_${name}_${lib}})
    endforeach()
endfunction()

# hf_header_version(VARIABLE macro header...): reads a version string from those headers that exist.
function(hf_header_version variable macro)
    set(version "")
    foreach(header IN LISTS ARGN)
        if(NOT version AND EXISTS ${header})
            set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${header})
            file(STRINGS ${header} line REGEX "^#define ${macro} ")
            string(REGEX MATCH "[0-9][^\"]*" version "${line}")
        endif()
    endforeach()
    set(${variable} "${version}" PARENT_SCOPE)
endfunction()

# libraft before 0.22.1 has no sound raft_step: Debian 12's own 0.15.0 loses committed entries. The
# guards in ledger/raft write private fields, which any later version may change. It is always linked
# statically, so that a system upgrade cannot replace it under an installed node.
pkg_check_modules(RAFT raft)
if(NOT RAFT_FOUND OR NOT RAFT_VERSION VERSION_EQUAL 0.22.1)
    message(FATAL_ERROR
        "libraft 0.22.1 is required (found: '${RAFT_VERSION}'). Older versions lose committed "
        "entries, and newer ones need a review of ledger/raft/guard.h. Run tools/setup, which "
        "installs it from Debian 13, or from bookworm-backports on Debian 12.")
endif()
list(APPEND HOLDFAST_STATIC raft)
hf_library(raft raft.h raft)
hf_library(lmdb lmdb.h lmdb)
hf_library(bearssl bearssl.h bearssl)
hf_library(sodium sodium.h sodium)
hf_library(uv uv.h uv)
hf_library(llhttp llhttp.h llhttp)
hf_library(yyjson yyjson.h yyjson)
hf_library(curl curl/curl.h curl)
hf_library(crypto openssl/crypto.h crypto)   # OpenSSL without its TLS
hf_library(openssl openssl/ssl.h ssl crypto) # serves HTTPS, and is the TLS library of libcurl
hf_library(inih ini.h inih)
hf_library(zlib zlib.h z)
hf_library(zstd zstd.h zstd)
hf_library(vectorscan hs/hs.h hs)
hf_library(pcre2 pcre2.h pcre2-8)
hf_library(utf8proc utf8proc.h utf8proc)
hf_library(csv csv.h csv)
hf_library(yaml yaml.h yaml)
hf_library(sqlite sqlite3.h sqlite3)

# edge/dialect/lift.c writes the private fields str_pool and alc of yyjson's document, which any
# release may change. So it is switched off for untested versions. Before you raise yyjson_untested,
# check that yyjson_doc_free still frees str_pool through alc, and run test_long_texts.
set(yyjson_least 0.10.0)
set(yyjson_untested 0.13.0)
set(yyjson_header ${HF_yyjson_INCLUDE}/yyjson.h)
hf_header_version(yyjson_version YYJSON_VERSION_STRING ${yyjson_header})
if(yyjson_version VERSION_LESS yyjson_least)
    message(FATAL_ERROR
        "yyjson >= ${yyjson_least} is required, but ${yyjson_header} is '${yyjson_version}': "
        "run tools/setup")
elseif(yyjson_version VERSION_GREATER_EQUAL yyjson_untested)
    message(STATUS "yyjson ${yyjson_version} is untested: long strings take its plain, slower reader")
    target_compile_definitions(hf::yyjson INTERFACE HOLDFAST_YYJSON_UNTESTED)
endif()

# msgpack-c is header-only for packing; its library's name differs between Debian 12 and 13.
find_path(HF_msgpack_INCLUDE msgpack.h)
find_library(HF_msgpack_LIBRARY NAMES msgpackc msgpack-c)
if(NOT HF_msgpack_INCLUDE OR NOT HF_msgpack_LIBRARY)
    message(FATAL_ERROR "msgpack.h or libmsgpackc not found: run tools/setup")
endif()
add_library(hf::msgpack INTERFACE IMPORTED)
target_include_directories(hf::msgpack SYSTEM INTERFACE ${HF_msgpack_INCLUDE})
target_link_libraries(hf::msgpack INTERFACE ${HF_msgpack_LIBRARY})
list(APPEND HF_LINKED_IN ${HF_msgpack_INCLUDE}/msgpack.h ${HF_yyjson_INCLUDE}/yyjson.h) # inline code
if(HOLDFAST_TESTS)
    hf_library(cmocka cmocka.h cmocka)
    hf_library(stock_nng nng/nng.h nng) # with its own TLS, to prove that any NNG client works
endif()
