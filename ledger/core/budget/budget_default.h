/* SPDX-License-Identifier: Apache-2.0
 * Says when one budget replaces another (F69, F90, F115). A subject's own budget replaces its team's
 * default, which replaces the org's default.
 *
 * A *default* is a `*` budget of the scope member or key, or a `*` budget of a named scope
 * (proto_scope_is_named) that is marked `replaceable`. Any other `*` budget always binds.
 *
 * Only an *alike* budget replaces a default. Two budgets are alike if they apply to the same models,
 * and both refuse calls at their limit, or both only send alerts. Their windows may differ.
 *
 * A budget with a shorter window and a lower limit is added to the default instead, if it has the
 * mark `may_add`. It gets that mark when it is made, or gets another window or subject, from
 * PROTO_LEVEL_ADDED_CAPS on.
 *
 * A replaced default of a named scope does not count the call. Otherwise two teams with a customer
 * of the same name would use up each other's allowance. For members and keys,
 * see budget_spender.h.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_DEFAULT_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_DEFAULT_H

#include "ledger/core/state.h"

static inline bool core_budget_is_for_each_spender(const struct core_budget *b)
{
    return b->wildcard && proto_scope_is_numbered(b->scope);
}
static inline bool core_budget_is_default(const struct core_budget *b)
{
    return b->replaceable || core_budget_is_for_each_spender(b);
}

bool core_budgets_are_alike(const struct core_budget *a, const struct core_budget *b);
bool core_budgets_share_models(const struct core_budget *a, const struct core_budget *b);
/* Returns whether `own` replaces the default in a call to which both apply. */
bool core_budget_replaces(const struct core_budget *own, const struct core_budget *by_default);
/* Returns the first budget in the list that replaces the default, or 0. The list may be NULL. */
uint32_t core_budget_replacing(struct core_machine *m, const struct proto_uuid *org,
                               const struct core_budget_index *list,
                               const struct core_budget *by_default);
/* Returns the own budget of this name that replaces b, or 0. */
uint32_t core_budget_replacing_for_name(struct core_machine *m, const struct proto_uuid *org,
                                        const struct core_budget *b, struct proto_str name);

#endif
