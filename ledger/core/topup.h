/* SPDX-License-Identifier: Apache-2.0
 * Auto-topup (F41): the ledger makes a payment when the balance is low. payment.h describes how
 * that payment is processed. Auto-topup has these states:
 *
 *   off --topup_set--> on --a payment fails--> failed --a manual payment succeeds--> on
 *                      on, failed --money is taken back--> halted
 *   topup_set leads to `on` from each state. topup_off and deleting the org lead to `off`.
 *
 * Auto-topup needs a saved card. An org cannot have both a credit line and a state other than
 * `off`.
 *
 * After each command the balance (available + promo + held) is compared with the threshold:
 *   - If the balance is lower, the state is `on`, and no automatic payment is open, the ledger
 *     creates one. The new payment is due no sooner than PROTO_TRY_S after the last attempted
 *     automatic payment has ended. If the new payment would take this billing month's automatic
 *     payments above the cap, it waits for the end of the month.
 *   - If the balance is not lower, or the state is not `on`, the open automatic payment is given
 *     up. topup_set also gives it up.
 *
 * A payment that is given up ends at once if no PaymentIntent is stored for it, because edges
 * confirm only stored intents. Otherwise an edge must cancel the intent, and may find that it is
 * already paid.
 *
 * An automatic payment counts towards the cap of the month in which it is credited. The month's end
 * is fixed when its first automatic payment is credited. So a new billing day does not reset the
 * month's total.
 */
#ifndef HOLDFAST_LEDGER_CORE_TOPUP_H
#define HOLDFAST_LEDGER_CORE_TOPUP_H

#include "ledger/core/billing.h"

void core_topup_decide(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org);
/* If auto-topup is on, compares the balance with the threshold, and creates or gives up a payment.
 * Call it whenever the org's balance may have changed. */
static inline void core_topup_look(struct core_machine *m, const struct proto_uuid *org_id,
                                   struct core_org *org)
{
    if (org->topup_below != 0)
        core_topup_decide(m, org_id, org);
}

/* Returns the stored state of auto-topup: off, on, failed or halted. */
enum proto_topup_state core_topup_state(const struct core_billing *b);
void core_topup_set_state(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, enum proto_topup_state state);
/* Updates auto-topup after a payment has succeeded. An automatic payment counts towards the monthly
 * cap. A manual payment may have saved a new card, so it ends the state `failed` and the pause
 * after a decline. */
void core_topup_paid(struct core_machine *m, const struct core_paying *y);

#endif
