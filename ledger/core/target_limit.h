/* SPDX-License-Identifier: Apache-2.0
 * A *target limit* is a rate limit that depends on where a call goes: it has the scope model or
 * provider, or a list of models. This file stores such limits, and finds those of a call by the
 * budgets' rules (budget_model.h). limit.c runs the commands, and rate.c counts.
 *
 * A subject has one limit for each set of patterns. Its own limit replaces the limit of `*` that has
 * the same patterns. A rate is named after the subject and the patterns, so both limits share it.
 */
#ifndef HOLDFAST_LEDGER_CORE_TARGET_LIMIT_H
#define HOLDFAST_LEDGER_CORE_TARGET_LIMIT_H

#include "ledger/core/budget/budget_check.h"

/* Identifies a rate limit of any kind, as limit_put does. The order of the patterns does not count. */
struct core_limit_id {
    uint8_t scope;
    uint32_t subject;
    struct proto_str selector;
    uint32_t models_n;
    const struct proto_allowed *models; /* They must pass core_patterns_are_valid. */
};

static inline bool core_limit_has_target(const struct core_limit_id *id)
{
    return id->models_n > 0 || proto_scope_is_target(id->scope);
}

/* Lists the target limits of the id's subject, whatever their models. NULL: it has none. */
struct core_target_index *core_target_limits_of(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id);
/* Returns NULL if there is no such limit. */
struct core_target_limit *core_target_limit_get(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id);
/* Returns the limit of `*` that has the scope and the models of `own`, or NULL. */
const struct core_limit *core_target_default(struct core_machine *m, const struct proto_uuid *org,
                                             const struct core_target_limit *own);
/* The subject must have fewer than CORE_TARGET_LIMITS_PER_SUBJECT limits. */
struct core_target_limit *core_target_limit_add(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id, uint32_t number);
void core_target_limit_drop(struct core_machine *m, const struct proto_uuid *org, uint32_t number);

/* A limit, and the subject whose calls it counts. */
struct core_target_match {
    const struct core_target_limit *limit;
    uint32_t subject;      /* The team, key or member, or 0. */
    struct proto_str name; /* The customer, model or provider, or empty. */
};
struct core_target_matches {
    uint32_t n;
    bool overflow; /* More limits apply than `e` can hold. */
    struct core_target_match e[CORE_HOLD_TARGET_LIMITS];
};

/* Finds the target limits of a call to this candidate, in the order of their numbers. */
void core_target_limits_match(struct core_machine *m, const struct core_subject *s,
                              const struct proto_candidate *candidate,
                              struct core_target_matches *matches);
struct core_rate_ref core_target_rate(const struct core_target_match *match);

#endif
