/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/team_default.h"

#include "ledger/core/authority.h"

static uint32_t budget_of(const struct proto_command *c)
{
    if (c->head.kind == PROTO_CMD_budget_delete)
        return c->body.budget_delete.budget;
    if (c->head.kind == PROTO_CMD_budget_put)
        return c->body.budget_put.budget;
    return 0;
}

static uint32_t level_to_change(const struct core_budget *b, const struct proto_command *c)
{
    if (b->replaceable || (b->team != 0 && b->scope != PROTO_SCOPE_member))
        return PROTO_LEVEL_REPLACEABLE;
    const bool names_team = c->head.kind == PROTO_CMD_budget_put && c->body.budget_put.team != 0;
    return b->team != 0 && !names_team ? PROTO_LEVEL_TEAM_DEFAULTS : 0;
}

struct core_changed_default core_default_changed_by(struct core_machine *m,
                                                    const struct proto_command *c)
{
    const struct core_changed_default none = {0};
    const uint32_t number = budget_of(c);
    if (number == 0)
        return none;
    const struct core_authority who = core_authority_of(m, &c->head.cred);
    if (!core_authority_may(m, &who, c))
        return none;
    const struct proto_uuid *org = &c->head.org;
    if (proto_uuid_none(org))
        org = &who.org;
    if (!proto_uuid_none(&who.org) && !proto_uuid_eq(org, &who.org))
        return none;
    const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org, number);
    if (b == NULL || b->deleted)
        return none;
    return (struct core_changed_default){number, level_to_change(b, c)};
}
