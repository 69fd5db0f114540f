# SPDX-License-Identifier: Apache-2.0
# Since GCC 15, an initialiser zeroes the rest of a union only on request. Nodes from all compilers
# must decide alike, so every build asks for it.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND CMAKE_C_COMPILER_VERSION VERSION_GREATER_EQUAL 15)
    add_compile_options(-fzero-init-padding-bits=unions)
endif()

# The hardening that Debian gives its own packages, for every optimised build without a sanitizer.
# Fortified functions need the optimiser, and would hide errors from the sanitizers.
# tests/install/lib/hardening.mjs reads the result from the packaged programs.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
set(given_flags "${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${build_type}}")
if(HOLDFAST_SANITIZE OR NOT " ${given_flags} " MATCHES " -O[^0]")
    return()
endif()

set(hardening -fPIE -fstack-protector-strong -fstack-clash-protection)
if(NOT given_flags MATCHES "_FORTIFY_SOURCE") # a packager's own level stays
    list(APPEND hardening -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    list(APPEND hardening -fcf-protection=full)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    list(APPEND hardening -mbranch-protection=standard)
endif()

# Our only shared libraries replace functions of libc for tests and demos, and are not installed.
set(type $<TARGET_PROPERTY:TYPE>)
set(is_shared $<OR:$<STREQUAL:${type},SHARED_LIBRARY>,$<STREQUAL:${type},MODULE_LIBRARY>>)
add_compile_options("$<$<NOT:${is_shared}>:${hardening}>")
add_link_options($<$<NOT:${is_shared}>:-pie> LINKER:-z,relro,-z,now,-z,noexecstack)
