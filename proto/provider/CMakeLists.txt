# SPDX-License-Identifier: Apache-2.0
# The sections that describe providers and routes, for the edge and for holdfastctl.
add_library(holdfast_provider STATIC keys.c own_server.c preset.c schema.c sections.c)
target_link_libraries(holdfast_provider PUBLIC holdfast_proto holdfast_url hf::yyjson)
