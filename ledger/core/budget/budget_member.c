/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_member.h"

#include "ledger/core/people/user.h"

uint32_t core_member_named(struct proto_str name)
{
    uint32_t number = 0;
    for (uint32_t i = 0; i < name.n; i++) {
        if (name.p[i] < '0' || name.p[i] > '9' || number > CORE_USER_NUMBER_MAX)
            return 0;
        number = number * 10 + (uint32_t)(name.p[i] - '0');
    }
    return number;
}

const struct core_budget_index *core_member_budgets(struct core_machine *m,
                                                    const struct proto_uuid *org, uint32_t user)
{
    struct core_key k;
    core_key_budget_index(&k, org, PROTO_SCOPE_member, user == 0, user, core_str("", 0));
    return core_get(m, &k);
}

const struct core_budget_index *core_team_defaults(struct core_machine *m,
                                                   const struct proto_uuid *org, uint32_t team)
{
    struct core_key k;
    if (team == 0 || m->group.level < PROTO_LEVEL_TEAM_DEFAULTS)
        return NULL;
    core_key_budget_index(&k, org, PROTO_SCOPE_member, true, team, core_str("", 0));
    return core_get(m, &k);
}

bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t user)
{
    const struct core_user *u = core_user_get(m, org, user);
    const uint32_t team = u ? u->team : 0;
    if (by_default->team != 0 && by_default->team != team)
        return true;
    return core_budget_replacing(m, org, core_member_budgets(m, org, user), by_default) != 0 ||
           core_budget_replacing(m, org, core_team_defaults(m, org, team), by_default) != 0;
}
