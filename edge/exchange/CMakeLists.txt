# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE answer.c aside.c candidates.c charge.c checker.c counting.c
    count_gate.c error.c estimate.c exchange.c forward.c generation.c grow.c guard.c held.c learn.c limits.c
    linger.c moderate.c money.c note.c pace.c permit.c plan.c price.c priority.c question.c queue.c
    parting.c relay.c report.c reserve.c retry.c room.c settle.c stored.c translate.c turns.c
    size_notes.c stored_context.c stored_size.c stored_tag.c withhold.c)

add_subdirectory(failover)
add_subdirectory(reply)
add_subdirectory(reserve)
