# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_base STATIC base/buf.c base/check.c base/conf.c base/descriptors.c base/file.c base/log.c base/loopback.c base/pages.c base/random.c
                                 base/atomic_file.c base/broker.c base/url.c
                                 base/folder_id.c base/shipped.c base/typed.c)
target_link_libraries(holdfast_base PRIVATE hf::inih hf::utf8proc)

# What both sides say and what the log holds: pure, no I/O, no clock.
add_library(holdfast_proto STATIC access.c alert.c batch.c batches.c billing.c budget.c budget_state.c cause.c chain.c codes.c command.c envelope.c guardrail.c hash_many.c head.c key.c level.c money.c plain.c reshape.c
                                  family.c forecast.c note.c people.c price.c providers.c query.c result.c role.c scim.c text.c usage.c window.c wire.c zone.c
                                  attention.c child.c child_key.c daily.c daily_bill.c edges.c health.c lone.c refused_edges.c tries.c)
target_link_libraries(holdfast_proto PUBLIC holdfast_base hf::nettle hf::msgpack)

# For programs that seal or open what the ledger may only keep. The ledger does not link it.
add_library(holdfast_vault STATIC address.c foreign.c providers_key.c vault.c)
target_link_libraries(holdfast_vault PUBLIC holdfast_proto PRIVATE hf::sodium)

add_subdirectory(provider)
add_subdirectory(args)
add_subdirectory(admin)
add_subdirectory(net)
add_subdirectory(client)
add_subdirectory(http)
add_subdirectory(metrics)
add_subdirectory(prices)
