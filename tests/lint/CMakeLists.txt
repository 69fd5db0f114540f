# SPDX-License-Identifier: Apache-2.0
# What the compiler cannot hold: the direction of dependencies, a pure core, no names of machines.
foreach(lint includes levels matching names spdx web)
    add_test(NAME lint.${lint} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${lint}.sh ${CMAKE_SOURCE_DIR})
endforeach()
add_test(NAME lint.selftest COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/selftest.sh)
set_tests_properties(lint.selftest PROPERTIES ENVIRONMENT "CC=${CMAKE_C_COMPILER}")
if(TARGET holdfast_core)
    add_test(NAME lint.core_symbols
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/core_symbols.sh $<TARGET_FILE:holdfast_core>)
endif()
list(TRANSFORM shipped REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE programs) # cmake/Install.cmake
add_test(NAME lint.libraries COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/libraries.sh ${programs})
# No source files that need each other: one build of the product shows it.
add_test(NAME lint.circles COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/circles.sh ${CMAKE_BINARY_DIR})
if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo" AND NOT HOLDFAST_SANITIZE) # only this build has all tests
    add_test(NAME lint.schedule
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/schedule.sh ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
endif()
add_test(NAME lint.debian_tools
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_tools.sh ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR}
                 "-DCMAKE_C_COMPILER_LAUNCHER=${CMAKE_C_COMPILER_LAUNCHER}"
                 -DHOLDFAST_PRECOMPILE=${HOLDFAST_PRECOMPILE})
set_tests_properties(lint.debian_tools PROPERTIES TIMEOUT 1200) # a whole build, beside the linters
# The usual linters, on new files.
add_test(NAME lint.linters COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linters.sh --build ${CMAKE_BINARY_DIR})
set_tests_properties(lint.linters PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 5300)
add_test(NAME lint.linters_selftest COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linters_selftest.sh)
