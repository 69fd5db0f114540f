/* SPDX-License-Identifier: Apache-2.0
 * These are the ledger's rules for payments (F41). Each payment record stands for one Stripe
 * PaymentIntent. An edge processes a payment in attempts called *tries* (see proto/billing.h).
 *
 *   payment_start, auto-topup --> open --paid--> paid     credited once, whichever state it had
 *                                  |---cancelled--> cancelled; failed, if its card has not worked
 *                                  '---paid, but another amount or currency--> failed; not credited
 *
 * payment_try leases a due payment to one edge for PROTO_TRY_S. Only the latest try may send
 * reports. Any report but `noted` ends the try. The next try is then due:
 *
 *   at once          if a Stripe event or a change arrived during the try, or if this report makes
 *                    the ledger give the payment up
 *   after the pause  if the card was declined. The pauses are 1, 6 and 24 hours. The fourth decline
 *                    is like `rejected`: the payment is given up, and auto-topup has failed. A
 *                    charge is counted only once
 *   in PROTO_TRY_S   if the report is `waiting`, or a decline that is not counted; not before a
 *                    pause ends
 *   never            if the payment has ended. A Stripe event makes it due again, in any state
 *
 * The money is credited with the PaymentIntent's id as the deposit's reference. If a `deposit`
 * command has already used that reference, the payment becomes paid without a second credit. A
 * payment keeps its first Stripe session and PaymentIntent, and never shares them with another
 * payment. If a report names a Stripe customer other than the org's stored one, Stripe has lost the
 * stored customer. The org then gets the new customer, and has no saved card.
 *
 * The report of a paid payment includes the total that was refunded or disputed, which is capped at
 * the payment's amount. The ledger books the difference from the previous total. An increase is
 * booked like `chargeback`, so it takes at most the org's deposits. It also halts auto-topup, and
 * ends the plan that the payment bought. A decrease first undoes the write-off, and then refills
 * `available`. The payment records only what was actually booked.
 *
 * A restored cluster starts and tries no payment until outbox_resume.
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
