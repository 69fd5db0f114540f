/* SPDX-License-Identifier: Apache-2.0
 * Auto-topup (F41): the ledger makes a payment when the balance is low. payment.h has what follows.
 *
 *   off --topup_set--> on --a payment fails--> failed --a payment by hand is paid--> on
 *                      on, failed --money is taken back--> halted
 *   topup_set leads to `on` from each state. topup_off and deleting the org lead to `off`.
 *
 * It needs a saved card. An org cannot have both a credit line and a state other than `off`.
 *
 * After each command the balance (available + promo + held) is compared with the threshold:
 *   - It is below, the state is `on`, and no automatic payment is open: one is made. It is due
 *     PROTO_TRY_S after the last one that had a try has ended, at the earliest. If the automatic
 *     payments of this billing month and this one pass the cap, it is due when the month ends.
 *   - It is not below, or the state is not `on`: the open one is given up. So it is by topup_set.
 *
 * A payment that is given up ends at once if it has no intent, because only a noted intent is confirmed.
 * Else it is due, and an edge cancels the intent or finds it paid.
 *
 * A payment counts for the month in which it is credited. The first such payment fixes the end of that
 * month. So a new billing day does not begin a new sum.
 */
#ifndef HOLDFAST_LEDGER_CORE_TOPUP_H
#define HOLDFAST_LEDGER_CORE_TOPUP_H

#include "ledger/core/billing.h"

void core_topup_decide(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org);
/* The org's accounts may have changed. */
static inline void core_topup_look(struct core_machine *m, const struct proto_uuid *org_id,
                                   struct core_org *org)
{
    if (org->topup_below != 0)
        core_topup_decide(m, org_id, org);
}

/* One of the four that are stored. */
enum proto_topup_state core_topup_state(const struct core_billing *b);
void core_topup_set_state(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, enum proto_topup_state state);
/* The payment is paid. An automatic one counts for the cap. One by hand may have brought a new card:
 * it ends the state `failed`, and the pause after a decline. */
void core_topup_paid(struct core_machine *m, const struct core_paying *y);

#endif
