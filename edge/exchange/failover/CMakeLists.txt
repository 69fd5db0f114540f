# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE bound_memory.c bound_refusal.c client_retry.c failure.c missing_api.c notice.c
    outage.c provider_budget.c repair.c repair_memory.c repaired_body.c)
