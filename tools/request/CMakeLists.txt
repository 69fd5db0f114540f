# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_request STATIC request.c)
target_link_libraries(holdfast_request PUBLIC holdfast_net ${CMAKE_DL_LIBS})
target_include_directories(holdfast_request SYSTEM PRIVATE $<TARGET_PROPERTY:hf::curl,INTERFACE_INCLUDE_DIRECTORIES>)
