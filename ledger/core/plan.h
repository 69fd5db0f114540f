/* SPDX-License-Identifier: Apache-2.0
 * A plan (F42) is a named set of four terms: a fee and three rate limits. When an org takes a plan,
 * these terms are copied into the org, where the operator can still change them. A plan controls
 * nothing else.
 *
 * A plan never changes; it can only be retired. Plans that are not retired have unique names. The
 * default plan is the last one that was created as a default, unless it is retired. The default
 * plan cannot be bought.
 *
 *   a new org          takes the default. Terms given in org_create override the plan's
 *   signing up         also grants the default's sign-up credit, once for each address
 *   a payment          buys the plan that it names, for that plan's `days` from now. If the org
 *                      already has that plan, its end date moves by these days; without an end
 *                      date, nothing changes. A payment that names no plan also extends the org's
 *                      plan, if that has an end date, is still for sale, and costs no more than the
 *                      amount paid
 *   a plan ends        at the org's first authenticated command from the end date on; by
 *                      plan_cancel; or when a payment that bought or extended it is refunded or
 *                      disputed. The org then takes the default plan or, if there is none, the
 *                      terms that it had before the plan
 */
#ifndef HOLDFAST_LEDGER_CORE_PLAN_H
#define HOLDFAST_LEDGER_CORE_PLAN_H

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

/* Ends the plan of x->org. The org gets the default plan, or else its earlier terms. */
void core_plan_end(struct core_machine *m, const struct core_command *x);
/* Works like core_plan_end, and also writes a separate audit record. Use it when the plan ends as a
 * side effect of command x. */
void core_plan_lapse(struct core_machine *m, const struct core_command *x);
/* Gives the newly created org x->org the default plan, if there is one. */
void core_plan_begin(struct core_machine *m, const struct core_command *x);
/* Buys or extends a plan for x->org with the successful payment p, and records that plan in p. */
void core_plan_pay(struct core_machine *m, const struct core_command *x, struct core_payment *p);

#endif
