/* SPDX-License-Identifier: Apache-2.0
 * Implements the budgets of *spenders*, which are the members (F69) and the API keys (F123) of an
 * org. A member's budget counts all personal keys of that member. A key's budget counts the key with
 * all of its secrets and children. The argument `spender` is the number of the member or key.
 *
 * A budget that names one spender is that spender's "own" budget. A budget that names `*` is a
 * "default": it applies to all members, or from PROTO_LEVEL_KEY_DEFAULTS on to all keys, with a
 * separate counter for each. These counters are not names, so name.h does not limit their number.
 *
 * From PROTO_LEVEL_TEAM_DEFAULTS on, a default can be for the spenders of one team (F90).
 * budget_default.h says which budget replaces which.
 *
 * From PROTO_LEVEL_DEFAULTS on, a replaced default goes on counting the spender's calls, but it
 * limits nothing and sends no alerts. So its counter is right when it applies again.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_SPENDER_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_SPENDER_H

#include "ledger/core/budget/budget_default.h"

/* A default budget has one counter for each spender. The counter's id, called its "instance", starts
 * with the byte 0xfe repeated CORE_SPENDER_MARK times. The spender's number follows. In other
 * budgets, a counter's id is the hash of a name, such as a customer's. */
enum { CORE_SPENDER_MARK = 12 };

static inline struct core_short_hash core_spender_instance(uint32_t spender)
{
    struct core_short_hash instance;
    memset(instance.b, 0xfe, CORE_SPENDER_MARK);
    base_put_be(instance.b + CORE_SPENDER_MARK, spender, sizeof spender);
    return instance;
}
static inline bool core_is_spender_instance(const struct core_short_hash *instance)
{
    return memcmp(instance->b, core_spender_instance(0).b, CORE_SPENDER_MARK) == 0;
}
/* Returns the numeric id of the team, API key or member whose spending the counter `ref` counts.
 * Returns 0 if budget `b` applies to something else, such as the whole org. */
static inline uint32_t core_budget_subject(const struct core_budget *b,
                                           const struct core_counter_ref *ref)
{
    if (core_budget_is_for_each_spender(b))
        return (uint32_t)base_get_be(ref->instance.b + CORE_SPENDER_MARK, 4);
    return b->subject;
}

struct core_spender {
    uint32_t team;
    bool is_live; /* The member has not left, or the key is not revoked. */
};

/* Returns all zeros if the org has no such spender. */
struct core_spender core_spender_get(struct core_machine *m, const struct proto_uuid *org,
                                     uint8_t scope, uint32_t spender);
/* Returns the highest number that a spender of the scope has. */
uint32_t core_spender_last(struct core_machine *m, const struct proto_uuid *org, uint8_t scope);
/* Parses `name` as a spender's number in decimal. Returns 0 if `name` is not a number. */
uint32_t core_spender_named(uint8_t scope, struct proto_str name);

/* Returns the list of the spender's own budgets, or of the org's defaults if `spender` is 0. Returns
 * NULL if there are none. */
const struct core_budget_index *core_spender_budgets(struct core_machine *m,
                                                     const struct proto_uuid *org, uint8_t scope,
                                                     uint32_t spender);
/* Returns the list of a team's defaults, or NULL if there are none. */
const struct core_budget_index *core_team_defaults(struct core_machine *m,
                                                   const struct proto_uuid *org, uint8_t scope,
                                                   uint32_t team);
/* Returns the spender's own budget or team's default that replaces this default, or 0. */
uint32_t core_budget_replacing_for_spender(struct core_machine *m, const struct proto_uuid *org,
                                           const struct core_budget *by_default, uint32_t spender);
/* Returns whether this default does not bind the spender: another budget replaces it, or it is for
 * another team. */
bool core_budget_is_replaced(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *by_default, uint32_t spender);

#endif
