# SPDX-License-Identifier: Apache-2.0

# The dashboard. The browser gets the files of app/ as they are written.
file(GLOB_RECURSE app CONFIGURE_DEPENDS app/*)
set(embed ${CMAKE_SOURCE_DIR}/cmake/Embed.cmake)
add_custom_command(OUTPUT embedded.c DEPENDS ${app} ${embed}
    COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/app -DOUT=embedded.c -P ${embed})
add_library(holdfast_web STATIC files.c embedded.c)
target_link_libraries(holdfast_web PUBLIC holdfast_http)
