/* SPDX-License-Identifier: Apache-2.0
 * *Auto-topup* (F41) charges an org's saved card when the org's balance is low. The ledger creates
 * the payment, and an *edge* (a gateway process) carries it out at Stripe (payment.h). The command
 * topup_set gives the threshold for the balance, the amount to pay, and a monthly cap. Auto-topup
 * has these states:
 *   off      Auto-topup is disabled. The command topup_off or deleting the org sets this state.
 *   on       Auto-topup is active. The command topup_set sets this state, whatever it was before.
 *   failed   A payment has failed in the state `on`. A successful manual payment restores `on`.
 *   halted   A payment was refunded or disputed in the state `on` or `failed`.
 *
 * Auto-topup needs a saved card. While an org has a credit line, auto-topup must be `off`.
 *
 * After each command, the ledger compares the balance with the threshold. The balance is the sum of
 * the org's available money, its promotional credit and the money in its holds.
 *  - If the balance is lower, the state is `on`, and no automatic payment is in progress, the
 *    ledger creates one. The new payment waits until PROTO_TRY_S seconds after the end of the last
 *    automatic payment that an edge attempted. If the new payment would take this billing month's
 *    automatic payments above the cap, it waits for the end of the month.
 *  - If the balance is not lower, or the state is not `on`, the ledger gives up any automatic
 *    payment in progress. The command topup_set also gives up that payment.
 *
 * From PROTO_LEVEL_TOPUP on, the money that a call can use counts, too. Holds and refusals set a
 * *goal*: an amount that calls should be able to use. While there is a goal, the ledger wants a
 * payment. The goal ends with that payment, or when other money comes in and reaches it. So holds
 * that return give up no payment.
 *  - If holds leave less than the threshold, the threshold becomes the goal.
 *  - If a reserve or extend lacks only credit, and one top-up is enough, its amount is the goal.
 *  - Money that is set aside (aside.h) counts like a hold in the first case, and is added to the
 *    goal in the second.
 *  - The optional part of a hold (optional.h) counts as free money. It is held all the same, so a
 *    call that lacks credit sets its goal even if such parts would cover it.
 * After a top-up that only a goal has caused, a *guard* prevents a chain of charges. Holds set no
 * goal until the org has spent half of that top-up. If a refusal has caused it, refusals wait, too.
 * For them, running holds count like spending, where they exceed the holds at that top-up.
 * The part of a top-up that pays a debt counts as spent.
 *
 * A payment is *stuck* if it is undecided PROTO_STUCK_S seconds after the card was to be charged.
 * The org's next command then tells the owners, once.
 *
 * A payment that is given up ends at once if the ledger has stored no Stripe PaymentIntent for it.
 * That is safe, because an edge charges the card only after the PaymentIntent is stored. If one is
 * stored, an edge must cancel it at Stripe, and may find that it is already paid.
 *
 * An automatic payment counts towards the cap of the month in which it is credited. The month's end
 * is fixed when its first automatic payment is credited. So changing the org's billing day does not
 * reset the month's total.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_TOPUP_H
#define HOLDFAST_LEDGER_CORE_BILLING_TOPUP_H

#include "ledger/core/billing/billing.h"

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

/* Call this when the reserve or extend x is refused. It may set a goal, and it obeys x->trial. */
void core_topup_refused(struct core_machine *m, struct core_command *x);
/* Call this after a deposit or a grant. It may end the goal. */
void core_topup_funded(struct core_machine *m, struct core_org *org);
/* Call this just before payment y is credited. An automatic one ends the goal, and sets the guard. */
void core_topup_crediting(struct core_machine *m, const struct core_paying *y);
/* Call this when h becomes unconfirmed. If h is older than the guard, it no longer counts among the
 * holds that running calls have to exceed. */
void core_topup_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_hold *h);
/* The card of the automatic payment p is to be charged at due_us. So p is not stuck before. */
void core_topup_expect(struct core_machine *m, struct core_payment *p, int64_t due_us);
/* Payment y has waited for a new month, so the goal is out of date. Decides anew without it, and
 * returns whether y is still open. */
bool core_topup_still_wants(struct core_machine *m, const struct core_paying *y);

/* Returns the stored state of auto-topup: off, on, failed or halted. */
enum proto_topup_state core_topup_state(const struct core_billing *b);
void core_topup_set_state(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, enum proto_topup_state state);
/* Updates auto-topup after payment y has succeeded. If y was automatic, its amount counts towards
 * the monthly cap. If y was manual, it may have saved a new card. The function then changes the
 * state `failed` to `on`, and schedules an immediate retry of any automatic payment that is waiting
 * after a decline. */
void core_topup_paid(struct core_machine *m, const struct core_paying *y);

#endif
