# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE advice.c answer.c aside.c candidates.c charge.c checker.c
    client_retry.c
    estimate.c exchange.c forward.c generation.c grow.c guard.c head.c held.c kept.c learn.c
    deadline.c late_answer.c others_list.c output_bound.c
    limits.c linger.c moderate.c note.c notice.c others_charge.c others_hold.c overrun.c pace.c
    permit.c plan.c price.c provisional.c question.c relay.c report.c reserve.c retry.c review.c
    room.c settle.c stored.c topup.c translate.c withhold.c repair.c repair_memory.c repaired_body.c
    count.c count_hold.c fit.c spare.c wait.c)
