/* SPDX-License-Identifier: Apache-2.0
 * Finds the budgets that apply to a call or an open hold, and the counter that each of them uses.
 * It changes no counter. budget_check.h decides whether these budgets allow an amount.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MATCH_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MATCH_H

#include "ledger/core/handler.h"

/* Whose call it is. Scopes of budgets are compared with this. Empty names: none. */
struct core_subject {
    struct proto_uuid org_id;
    struct core_org *org;
    struct core_apikey *apikey;
    uint32_t team, key;
    struct proto_str env, agent, customer, user, session;
};

/* A budget that applies to the hold. */
struct core_budget_match {
    struct core_counter_ref ref;
    struct core_budget *budget;   /* NULL: deleted or changed since the reserve. It counts only */
    struct core_counter *counter; /* NULL: nothing was counted yet */
    const struct core_counter *pool; /* it counts, too (budget_others.h); NULL: there is none */
    int64_t ahead;                   /* spent in windows that have not begun: it counts, too */
    struct proto_span window;
    struct proto_str instance; /* the name that matched */
    bool replaced;             /* a default that only counts (budget_default.h) */
    bool of_others;            /* it applies only to the call's other models (budget_others.h) */
    bool pooled;               /* with of_others: its part will be held in the budget's pool */
    bool inside;               /* the call uses money that is set aside in it (aside.h) */
    int64_t aside;             /* what the call must leave of such money */
    int64_t part;              /* with of_others: what the reserve or extend needs of it */
};
struct core_budget_matches {
    uint32_t n;
    uint32_t any_model; /* the first ones apply whatever the model is */
    bool overflow;      /* there are more than CORE_HOLD_COUNTERS or CORE_HOLD_COUNTERS_ALL */
    bool has_parts;     /* some are of_others */
    bool narrowed;      /* some were passed that count only some models */
    bool again;         /* only those are looked for */
    bool listing;       /* budgets are wanted whichever models they count */
    const struct proto_candidate *model; /* while its budgets are looked for; else NULL */
    bool running;                        /* they are of an open hold, not of a new one */
    struct core_budget_match e[CORE_HOLD_COUNTERS_ALL];
};

/* No scope has this number. So from PROTO_LEVEL_KEY_DEFAULTS on, its place in budgets_in_scope
 * counts the defaults for keys. */
enum { CORE_KEY_DEFAULTS = 0 };

/* Returns the org's count of live budgets in the scope, which saves lookups while it is 0. Returns
 * NULL if the org's record has no count for the scope. */
static inline uint16_t *core_budgets_in_scope(struct core_org *org, unsigned scope)
{
    if (scope == PROTO_SCOPE_provider)
        return &org->provider_budgets;
    if (scope < sizeof org->budgets_in_scope / sizeof *org->budgets_in_scope)
        return &org->budgets_in_scope[scope];
    return NULL;
}

/* One budget, as it is now. name: for a `*` budget; else empty. */
void core_budget_find(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, struct core_budget *b, struct proto_str name,
                      struct core_budget_match *match);
/* The same for the counter of a member or key (budget_spender.h). */
void core_budget_find_spender(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_org *org, struct core_budget *b, uint32_t spender,
                              struct core_budget_match *match);
/* The same for one counter of a `*` budget. */
void core_budget_find_instance(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_org *org, struct core_budget *b,
                               const struct core_short_hash *instance,
                               struct core_budget_match *match);
/* Whether it is the counter that new names share (name.h). */
bool core_budget_is_shared(const struct core_counter_ref *ref);
/* Whether the counter is one name's own. */
bool core_budget_is_own(const struct core_counter_ref *ref);

/* The budgets that apply to a new hold, but for those of its model. */
void core_budget_match(struct core_machine *m, const struct core_subject *s,
                       struct core_budget_matches *matches);
/* The same for a list: it also has the budgets that count only some models, if they all fit. No hold
 * can be made of the result. */
void core_budget_match_all(struct core_machine *m, const struct core_subject *s,
                           struct core_budget_matches *matches);
/* Adds the budgets of a model and its provider, in place of those of the model before. */
void core_budget_match_model(struct core_machine *m, const struct core_subject *s,
                             const struct proto_candidate *model,
                             struct core_budget_matches *matches);
/* The budgets of an open hold, with the counters of its reserve. */
void core_budget_match_hold(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_org *org, const struct core_hold *h,
                            struct core_budget_matches *matches);

#endif
