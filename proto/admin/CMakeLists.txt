# SPDX-License-Identifier: Apache-2.0
# The table of admin operations: a file for each noun, and what reads requests and writes answers.
add_library(holdfast_admin STATIC alert.c audit.c batch.c billing.c binding.c budget.c channel.c guardrail.c hold.c key.c limit.c money.c org.c plan.c read.c service.c table.c team.c write.c
    advice.c advice_budget.c advice_member.c advice_delivery.c advice_credit.c advice_names.c advice_risk.c advice_same.c advice_spent.c advice_state.c advice_subjects.c names.c
    budget_put.c budget_state.c customer.c export.c lookup.c openapi.c parameters.c price.c refusal.c token.c usage.c
    file_name.c health.c openapi_providers.c org_zone.c period.c tzif.c zone_data.c
    advice_search.c call_id.c child.c why.c
    lines.c refusal_counts.c word_list.c
    compare.c compare_period.c document.c invoice.c paper.c statement.c statement_all.c
    statement_head.c statement_org.c statement_rows.c statement_totals.c
    csv.c head.c import.c litellm.c outbox.c sheet.c sheet_words.c
    attention.c hold_end_all.c restores.c tries.c
    json.c task.c task_list.c task_read.c update.c update_kinds.c update_twin.c
    account.c invite.c member.c person.c reader.c settings.c)
target_link_libraries(holdfast_admin PUBLIC holdfast_args holdfast_delivery holdfast_proto holdfast_vault hf::yyjson hf::utf8proc hf::csv)

# The ledger needs these texts too, and must not link the vault.
add_library(holdfast_delivery STATIC delivery.c)
target_link_libraries(holdfast_delivery PUBLIC holdfast_proto)
