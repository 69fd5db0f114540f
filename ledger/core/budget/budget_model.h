/* SPDX-License-Identifier: Apache-2.0
 * The names by which budgets know a model. A candidate has up to three: its own, its alias, and that
 * of its price. From PROTO_LEVEL_DATED on, each of them also counts without its date. So a budget for
 * a model binds its dated names, and one for a dated name binds only that. From PROTO_LEVEL_ROUTING on,
 * the same holds for a routing suffix. From PROTO_LEVEL_SCOPE_ROUTING on, a name with such a suffix
 * also counts without its provider and its vendor, as it does for a pattern. Lists of allowed models do
 * not use these names. Rate limits do (target_limit.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MODEL_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MODEL_H

#include "ledger/core/state.h"

enum {
    CORE_NAME_ENDS = 2, /* MODEL and VENDOR/MODEL */
    /* Each of three names has two shorter forms, and each of its three forms has such ends. */
    CORE_BASE_NAMES = 3 * (2 + 3 * CORE_NAME_ENDS),
    CORE_MODEL_NAMES = 4 + CORE_BASE_NAMES
};

/* Returns the name without its routing suffix (proto/models/routing_suffix.h), if the level knows those. */
struct proto_str core_without_routing(const struct core_machine *m, struct proto_str name);
/* Returns the name without its routing suffix and its date. */
struct proto_str core_base_model(const struct core_machine *m, struct proto_str name);
/* Lists the candidate's names without their routing suffixes, and then also without their dates, as
 * far as they are further names. Returns their number. */
uint32_t core_base_names(const struct core_machine *m, const struct proto_candidate *c,
                         struct proto_str names[CORE_BASE_NAMES]);
/* Lists the subjects of the scope model that apply to the candidate, each once. Returns their
 * number. */
uint32_t core_model_names(const struct core_machine *m, const struct proto_candidate *c,
                          struct proto_str names[CORE_MODEL_NAMES]);
/* Returns whether a budget of the scope model with this subject applies to the candidate. */
bool core_model_has_name(const struct core_machine *m, const struct proto_candidate *c,
                         struct proto_str subject);
/* Returns whether one of the n patterns matches a name of the candidate. */
bool core_patterns_count_model(const struct core_machine *m, uint32_t n,
                               const struct proto_allowed *patterns,
                               const struct proto_candidate *c);
/* The same for the patterns of a budget. */
bool core_budget_counts_model(const struct core_machine *m, const struct core_budget *b,
                              const struct proto_candidate *c);

static inline bool core_budget_is_for_each_model(const struct core_budget *b)
{
    return b->scope == PROTO_SCOPE_model && b->wildcard;
}

/* The instance of such a budget's pool (budget_others.h). */
static inline struct core_short_hash core_pool_instance(void)
{
    struct core_short_hash instance;
    memset(instance.b, 0xfd, sizeof instance.b);
    return instance;
}

static inline bool core_is_pool(const struct core_counter_ref *ref)
{
    return memcmp(ref->instance.b, core_pool_instance().b, sizeof ref->instance.b) == 0;
}

#endif
