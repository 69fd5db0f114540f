# SPDX-License-Identifier: Apache-2.0
# What was released stays as it is: layouts.txt.
add_test(NAME released.layouts
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/layouts.sh
                 "-I$<JOIN:$<TARGET_PROPERTY:holdfast_proto,INCLUDE_DIRECTORIES>,;-I>"
         COMMAND_EXPAND_LISTS)
set_tests_properties(released.layouts PROPERTIES ENVIRONMENT "CC=${CMAKE_C_COMPILER}")
