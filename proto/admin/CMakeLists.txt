# SPDX-License-Identifier: Apache-2.0
# The table of admin operations: a file for each noun, and what reads requests and writes answers.
add_library(holdfast_admin STATIC account.c alert.c attention.c audit.c batch.c bill.c billing.c
    binding.c budget.c budget_put.c budget_rules.c budget_state.c call_id.c channel.c child.c customer.c export.c file_name.c
    guardrail.c guardrail_faults.c head.c health.c hold.c hold_end_all.c invite.c json.c key.c
    left.c limit.c lines.c
    litellm.c lookup.c member.c money.c names.c notice.c openapi.c openapi_answer.c openapi_errors.c
    openapi_providers.c openapi_routes.c openapi_schema.c openapi_webhook.c org.c
    outbox.c parameters.c person.c plan.c price.c read.c reader.c refusal.c refusal_counts.c restores.c
    service.c settings.c table.c team.c team_delete.c token.c tries.c usage.c why.c word_list.c
    write.c)
target_link_libraries(holdfast_admin PUBLIC holdfast_args holdfast_delivery holdfast_proto holdfast_url holdfast_vault hf::yyjson hf::utf8proc hf::csv)

# The ledger needs these texts too, and must not link the vault.
add_library(holdfast_delivery STATIC delivery.c)
target_link_libraries(holdfast_delivery PUBLIC holdfast_proto)

add_subdirectory(advice)
add_subdirectory(import)
add_subdirectory(preview)
add_subdirectory(statement)
add_subdirectory(task)
add_subdirectory(time)
