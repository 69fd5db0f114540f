/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_spender.h"

#include "ledger/core/people/user.h"

struct core_spender core_spender_get(struct core_machine *m, const struct proto_uuid *org,
                                     uint8_t scope, uint32_t spender)
{
    if (scope == PROTO_SCOPE_key) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, spender);
        if (key)
            return (struct core_spender){key->team, !key->revoked};
    } else {
        const struct core_user *u = core_user_get(m, org, spender);
        if (u)
            return (struct core_spender){u->team, core_user_live(m, org, spender) != NULL};
    }
    return (struct core_spender){0};
}

uint32_t core_spender_last(struct core_machine *m, const struct proto_uuid *org, uint8_t scope)
{
    if (scope == PROTO_SCOPE_key)
        return core_org_get(m, org)->keys;
    return core_people_get(m, org)->users;
}

uint32_t core_spender_named(uint8_t scope, struct proto_str name)
{
    uint64_t number = 0;
    for (uint32_t i = 0; i < name.n; i++) {
        if (name.p[i] < '0' || name.p[i] > '9')
            return 0;
        if (scope == PROTO_SCOPE_member && number > CORE_USER_NUMBER_MAX)
            return 0;
        number = number * 10 + (uint64_t)(name.p[i] - '0');
        if (number > UINT32_MAX)
            return 0;
    }
    return (uint32_t)number;
}

const struct core_budget_index *core_spender_budgets(struct core_machine *m,
                                                     const struct proto_uuid *org, uint8_t scope,
                                                     uint32_t spender)
{
    struct core_key k;
    core_key_budget_index(&k, org, scope, spender == 0, spender, core_str("", 0));
    return core_get(m, &k);
}

const struct core_budget_index *core_team_defaults(struct core_machine *m,
                                                   const struct proto_uuid *org, uint8_t scope,
                                                   uint32_t team)
{
    struct core_key k;
    if (team == 0 || m->group.level < PROTO_LEVEL_TEAM_DEFAULTS)
        return NULL;
    core_key_budget_index(&k, org, scope, true, team, core_str("", 0));
    return core_get(m, &k);
}

uint32_t core_budget_replacing_for_spender(struct core_machine *m, const struct proto_uuid *org,
                                           const struct core_budget *by_default, uint32_t spender)
{
    const uint8_t scope = by_default->scope;
    const uint32_t own =
        core_budget_replacing(m, org, core_spender_budgets(m, org, scope, spender), by_default);
    if (own != 0)
        return own;
    const uint32_t team = core_spender_get(m, org, scope, spender).team;
    return core_budget_replacing(m, org, core_team_defaults(m, org, scope, team), by_default);
}

bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t spender)
{
    const uint32_t team = by_default->team;
    if (team != 0 && team != core_spender_get(m, org, by_default->scope, spender).team)
        return true;
    return core_budget_replacing_for_spender(m, org, by_default, spender) != 0;
}
