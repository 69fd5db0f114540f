/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget_member.h"

#include "ledger/core/models.h"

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

static bool has_patterns_of(const struct core_budget *a, const struct core_budget *b)
{
    struct proto_allowed has[PROTO_MAX_allowed], wants[PROTO_MAX_allowed];
    const uint32_t has_n = core_models_of_budget(a, has), wants_n = core_models_of_budget(b, wants);
    for (uint32_t i = 0; i < wants_n; i++) {
        uint32_t k = 0;
        while (k < has_n && !proto_str_eq(has[k].model, wants[i].model))
            k++;
        if (k == has_n)
            return false;
    }
    return true;
}

bool core_budget_replaces(const struct core_budget *own, const struct core_budget *by_default)
{
    return (own->mode == PROTO_MODE_alert_only) == (by_default->mode == PROTO_MODE_alert_only) &&
           has_patterns_of(own, by_default) && has_patterns_of(by_default, own);
}

bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t user)
{
    const struct core_budget_index *index = core_member_budgets(m, org, user);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *own =
            core_get_numbered(m, CORE_TABLE_budget, org, index->budget[i]);
        if (own && core_budget_replaces(own, by_default))
            return true;
    }
    return false;
}
