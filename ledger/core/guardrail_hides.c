/* SPDX-License-Identifier: Apache-2.0
 * Finds the checks of wider guardrails that a binding turns off (guardrail.h).
 */
#include "ledger/core/guardrail.h"

#include "ledger/core/binding.h"
#include "proto/message/guardrail_chain.h"

/* Makes the row without its word list, which no rule of the chain depends on. */
static const struct proto_guardrail_row *bound_row(struct core_machine *m,
                                                   const struct proto_uuid *org, uint32_t binding,
                                                   struct proto_guardrail_row *row)
{
    const struct core_binding *b = core_get_numbered(m, CORE_TABLE_binding, org, binding);
    if (!b || b->guardrail == 0)
        return NULL;
    const struct core_guardrail *g = core_get_numbered(m, CORE_TABLE_guardrail, org, b->guardrail);
    if (!g)
        return NULL;
    *row = (struct proto_guardrail_row){CORE_GUARDRAIL_FIELDS};
    return row;
}

uint32_t core_guardrail_hides(struct core_machine *m, const struct proto_uuid *org,
                              const struct core_binding *b)
{
    uint32_t bindings[PROTO_GUARD_LEVELS];
    struct proto_guardrail_row rows[PROTO_GUARD_LEVELS];
    const struct proto_guardrail_row *without[PROTO_GUARD_LEVELS] = {0};
    if (b->scope == PROTO_SCOPE_org)
        return 0;
    (void)core_bindings_of(m, org, b->scope == PROTO_SCOPE_key ? b->subject : 0, bindings);
    without[0] = bound_row(m, org, bindings[0], &rows[0]);
    without[1] = bound_row(m, org, bindings[1], &rows[1]);
    const struct proto_guardrail_row *const with[] = {without[0], without[1],
                                                      bound_row(m, org, b->number, &rows[2])};
    return proto_guardrails_ending(without, with);
}
