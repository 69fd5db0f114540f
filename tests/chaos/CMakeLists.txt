# SPDX-License-Identifier: Apache-2.0
# tests/chaos/*.test.mjs are run by tests/run (stage chaos) against the programs of the build; this
# is the library that they preload into nodes.
add_library(holdfast-shim SHARED shim.c)
target_link_libraries(holdfast-shim PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(holdfast-shim PROPERTIES PREFIX "" OUTPUT_NAME holdfast-shim
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Records what a node has flushed, for the power cuts.
add_library(holdfast-flushed SHARED flushed.c)
target_link_libraries(holdfast-flushed PRIVATE Threads::Threads)
set_target_properties(holdfast-flushed PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Makes a node's state lie, for the tests of divergence.
add_executable(spoil-state spoil.c)
target_link_libraries(spoil-state PRIVATE holdfast_core holdfast_store)

# A client on libnng that lives through the death of leaders.
add_executable(direct-spender spender.c)
target_link_libraries(direct-spender PRIVATE holdfast_direct)
