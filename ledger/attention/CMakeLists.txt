# SPDX-License-Identifier: Apache-2.0
# The edges' reports, and the list of what needs attention. Begin at watch.h.
add_library(holdfast_attention STATIC added_edges.c edge_lines.c guardrail_lines.c setting_lines.c
                                      hold_lines.c lifted_default.c lone_settings.c lost_edges.c
                                      org_lines.c price_lines.c price_turns.c quotas.c recipient.c reports.c
                                      troubles.c turn_table.c watch.c)
target_link_libraries(holdfast_attention PUBLIC holdfast_args holdfast_core holdfast_delivery
                                                holdfast_prices)
set_source_files_properties(edge_lines.c
                            PROPERTIES COMPILE_DEFINITIONS HOLDFAST_VERSION="${PROJECT_VERSION}")
