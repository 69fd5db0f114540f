/* SPDX-License-Identifier: Apache-2.0
 * Implements the budgets for the members of an org (F69), which have the scope `member`. Such a
 * budget counts what a member spends with all of their personal API keys. The argument `user` is a
 * member's numeric id.
 *
 * A budget that names one member is that member's "own" budget. A budget that names `*` is a
 * "default": it applies to all members, with a separate spending counter for each.
 *
 * From PROTO_LEVEL_TEAM_DEFAULTS on, a default can be for the members of one team (F90).
 * budget_default.h says which budget replaces which.
 *
 * From PROTO_LEVEL_DEFAULTS on, a replaced default goes on counting the member's calls, but it
 * limits nothing and sends no alerts. So its counter is right when it applies again.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MEMBER_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MEMBER_H

#include "ledger/core/budget/budget_default.h"

/* A default budget has one spending counter for each member. The counter's id, called its
 * "instance", starts with the byte 0xfe repeated CORE_MEMBER_MARK times. The member's numeric id
 * follows. In other budgets, a counter's id is the hash of a name, such as a customer's. */
enum { CORE_MEMBER_MARK = 12 };

static inline struct core_short_hash core_member_instance(uint32_t user)
{
    struct core_short_hash instance;
    memset(instance.b, 0xfe, CORE_MEMBER_MARK);
    base_put_be(instance.b + CORE_MEMBER_MARK, user, sizeof user);
    return instance;
}
static inline bool core_is_member_instance(const struct core_short_hash *instance)
{
    return memcmp(instance->b, core_member_instance(0).b, CORE_MEMBER_MARK) == 0;
}
static inline bool core_budget_is_for_each_member(const struct core_budget *b)
{
    return b->scope == PROTO_SCOPE_member && b->wildcard;
}
/* Returns the numeric id of the team, API key or member whose spending the counter `ref` counts.
 * Returns 0 if budget `b` applies to something else, such as the whole org. */
static inline uint32_t core_budget_subject(const struct core_budget *b,
                                           const struct core_counter_ref *ref)
{
    if (core_budget_is_for_each_member(b))
        return (uint32_t)base_get_be(ref->instance.b + CORE_MEMBER_MARK, 4);
    return b->subject;
}

/* Parses `name` as a member's numeric id in decimal. Returns 0 if `name` is not a number. */
uint32_t core_member_named(struct proto_str name);
/* Returns the list of the user's own budgets, or of the default budgets if `user` is 0. Returns
 * NULL if there are none. */
const struct core_budget_index *core_member_budgets(struct core_machine *m,
                                                    const struct proto_uuid *org, uint32_t user);
/* Returns the list of the defaults for a team's members, or NULL if there are none. */
const struct core_budget_index *core_team_defaults(struct core_machine *m,
                                                   const struct proto_uuid *org, uint32_t team);
/* Returns whether this default does not bind the user: another budget replaces it, or it is for
 * another team. */
bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t user);

#endif
