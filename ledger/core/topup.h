/* SPDX-License-Identifier: Apache-2.0
 * *Auto-topup* (F41) charges an org's saved card when the org's balance is low. The ledger creates
 * the payment, and an *edge* (a gateway process) carries it out at Stripe (payment.h). The command
 * topup_set gives the threshold for the balance, the amount to pay, and a monthly cap. Auto-topup
 * has these states:
 *
 *   off --topup_set--> on --a payment fails--> failed --a manual payment succeeds--> on
 *                      on, failed --a payment is refunded or disputed--> halted
 *   topup_set leads to `on` from each state. topup_off and deleting the org lead to `off`.
 *
 * Auto-topup needs a saved card. While an org has a credit line, its state must be `off`.
 *
 * After each command, the ledger compares the balance (the sum of the accounts available, promo and
 * held) with the threshold:
 *  - If the balance is lower, the state is `on`, and no automatic payment is in progress, the
 *    ledger creates one. The new payment waits until PROTO_TRY_S seconds after the end of the last
 *    automatic payment that an edge attempted. If the new payment would take this billing month's
 *    automatic payments above the cap, it waits for the end of the month.
 *  - If the balance is not lower, or the state is not `on`, the ledger gives up any automatic
 *    payment in progress. The command topup_set also gives up that payment.
 *
 * A payment that is given up ends at once if the ledger has stored no Stripe PaymentIntent for it.
 * That is safe, because an edge charges the card only after the PaymentIntent is stored. If one is
 * stored, an edge must cancel it at Stripe, and may find that it is already paid.
 *
 * An automatic payment counts towards the cap of the month in which it is credited. The month's end
 * is fixed when its first automatic payment is credited. So changing the org's billing day does not
 * reset the month's total.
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
/* Updates auto-topup after payment y has succeeded. An automatic payment counts towards the monthly
 * cap. A manual payment may have saved a new card. So it changes the state `failed` to `on`, and an
 * automatic payment that is waiting after a decline is retried at once. */
void core_topup_paid(struct core_machine *m, const struct core_paying *y);

#endif
