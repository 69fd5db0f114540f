# SPDX-License-Identifier: Apache-2.0
# Holdfast: a hard ceiling on LLM spend. One folder, one CMakeLists.txt; dependencies run one way:
# proto <- ledger; proto <- edge; tools -> proto (and replay -> ledger/copy, core, store).
#
# Holdfast is developed with GCC 16 and CMake 4.4. The packages and the image are built in a bare
# Debian 12 or 13, which have neither, so Debian 12's GCC 12 and CMake 3.25 must work too.
cmake_minimum_required(VERSION 3.25...4.4)
project(holdfast VERSION 0.25.0 LANGUAGES C)

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
set(HOLDFAST_DEBUG_INFO -g CACHE STRING "-g, or -g1 for only lines and functions, which builds faster")
set(CMAKE_C_FLAGS_RELWITHDEBINFO "-O2 ${HOLDFAST_DEBUG_INFO}") # assertions (CHECK) stay in every build
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

option(HOLDFAST_WERROR "Treat warnings as errors (CI)" OFF)
option(HOLDFAST_TESTS "Build the tests" ON)
option(HOLDFAST_PRECOMPILE "Precompile the largest headers, for a faster build" ON)
set(HOLDFAST_SANITIZE "" CACHE STRING "address,undefined or thread")

add_compile_definitions(_GNU_SOURCE)
add_compile_options(-Wall -Wextra -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes
                    -fno-strict-aliasing -fstack-protector-strong)
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64") # nodes of all processors must decide alike
    add_compile_options(-fsigned-char)
endif()
if(CMAKE_C_COMPILER_LAUNCHER MATCHES "ccache$") # so that work trees can share their objects
    add_compile_options(-fdebug-prefix-map=${CMAKE_SOURCE_DIR}=.)
endif()
if(HOLDFAST_WERROR)
    add_compile_options(-Werror)
endif()
if(HOLDFAST_SANITIZE)
    add_compile_options(-fsanitize=${HOLDFAST_SANITIZE} -fno-omit-frame-pointer)
    add_link_options(-fsanitize=${HOLDFAST_SANITIZE})
    if(CMAKE_C_COMPILER_ID STREQUAL "GNU") # GCC's manual: sanitizers make it warn of what is not so
        add_compile_options(-Wno-format-truncation -Wno-nonnull -Wno-error=maybe-uninitialized
                            -Wno-error=array-bounds -Wno-error=stringop-overflow
                            -Wno-error=stringop-overread -Wno-error=format-overflow)
    endif()
endif()

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(Hardening)
include(Dependencies)
include(Nng)
include_directories(${CMAKE_SOURCE_DIR})

if(HOLDFAST_TESTS)
    enable_testing()
endif()
add_subdirectory(proto)
add_subdirectory(ledger)
add_subdirectory(edge)
add_subdirectory(tools)
include(Install)
if(HOLDFAST_PRECOMPILE)
    set(messages <proto/message/command.h> <proto/message/query.h> <proto/message/result.h>)
    target_precompile_headers(holdfast_edge PRIVATE <uv.h> <yyjson.h> ${messages})
    target_precompile_headers(holdfast_ctl PRIVATE <uv.h> <yyjson.h> ${messages})
    target_precompile_headers(holdfast_admin PRIVATE <yyjson.h> ${messages})
    target_precompile_headers(holdfast_core PRIVATE <ledger/core/record.h> ${messages})
endif()
if(HOLDFAST_TESTS)
    add_subdirectory(tests)
endif()
