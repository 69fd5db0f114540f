# SPDX-License-Identifier: Apache-2.0
# The cases in one process. tests/e2e/lib/cases.mjs runs them against a cluster.
find_program(NODE_PROGRAM node)
if(NODE_PROGRAM)
    add_test(NAME cases.solo COMMAND ${NODE_PROGRAM} --test ${CMAKE_CURRENT_SOURCE_DIR}/solo.test.mjs)
    set_tests_properties(cases.solo PROPERTIES TIMEOUT 600 COST 100
        ENVIRONMENT "HOLDFAST_BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
endif()
