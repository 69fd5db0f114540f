# SPDX-License-Identifier: Apache-2.0
# Libraries for LD_PRELOAD. They also enter programs that have no sanitizer, such as Node.js.
foreach(name calendar dumpable)
    add_library(holdfast-${name} SHARED ${name}.c)
    target_compile_options(holdfast-${name} PRIVATE -fno-sanitize=all)
    target_link_options(holdfast-${name} PRIVATE -fno-sanitize=all)
    set_target_properties(holdfast-${name} PROPERTIES PREFIX ""
                          LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
    add_dependencies(threaded holdfast-${name})
endforeach()
