/* SPDX-License-Identifier: Apache-2.0
 * Budgets during the life of a hold: which ones apply, whether they allow the amount, and their
 * counters. A reserve never makes spent + held larger than a budget's limit, except where the mode
 * is alert_only.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CHECK_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CHECK_H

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
    int64_t ahead;                /* spent in windows that have not begun: it counts, too */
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
    bool running;       /* they are of an open hold, not of a new one */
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
/* The name that a refusal gives; empty if several names share the counter, or there is none. */
struct proto_str core_budget_instance(const struct core_budget_match *match);
/* Returns whether the budget refuses calls to all models at some limit. */
static inline bool core_budget_is_ceiling(const struct core_budget *b)
{
    return b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT && b->models_bytes == 0;
}

/* With what it was raised by for this window. */
int64_t core_budget_limit(const struct core_budget_match *match);
/* The counter of a match, which is made if it is not there, and is kept for the window. */
struct core_counter *core_budget_use(struct core_machine *m, const struct proto_uuid *org_id,
                                     struct core_budget_match *match);
/* The number of binary digits of a positive amount, as in core_counter.admitted_bits. */
static inline uint8_t core_amount_bits(int64_t amount)
{
    return (uint8_t)(64 - __builtin_clzll((uint64_t)amount));
}
/* What counts against the limit. */
int64_t core_budget_spent(const struct core_budget_match *match);
int64_t core_budget_held(const struct core_budget_match *match);
/* The part of what is held that is not unconfirmed. */
int64_t core_budget_open(const struct core_budget_match *match);
/* What a new call can still have. It may be negative. */
int64_t core_budget_headroom(const struct core_budget_match *match);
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
/* OK, or the refusal, which is filled in *r. A call that costs nothing is allowed. */
enum proto_code core_budget_check(struct core_machine *m, const struct core_budget_matches *matches,
                                  const struct proto_uuid *org, int64_t amount,
                                  struct proto_result *r);
/* Whether this budget refuses a new hold that needs so much of it. */
bool core_budget_refuses(const struct core_budget_match *match, int64_t needed);
/* The most that a new hold can have of this budget. It may be negative. INT64_MAX: it refuses none. */
int64_t core_budget_free(const struct core_budget_match *match);
/* The code for an amount that does not fit a budget with these figures. */
static inline enum proto_code core_budget_code(int64_t amount, int64_t limit, int64_t spent,
                                               int64_t unconfirmed)
{
    if (amount > limit)
        return PROTO_REQUEST_EXCEEDS_BUDGET;
    if (amount > limit - spent)
        return PROTO_BUDGET_EXCEEDED;
    return amount > limit - spent - unconfirmed ? PROTO_BUDGET_UNCONFIRMED : PROTO_BUDGET_IN_FLIGHT;
}
/* The fields of that name in proto_reserved. */
struct core_budget_left {
    uint32_t budget;
    uint8_t window;
    int64_t limit, left, reset_us;
};
struct core_budget_left core_budget_left_of(const struct core_budget_match *match);
/* Of the tightest budget of the key and its member. */
struct core_budget_left core_budget_left(const struct core_budget_matches *matches);
/* Whether the budget has a soft limit, and a hold of this amount goes above it. The optional parts of
 * other holds do not count. */
bool core_budget_above_soft(const struct core_budget_match *match, int64_t amount);
/* The most that core_budget_check allows; not negative. */
int64_t core_budget_room(const struct core_budget_matches *matches);
/* What the tightest budget would have left with twice its limit; not negative. */
int64_t core_budget_room_if_doubled(const struct core_budget_matches *matches);
/* What the tightest budget would have left if the running calls cost nothing. INT64_MAX: none limits. */
int64_t core_budget_unspent(const struct core_budget_matches *matches);

/* Adds a new hold's amount to its counters, and lists them in the hold. The amount includes
 * `optional`, which each part for other models gets, too. */
void core_budget_hold(struct core_machine *m, const struct core_subject *s,
                      struct core_budget_matches *matches, int64_t amount, int64_t optional,
                      struct core_hold *h);
/* So much more of what the hold has in its counters is optional. It may be negative. */
void core_budget_add_optional(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_hold *h, int64_t more);
/* An open hold changes by `amount`, and the part of it that will still grow by `growing`. */
void core_budget_add(struct core_machine *m, const struct core_budget_matches *matches,
                     int64_t amount, int64_t growing);
/* The hold's deadline has passed: its amount stays in the counters, as unconfirmed. */
void core_budget_unconfirm(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_hold *h);
/* An unconfirmed hold and each of its parts change by `more`, which may be negative. */
void core_budget_add_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                                 struct core_hold *h, int64_t more);
/* Less was spent than an ended hold was charged. `others`, here and below: if the hold has parts, what
 * each counter with a part counts (core_others_spent). */
void core_budget_correct(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, int64_t given_back, const int64_t *others);
/* An assumed hold has been charged `more` beyond its amount. Its parts have grown by so much. */
void core_budget_charge_more(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_hold *h, int64_t more, const int64_t *others);
/* The hold ends: takes its amount out of its counters, and adds what the org was charged, with
 * the write-off that counts. overrun: the part of it that the hold did not cover. */
void core_budget_end(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_hold *h, int64_t spent, int64_t overrun,
                     const int64_t *others);

#endif
