/* SPDX-License-Identifier: Apache-2.0
 * Plans (F42): a fee and rate ceilings under a name. Taking a plan writes these four terms into the org.
 * The operator can change them there afterwards. A plan gates nothing else.
 *
 * A plan never changes; it can only be retired. No two live plans have one name. At most one is the
 * default: the latest that was made as that, unless it is retired. The default is not for sale.
 *
 *   a new org          takes the default. The terms that org_create gives come first
 *   signing up         also grants the default's sign-up credit, once for each address
 *   a payment          buys the plan that it names, for its days from now. If the org has that plan with
 *                      an end, the days are added; without an end, nothing changes. A payment that names
 *                      none also adds the days, if the org's plan has an end, is live and for sale, and
 *                      the amount is at least its prepayment
 *   a plan ends        before the org's next command that has a credential, from its end on; by
 *                      plan_cancel; when money of a payment that bought or prolonged it is taken back.
 *                      The org takes the default. If there is none, it gets its terms from before the plan
 */
#ifndef HOLDFAST_LEDGER_CORE_PLAN_H
#define HOLDFAST_LEDGER_CORE_PLAN_H

#include "ledger/core/handler.h"

/* NULL: there is none, as for 0. */
struct core_plan *core_plan_get(struct core_machine *m, uint32_t number);
/* The number of a live plan; 0: there is none. */
uint32_t core_plan_named(struct core_machine *m, struct proto_str name);
uint32_t core_plan_default(struct core_machine *m);

static inline struct core_terms core_terms_of(const struct core_org *org)
{
    return (struct core_terms){org->fee_ppm, org->max_rpm, org->max_tpm, org->max_parallel};
}
static inline bool core_plan_is_over(const struct core_machine *m, const struct core_org *org)
{
    return org->plan_until_us != 0 && core_now_us(m) >= org->plan_until_us;
}

/* The next four are about x->org. */
void core_plan_end(struct core_machine *m, const struct core_command *x);
/* The same with an audit record of its own, because x is about something else. */
void core_plan_lapse(struct core_machine *m, const struct core_command *x);
/* It is new. */
void core_plan_begin(struct core_machine *m, const struct core_command *x);
/* The payment is paid. It notes which plan it has bought. */
void core_plan_pay(struct core_machine *m, const struct core_command *x, struct core_payment *p);

#endif
