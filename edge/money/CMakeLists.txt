# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE afford.c answer.c body.c bound.c broken.c charge.c count.c
    error.c floor.c floor_row.c grow.c hold.c learn.c limit.c machine.c others_charge.c
    others_hold.c others_list.c price.c read_on.c remedy.c reported.c rounds.c rounds_charged.c tier.c tokens.c)
