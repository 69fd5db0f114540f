/* SPDX-License-Identifier: Apache-2.0
 * A *plan* (F42) is a pricing tier that the operator offers to orgs. It has a name and four
 * *terms*: a fee rate and three rate limits. When an org gets a plan, these terms are copied into
 * the org's settings, where the operator can still change them. A plan controls nothing else.
 *
 * A plan never changes; it can only be retired (withdrawn from the offer). Plans that are not
 * retired have unique names. The operator can mark a plan as a default when creating it. The newest
 * plan with that mark is the *default plan* until it is retired; an older plan does not take its
 * place. The default plan cannot be bought.
 *
 * An org gets a plan in these ways:
 *  - A new org gets the default plan. Terms given in the command org_create override the plan's.
 *  - An org that a user creates by signing up also gets the default plan's sign-up credit. Each
 *    e-mail address gets that credit only once.
 *  - A payment that names a different plan than the org's current one buys that plan. The plan then
 *    lasts for its duration (the field `days`), counted from now.
 *  - A payment that names the org's current plan extends it by that duration, provided that it has
 *    an end date.
 *  - A payment that names no plan extends the org's current plan, if that plan has an end date, is
 *    still for sale, and costs no more than the amount paid.
 *
 * An org's plan ends in these cases:
 *  - The org sends its first authenticated command on or after the end date.
 *  - The command plan_cancel cancels the plan.
 *  - Refunds or disputes take back the payments for all of its remaining days.
 * The org then gets the default plan or, if there is none, the terms that it had before the plan.
 *
 * A payment pays for its days while the part of it that is not taken back reaches the plan's
 * prepayment. When it no longer does, the plan ends that many days earlier. If the money returns,
 * so do the days, unless the org has taken another plan meanwhile. Below PROTO_LEVEL_PLAN_DAYS, any
 * refund or dispute of such a payment ends the plan for good.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_PLAN_H
#define HOLDFAST_LEDGER_CORE_BILLING_PLAN_H

#include "ledger/core/handler.h"

/* Returns the plan with this number, or NULL if there is none. No plan has the number 0. */
struct core_plan *core_plan_get(struct core_machine *m, uint32_t number);
/* Returns the number of the plan with this name, or 0 if there is no such plan or it is retired. */
uint32_t core_plan_named(struct core_machine *m, struct proto_str name);
/* Returns the number of the default plan, or 0 if there is no such plan or it is retired. */
uint32_t core_plan_default(struct core_machine *m);

static inline struct core_terms core_terms_of(const struct core_org *org)
{
    return (struct core_terms){org->fee_ppm, org->max_rpm, org->max_tpm, org->max_parallel};
}
static inline bool core_plan_is_over(const struct core_machine *m, const struct core_org *org)
{
    return org->plan_until_us != 0 && core_now_us(m) >= org->plan_until_us;
}

/* Ends the plan of x->org. The org gets the default plan. If there is no default plan, the org gets
 * back the terms that it had before it had a plan. */
void core_plan_end(struct core_machine *m, const struct core_command *x);
/* Works like core_plan_end, and also writes a separate audit record. Use it when the plan ends as a
 * side effect of command x. */
void core_plan_lapse(struct core_machine *m, const struct core_command *x);
/* Gives the newly created org x->org the default plan, if there is one. */
void core_plan_begin(struct core_machine *m, const struct core_command *x);
/* Buys or extends a plan for x->org with the successful payment p, and records that plan in p. */
void core_plan_pay(struct core_machine *m, const struct core_command *x, struct core_payment *p);
/* Call this after p->taken_back has risen from `before`. It shortens or ends the plan. */
void core_plan_take_back(struct core_machine *m, const struct core_command *x,
                         struct core_payment *p, int64_t before);
/* Call this after p->taken_back has fallen. It gives the plan's days back. */
void core_plan_give_again(struct core_machine *m, const struct core_command *x,
                          struct core_payment *p);

#endif
