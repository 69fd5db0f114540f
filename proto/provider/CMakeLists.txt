# SPDX-License-Identifier: Apache-2.0
# The sections that describe providers and routes, for the edge and for holdfastctl.
add_library(holdfast_provider STATIC keys.c own_server.c preset_host.c schema.c sections.c)
target_link_libraries(holdfast_provider PUBLIC holdfast_presets holdfast_url hf::yyjson)

# A node needs the presets for its prices, and must not link libcurl.
add_library(holdfast_presets STATIC preset.c)
target_link_libraries(holdfast_presets PUBLIC holdfast_proto)
