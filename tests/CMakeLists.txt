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

# tools/setup requires the same version, and fetches it into build/tools if the system's is older.
function(hf_check_node result program)
    execute_process(COMMAND ${program} -p process.versions.node OUTPUT_VARIABLE version)
    if(NOT version VERSION_GREATER_EQUAL 26)
        set(${result} FALSE PARENT_SCOPE)
    endif()
endfunction()
find_program(NODE_PROGRAM node HINTS ${PROJECT_SOURCE_DIR}/build/tools/node/bin VALIDATOR hf_check_node)
set(without_node "Node.js 26 or newer is missing: run 'tools/setup --for main', then cmake again")
if(NOT NODE_PROGRAM)
    message(STATUS "Some tests will be skipped. ${without_node}")
endif()

# hf_node_test(NAME file): a test that ctest reports as skipped if Node.js is missing.
function(hf_node_test name file)
    if(NODE_PROGRAM)
        add_test(NAME ${name} COMMAND ${NODE_PROGRAM} --test ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    else()
        add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: ${without_node}")
        set_tests_properties(${name} PROPERTIES SKIP_REGULAR_EXPRESSION "skipped:")
    endif()
endfunction()

option(HOLDFAST_ALL_TESTS "Also build what only 'tests/run --all' and the benchmarks use" OFF)

# These run as in production.
add_subdirectory(preload)
if(HOLDFAST_ALL_TESTS)
    add_subdirectory(bench)
    add_subdirectory(level)
endif()

# Every program from here on checks the invariants of the money path.
add_library(test_invariants_on OBJECT invariants.c)
link_libraries($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:test_invariants_on>)
add_subdirectory(unit)
add_subdirectory(http)
add_subdirectory(sim)
add_subdirectory(cli)
add_subdirectory(cases)
add_subdirectory(replay)
add_subdirectory(chaos)
add_subdirectory(scan)
add_subdirectory(released)
if(HOLDFAST_ALL_TESTS)
    add_subdirectory(lint)
    add_subdirectory(fuzz)
endif()
