# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_proto PRIVATE added_edges.c attention.c batches.c bill.c billing.c
    budget_state.c cause.c ceiling.c child.c daily.c daily_bill.c edge_settings.c edges.c
    guard_offer.c head.c hint.c lone.c
    note.c people.c providers.c refused_edges.c scim.c tries.c turns.c)
