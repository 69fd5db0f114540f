# SPDX-License-Identifier: Apache-2.0
add_subdirectory(request)
add_subdirectory(certs)
add_subdirectory(hold)
add_subdirectory(mock)
add_subdirectory(bench)
add_subdirectory(ctl)
add_subdirectory(run)
add_subdirectory(replay)
add_subdirectory(demo)

# The programs of the earlier releases, in build/old. Not part of `all`: they need the git history.
add_custom_target(old-programs
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs b675346
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs de8a761
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs dafd1f6
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs 671ea86
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs c5cb549
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs 11b6b659 USES_TERMINAL)
