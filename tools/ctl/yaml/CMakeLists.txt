# SPDX-License-Identifier: Apache-2.0
# Reads YAML into a tree, for import litellm and for apply.
add_library(holdfast_yaml STATIC tree.c yaml.c)
target_link_libraries(holdfast_yaml PUBLIC holdfast_bill PRIVATE hf::yaml)
