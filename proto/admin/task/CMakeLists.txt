# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_admin PRIVATE draft.c draft_complete.c
    list.c omitted.c read.c task.c update.c update_kinds.c
    update_twin.c)
