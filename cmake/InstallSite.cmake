# SPDX-License-Identifier: Apache-2.0
# Runs in `cmake --install`: builds the manual as a site with Debian's mkdocs, and installs it.
# Install.cmake sets `docs`.
set(theme_licences /usr/share/doc/mkdocs-material/copyright)
if(NOT EXISTS /usr/bin/mkdocs OR NOT EXISTS ${theme_licences})
    message(STATUS "Without mkdocs and mkdocs-material, the manual is installed only as Markdown")
    return()
endif()

# A build with sudo must leave no files of root in the source or the build folder.
execute_process(COMMAND mktemp -d OUTPUT_VARIABLE work OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${CMAKE_COMMAND} -E env PYTHONDONTWRITEBYTECODE=1
                        /usr/bin/mkdocs build --quiet -f "${docs}/site/mkdocs.yml" -d "${work}/html"
                COMMAND_ERROR_IS_FATAL ANY)
file(COPY_FILE ${theme_licences} "${work}/html/assets/copyright.txt")
file(INSTALL "${work}/html" DESTINATION "${CMAKE_INSTALL_PREFIX}/share/doc/holdfast" MESSAGE_NEVER)
file(REMOVE_RECURSE "${work}")
