# SPDX-License-Identifier: Apache-2.0
# What holdfastctl shows on a terminal. The layout needs no ledger, so a fuzzer can link it alone.
add_library(holdfast_terminal STATIC document.c screen.c table.c value.c)
target_link_libraries(holdfast_terminal PUBLIC holdfast_admin)

target_sources(holdfast_ctl PRIVATE answer.c cells.c change.c ended_holds.c left.c lists.c status.c
    wording.c)
target_link_libraries(holdfast_ctl PUBLIC holdfast_terminal)
