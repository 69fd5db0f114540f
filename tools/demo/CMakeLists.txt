# SPDX-License-Identifier: Apache-2.0
# This library is never installed. It also enters programs that have no sanitizer, such as curl.
add_library(holdfast-demo-clock MODULE clock.c)
target_compile_options(holdfast-demo-clock PRIVATE -fno-sanitize=all)
target_link_options(holdfast-demo-clock PRIVATE -fno-sanitize=all)
set_target_properties(holdfast-demo-clock PROPERTIES PREFIX ""
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
