# SPDX-License-Identifier: Apache-2.0
# Writes the C file with what --version says about the sources. It runs in every build, and leaves
# the file alone while the text stays the same.
#   cmake -DSOURCE=DIR -DOUT=FILE -P Commit.cmake
set(git git --no-optional-locks -C ${SOURCE})
set(text "commit unknown")
set(date "")
if(EXISTS ${SOURCE}/.git) # else git would answer for a repository further up
    execute_process(COMMAND ${git} rev-parse HEAD OUTPUT_VARIABLE commit ERROR_QUIET)
    execute_process(COMMAND ${git} status --porcelain --untracked-files=no
                    OUTPUT_VARIABLE changes RESULT_VARIABLE status ERROR_QUIET)
    if(status EQUAL 0 AND commit MATCHES "^[0-9a-f]+\n$")
        string(SUBSTRING ${commit} 0 12 commit)
        set(text "commit ${commit}")
        execute_process(COMMAND ${git} log -1 --no-show-signature --format=%cs OUTPUT_VARIABLE date
                        OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
        if(NOT changes STREQUAL "")
            string(APPEND text ", with changes")
        endif()
    endif()
endif()
file(CONFIGURE OUTPUT ${OUT} CONTENT "const char args_commit[] = \"${text}\";
const char args_commit_date[] = \"${date}\";\n")
