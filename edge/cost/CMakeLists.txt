# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE billed.c cached.c cover.c default_tier.c density.c habits.c
    margin.c output.c profile.c profile_format.c profile_table.c redirect.c
    surcharge.c turn_note.c)
