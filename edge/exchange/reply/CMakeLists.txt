# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE early_end.c form.c gather.c head.c kept.c late_answer.c
    request_id.c review.c no_answer.c shortened.c usage_cost.c)
