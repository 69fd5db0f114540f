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

# The old programs that the tests run, in build/old: the last release, and the state machine of the
# first one. Not part of `all`: they need the git history.
set(releases_file ${PROJECT_SOURCE_DIR}/tests/released/releases.txt)
if(EXISTS ${releases_file})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${releases_file})
    file(STRINGS ${releases_file} releases REGEX "^[^#]")
    list(TRANSFORM releases REPLACE " .*" "")
    list(GET releases 0 first_release)
    list(GET releases -1 last_release)
    add_custom_target(old-programs
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs ${last_release}
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old-programs ${first_release}
        USES_TERMINAL)
endif()
