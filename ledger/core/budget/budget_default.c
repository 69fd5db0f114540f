/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_default.h"

#include "ledger/core/budget/budget_added.h"
#include "ledger/core/models.h"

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

bool core_budgets_share_models(const struct core_budget *a, const struct core_budget *b)
{
    return has_patterns_of(a, b) && has_patterns_of(b, a);
}

bool core_budgets_are_alike(const struct core_budget *a, const struct core_budget *b)
{
    return (a->mode == PROTO_MODE_alert_only) == (b->mode == PROTO_MODE_alert_only) &&
           core_budgets_share_models(a, b);
}

bool core_budget_replaces(const struct core_budget *own, const struct core_budget *by_default)
{
    const bool is_narrower = !own->wildcard || (own->team != 0 && by_default->team == 0);
    if (core_budget_is_added(own, by_default))
        return false;
    return own->scope == by_default->scope && is_narrower &&
           core_budgets_are_alike(own, by_default);
}

uint32_t core_budget_replacing(struct core_machine *m, const struct proto_uuid *org,
                               const struct core_budget_index *list,
                               const struct core_budget *by_default)
{
    for (uint32_t i = 0; list && i < list->n; i++) {
        const struct core_budget *own =
            core_get_numbered(m, CORE_TABLE_budget, org, list->budget[i]);
        if (own && core_budget_replaces(own, by_default))
            return own->number;
    }
    return 0;
}

uint32_t core_budget_replacing_for_name(struct core_machine *m, const struct proto_uuid *org,
                                        const struct core_budget *b, struct proto_str name)
{
    struct core_key k;
    if (!b->replaceable || name.n == 0)
        return 0;
    core_key_budget_index(&k, org, b->scope, false, 0, name);
    return core_budget_replacing(m, org, core_get(m, &k), b);
}
