# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE form.c gather.c head.c kept.c late_answer.c lowered.c review.c
    usage_cost.c)
