/* SPDX-License-Identifier: Apache-2.0
 * These are the ledger's rules for the payments with which an org adds money to its balance (F41).
 * Each payment record stands for one Stripe PaymentIntent. A user starts a payment with the command
 * payment_start, or auto-topup (topup.h) starts one when the balance is low.
 *
 * An *edge* (a gateway process) processes the payment at Stripe, in attempts called *tries*. The
 * edge sends the ledger *reports* with an outcome, such as `paid` (see proto/message/billing.h).
 *
 * A payment begins in the state `open`. Reports change the state as follows:
 *  - The report `paid` with the right amount and currency changes any state to `paid`. The money is
 *    credited only once.
 *  - The report `paid` with a wrong amount or currency changes `open` to `failed`. Nothing is
 *    credited.
 *  - The report `cancelled` changes `open` to `failed` if the payment was cancelled because the
 *    card did not work. Otherwise it changes `open` to `cancelled`.
 *
 * The command payment_try starts a try: it leases a due payment to one edge for PROTO_TRY_S
 * seconds. Only the latest try may send reports. Each report ends the try, except `noted`, which
 * only stores Stripe's ids. The ledger schedules the next try as follows:
 *  - If a Stripe webhook event arrived or the payment was changed during the try, the next try is
 *    due at once.
 *  - After the card's first, second and third decline, the ledger pauses for 1, 6 and 24 hours.
 *    Each Stripe charge counts as at most one decline.
 *  - After a fourth decline or the report `rejected`, the ledger abandons the payment, and
 *    auto-topup enters the state `failed`. The next try is due at once, to cancel the payment at
 *    Stripe.
 *  - After the report `waiting` or a decline that did not count, the next try is due in PROTO_TRY_S
 *    seconds, or at the end of a running pause if that is later.
 *  - A payment that has ended gets another try only if a webhook event arrives. Such an event makes
 *    a payment due in any state.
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
 *    auto-topup, and shortens the plan (plan.h) that the payment bought. What the org no longer has
 *    becomes a debt or is written off (debt.h).
 *  - If the total has fallen, the difference first undoes write-offs. The rest returns to the org's
 *    account `available`, and the plan gets its days back.
 * The total in the record changes only by the amount that was actually moved, or that the operator
 * has already entered with `refund` or `chargeback` (by_hand.h).
 *
 * After a restore from a backup, no payment is started or tried until the command outbox_resume.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_PAYMENT_H
#define HOLDFAST_LEDGER_CORE_BILLING_PAYMENT_H

#include "ledger/core/billing/billing.h"

static inline bool core_payment_is_unwanted(const struct core_paying *y)
{
    return y->p->state == PROTO_PAYMENT_open &&
           (y->p->cancel || y->org->paused == CORE_ORG_DELETED);
}

#endif
