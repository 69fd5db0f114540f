# SPDX-License-Identifier: Apache-2.0
# The tests are about 150 programs, and gold links each in a quarter of the time.
include(CheckLinkerFlag)
check_linker_flag(C -fuse-ld=gold HF_HAS_GOLD)
if(HF_HAS_GOLD AND CMAKE_C_COMPILER_ID STREQUAL "GNU")
    add_link_options(-fuse-ld=gold)
endif()

# What runs under the thread sanitizer: the programs for chaos, and the tests with this label.
add_custom_target(threaded)
add_dependencies(threaded holdfastctl holdfast-ledger holdfast-edge holdfast-mock holdfast-replay
                          holdfast-bench holdfast-shim)

add_subdirectory(preload)
add_subdirectory(unit)
add_subdirectory(http)
add_subdirectory(sim)
add_subdirectory(cli)
add_subdirectory(cases)
add_subdirectory(replay)
add_subdirectory(chaos)
add_subdirectory(scan)
add_subdirectory(released)

option(HOLDFAST_ALL_TESTS "Also build what only 'tests/run --all' and the benchmarks use" ON)
if(HOLDFAST_ALL_TESTS)
    add_subdirectory(lint)
    add_subdirectory(bench)
    add_subdirectory(fuzz)
    add_subdirectory(level)
endif()
