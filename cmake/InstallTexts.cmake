# SPDX-License-Identifier: Apache-2.0
# Runs in `cmake --install`, when the prefix is known: writes the units, the man pages and the
# completions. Install.cmake sets `shipped`, `built` and `packaging`.
cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_PREFIX NORMALIZE OUTPUT_VARIABLE prefix)
if(CMAKE_INSTALL_PREFIX STREQUAL "") # the prefix /
    set(prefix "")
endif()
string(REGEX REPLACE "/$" "" prefix "${prefix}")

macro(install_text path variable)
    message(STATUS "Installing: $ENV{DESTDIR}${prefix}/${path}")
    file(WRITE "$ENV{DESTDIR}${prefix}/${path}" "${${variable}}")
    file(CHMOD "$ENV{DESTDIR}${prefix}/${path}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
    list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${prefix}/${path}")
endmacro()

macro(install_help form path)
    execute_process(COMMAND $ENV{HOLDFAST_EMULATOR} "${built}/${program}" --help=${form} OUTPUT_VARIABLE text
                    COMMAND_ERROR_IS_FATAL ANY)
    install_text(${path} text)
endmacro()

foreach(program IN LISTS shipped)
    install_help(man share/man/man1/${program}.1)
    install_help(bash share/bash-completion/completions/${program})
    install_help(zsh share/zsh/site-functions/_${program})
    install_help(fish share/fish/vendor_completions.d/${program}.fish)
endforeach()

# The units in the source tree name /usr/local. systemd splits at blanks, and replaces %.
string(REPLACE "%" "%%" in_unit "${prefix}")
foreach(unit holdfast-ledger.service holdfast-edge.service holdfast-prices.service holdfast-prices.timer
             holdfast-certs.service holdfast-certs.timer holdfast-daily.service holdfast-daily.timer)
    file(READ "${packaging}/${unit}" text)
    if(prefix MATCHES " ")
        string(REGEX REPLACE "(/usr/local/bin/[a-z-]+)" "\"\\1\"" text "${text}")
    endif()
    string(REPLACE "/usr/local/bin/" "${in_unit}/bin/" text "${text}")
    install_text(lib/systemd/system/${unit} text)
endforeach()
