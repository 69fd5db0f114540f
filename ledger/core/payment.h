/* SPDX-License-Identifier: Apache-2.0
 * These are the ledger's rules for the payments with which an org adds money to its balance (F41).
 * Each payment record stands for one Stripe PaymentIntent. A user starts a payment with the command
 * payment_start, or auto-topup (topup.h) starts one when the balance is low.
 *
 * An *edge* (a gateway process) processes the payment at Stripe, in attempts called *tries*. The
 * edge sends the ledger *reports* with an outcome, such as `paid` (see proto/billing.h).
 *
 * A payment begins in the state `open`. Reports change the state as follows:
 *  - The report `paid` leads from any state to `paid`, and the money is credited once. But if the
 *    amount or the currency is wrong, nothing is credited, and an open payment becomes `failed`.
 *  - The report `cancelled` leads from `open` to `cancelled`, or to `failed` if the card has not
 *    worked.
 *
 * The command payment_try starts a try: it leases a due payment to one edge for PROTO_TRY_S
 * seconds. Only the latest try may send reports. Each report ends the try, except `noted`, which
 * only stores Stripe's ids. The next try is then due:
 *  - At once, if a Stripe event arrived or the payment was changed during the try. Also at once, if
 *    the report makes the ledger give the payment up, so that an edge must cancel it.
 *  - After a pause, if the card was declined. The first three declines cause pauses of 1, 6 and 24
 *    hours. After a fourth decline, or the report `rejected`, the ledger gives the payment up, and
 *    auto-topup enters the state `failed`. Each Stripe charge counts as at most one decline.
 *  - In PROTO_TRY_S seconds, after the report `waiting` or a decline that was not counted. If an
 *    earlier pause lasts longer, the try waits for the end of that pause.
 *  - Never, if the payment has ended. But a Stripe event makes a payment due again, in any state.
 *
 * The money is credited as a deposit whose reference is the PaymentIntent's id. If a `deposit`
 * command has already used that reference, the payment becomes paid without a second credit. A
 * payment keeps its first Stripe session and PaymentIntent, and never shares them with another
 * payment. If a report names a Stripe customer other than the org's stored one, the ledger assumes
 * that Stripe has lost the stored customer. It stores the new customer, and forgets the saved card.
 *
 * The report `paid` includes the total that was refunded or disputed so far. The ledger caps that
 * total at the payment's amount, and compares it with the total in the payment's record:
 *  - If the total has risen, the ledger takes the difference from the org, as the command
 *    `chargeback` does, but never more than the org has deposited. The ledger also halts
 *    auto-topup, and ends the plan (plan.h) that the payment bought.
 *  - If the total has fallen, the difference first repays what the operator had to write off for
 *    this payment. The rest returns to the org's account `available`.
 * The total in the record changes only by the amount that was actually moved.
 *
 * After a restore from a backup, no payment is started or tried until the command outbox_resume.
 */
#ifndef HOLDFAST_LEDGER_CORE_PAYMENT_H
#define HOLDFAST_LEDGER_CORE_PAYMENT_H

#include "ledger/core/billing.h"

static inline bool core_payment_is_unwanted(const struct core_paying *y)
{
    return y->p->state == PROTO_PAYMENT_open &&
           (y->p->cancel || y->org->paused == CORE_ORG_DELETED);
}

#endif
