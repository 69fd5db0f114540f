# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE advice.c answer.c aside.c bound_refusal.c candidates.c charge.c
    checker.c client_retry.c count.c count_hold.c count_state.c deadline.c estimate.c exchange.c
    extend_command.c failure.c form.c forward.c gather.c generation.c grow.c guard.c head.c held.c kept.c
    late_answer.c learn.c lease.c limits.c linger.c lowered.c moderate.c note.c notice.c others.c pace.c
    permit.c plan.c price.c priority.c provider_budget.c provisional.c question.c relay.c repair.c
    repair_memory.c repaired_body.c report.c reserve.c retry.c review.c room.c settle.c stored.c
    missing_api.c outage.c strict_limit.c topup.c translate.c usage_cost.c wait.c withhold.c)
