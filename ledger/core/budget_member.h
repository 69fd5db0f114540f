/* SPDX-License-Identifier: Apache-2.0
 * Budgets of the scope `member` (F69). Each counts all personal keys of a user.
 *
 * One with the selector `*` is a default: it has a counter for each member. A member's own budget
 * replaces the defaults that count the same models, whatever their window. But one that only alerts
 * replaces no default that refuses calls, nor the other way round.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_MEMBER_H
#define HOLDFAST_LEDGER_CORE_BUDGET_MEMBER_H

#include "ledger/core/state.h"

enum { CORE_MEMBER_MARK = 12 }; /* bytes of 0xfe before the number, in the place of a name's hash */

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
static inline bool core_budget_is_default(const struct core_budget *b)
{
    return b->scope == PROTO_SCOPE_member && b->wildcard;
}
/* The number of the team, key or member whose counter it is; 0 for the other scopes. */
static inline uint32_t core_budget_subject(const struct core_budget *b,
                                           const struct core_counter_ref *ref)
{
    return core_budget_is_default(b) ? (uint32_t)base_get_be(ref->instance.b + CORE_MEMBER_MARK, 4)
                                     : b->subject;
}

/* The user that a name in decimal stands for; 0: it is no number. */
uint32_t core_member_named(struct proto_str name);
/* The user's own budgets; user 0: the defaults. NULL: there are none. */
const struct core_budget_index *core_member_budgets(struct core_machine *m,
                                                    const struct proto_uuid *org, uint32_t user);
bool core_budget_replaces(const struct core_budget *own, const struct core_budget *by_default);
/* Whether an own budget of the user replaces this default. */
bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t user);

#endif
