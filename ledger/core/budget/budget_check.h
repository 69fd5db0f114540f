/* SPDX-License-Identifier: Apache-2.0
 * Enforces the limits of the budgets that apply to a hold (budget_match.h): decides whether they
 * allow the amount, and keeps it in their counters until the hold ends. A reserve never makes
 * spent + held larger than a budget's limit, except where the mode is alert_only.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CHECK_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CHECK_H

#include "ledger/core/budget/budget_match.h"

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
