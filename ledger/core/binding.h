/* SPDX-License-Identifier: Apache-2.0
 * A binding holds the guardrail and the prompt of one org, team or key (F25). It exists while it has
 * one of the two. Its number is never used again.
 */
#ifndef HOLDFAST_LEDGER_CORE_BINDING_H
#define HOLDFAST_LEDGER_CORE_BINDING_H

#include "ledger/core/handler.h"

/* Returns the number of the subject's binding, or 0. */
uint32_t core_binding_of(struct core_machine *m, const struct proto_uuid *org, uint8_t scope,
                         uint32_t subject);
/* The numbers of the bindings of a key's org, its team and the key itself; 0: that one has none.
 * Returns the last that is not 0. Keys that share it have the same guardrails and prompts. */
uint32_t core_bindings_of(struct core_machine *m, const struct proto_uuid *org, uint32_t key,
                          uint32_t numbers[PROTO_GUARD_LEVELS]);
/* The team is deleted, or the key is revoked. */
void core_binding_delete(struct core_machine *m, struct core_command *x, uint8_t scope,
                         uint32_t subject);

#endif
