# SPDX-License-Identifier: Apache-2.0
# What the compiler cannot hold: the direction of dependencies, a pure core, no names of machines.
foreach(lint includes names spdx web)
    add_test(NAME lint.${lint} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${lint}.sh ${CMAKE_SOURCE_DIR})
endforeach()
add_test(NAME lint.selftest COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/selftest.sh)
set_tests_properties(lint.selftest PROPERTIES ENVIRONMENT "CC=${CMAKE_C_COMPILER}")
if(TARGET holdfast_core)
    add_test(NAME lint.core_symbols
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/core_symbols.sh $<TARGET_FILE:holdfast_core>)
endif()
# No source files that need each other: one build of the product shows it.
add_test(NAME lint.circles COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/circles.sh ${CMAKE_BINARY_DIR})
