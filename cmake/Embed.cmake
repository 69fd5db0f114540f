# SPDX-License-Identifier: Apache-2.0
# Writes the files of a folder as the C table of edge/web/embedded.h.
#   cmake -DFOLDER=DIR -DOUT=FILE -P Embed.cmake
set(type.html "text/html; charset=utf-8")
set(type.css "text/css; charset=utf-8")
set(type.js "text/javascript; charset=utf-8")
set(type.svg "image/svg+xml")

set(rows "")
file(GLOB_RECURSE names RELATIVE ${FOLDER} ${FOLDER}/*)
foreach(name ${names})
    cmake_path(GET name EXTENSION LAST_ONLY extension)
    if(NOT DEFINED type${extension})
        continue()
    endif()
    file(SIZE ${FOLDER}/${name} size)
    file(SHA1 ${FOLDER}/${name} digest)
    file(READ ${FOLDER}/${name} bytes HEX)
    string(REGEX REPLACE ".." "\\\\x\\0" bytes "${bytes}")
    string(APPEND rows
           "{\"/web/${name}\", \"${type${extension}}\", \"\\\"${digest}\\\"\", \"${bytes}\", ${size}},\n")
endforeach()
file(WRITE ${OUT} "#include \"edge/web/embedded.h\"
const struct edge_web_file edge_web_files[] = {\n${rows}{0}};\n")
