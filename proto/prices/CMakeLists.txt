# SPDX-License-Identifier: Apache-2.0
# The built-in table becomes a C array.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS built-in.prices)
file(READ built-in.prices table HEX)
string(REGEX REPLACE ".." "'\\\\x\\0'," table "${table}")
file(CONFIGURE OUTPUT built_in.c
     CONTENT "#include \"proto/prices/import.h\"\nconst char prices_built_in_text[] = {@table@0};\n" @ONLY)

add_library(holdfast_prices STATIC change.c choice.c derive.c doubt.c edit.c family.c genai.c genai_price.c litellm.c litellm_keys.c
    litellm_options.c match.c open.c openrouter.c rows.c table.c ${CMAKE_CURRENT_BINARY_DIR}/built_in.c)
target_link_libraries(holdfast_prices PUBLIC holdfast_proto holdfast_presets hf::yyjson)
