# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_request STATIC request.c)
target_link_libraries(holdfast_request PUBLIC holdfast_net holdfast_url PRIVATE hf::curl)
