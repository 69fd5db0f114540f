# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_base STATIC base/buf.c base/check.c base/conf.c base/descriptors.c base/file.c base/log.c base/loopback.c base/pages.c base/random.c
                                 base/atomic_file.c base/broker.c base/credentials.c base/csv.c base/range.c base/web_page.c
                                 base/folder_id.c base/invariant.c base/shipped.c base/started.c base/typed.c)
target_link_libraries(holdfast_base PRIVATE hf::inih hf::utf8proc)

# What needs libcurl's URL parser. The ledger does not link it.
add_library(holdfast_url STATIC base/hosts.c base/outbound.c base/proxy.c base/proxy_login.c base/url.c)
target_link_libraries(holdfast_url PUBLIC holdfast_base PRIVATE hf::curl)

# What both sides say and what the log holds: pure, no I/O, no clock.
add_library(holdfast_proto STATIC message/batch.c message/codes.c message/command.c
    message/envelope.c message/guardrail_chain.c message/query.c message/reshape.c message/result.c
    message/role.c message/usage.c models/family.c rules/access.c rules/alert.c rules/budget.c
    rules/forecast.c rules/guardrail.c rules/money.c rules/price.c rules/window.c rules/zone.c
    secret/child_key.c secret/key.c status/health.c text/text.c wire/chain.c wire/hash.c
    wire/hash_many.c wire/level.c wire/wire.c)
target_link_libraries(holdfast_proto PUBLIC holdfast_base hf::msgpack PRIVATE hf::crypto hf::sodium)

# For programs that seal or open what the ledger may only keep. The ledger does not link it.
add_library(holdfast_vault STATIC models/alias.c secret/address.c secret/foreign.c
    secret/providers_key.c secret/vault.c)
target_link_libraries(holdfast_vault PUBLIC holdfast_proto PRIVATE hf::sodium)

add_subdirectory(provider)
add_subdirectory(args)
add_subdirectory(admin)
add_subdirectory(net)
add_subdirectory(client)
add_subdirectory(status)
add_subdirectory(http)
add_subdirectory(metrics)
add_subdirectory(prices)
add_subdirectory(message)
add_subdirectory(text)
