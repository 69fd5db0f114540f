# SPDX-License-Identifier: Apache-2.0
# What is shipped, and where `cmake --install` puts it. tools/package packs the same files.
# The folders below the prefix are fixed, because the programs find lib/ and share/ from bin/.
set(shipped holdfastctl holdfast-ledger holdfast-edge holdfast-replay holdfast-hold holdfast-run
            holdfast-mock holdfast-bench)
set(packaging ${CMAKE_SOURCE_DIR}/tools/packaging)

# Only the shipped programs know the commit. A new one compiles one line and links these again.
set(commit_c ${CMAKE_BINARY_DIR}/commit.c)
add_custom_target(commit BYPRODUCTS ${commit_c} VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DOUT=${commit_c}
                          -P ${CMAKE_CURRENT_LIST_DIR}/Commit.cmake)
add_library(holdfast_commit OBJECT ${commit_c})
add_dependencies(holdfast_commit commit)
foreach(program IN LISTS shipped)
    target_link_libraries(${program} PRIVATE holdfast_commit)
endforeach()

install(TARGETS ${shipped} RUNTIME DESTINATION bin)
install(PROGRAMS build/old/b675346/bin/holdfast-machine DESTINATION lib/holdfast/b675346/bin OPTIONAL)
install(FILES LICENSE README.md DESTINATION share/doc/holdfast)
install(DIRECTORY docs DESTINATION share/doc/holdfast REGEX "/docs/site$" EXCLUDE)
install(CODE "set(docs [[${CMAKE_SOURCE_DIR}/docs]])
              include([[${CMAKE_CURRENT_LIST_DIR}/InstallSite.cmake]])")
install(DIRECTORY ${packaging}/ DESTINATION share/holdfast
        PATTERN debian EXCLUDE PATTERN containers EXCLUDE
        REGEX "/packaging/[^/]*\\.(service|timer|sh)$" EXCLUDE)
install(CODE "set(shipped ${shipped})
              set(built [[${CMAKE_RUNTIME_OUTPUT_DIRECTORY}]])
              set(packaging [[${packaging}]])
              include([[${CMAKE_CURRENT_LIST_DIR}/InstallTexts.cmake]])")

# For tools/package: a file of each library whose code is in the programs themselves. libnng is
# from no binary package, so its source tree is named apart.
list(JOIN HF_LINKED_IN "\n" linked_in)
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/linked-in.txt CONTENT "${linked_in}\n")
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/nng-source.txt CONTENT "${HOLDFAST_NNG_SOURCE}\n")
