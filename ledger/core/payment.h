/* SPDX-License-Identifier: Apache-2.0
 * Payments (F41): one record for one PaymentIntent. proto/billing.h tells what an edge does in a try.
 *
 *   payment_start, auto-topup --> open --paid--> paid     credited once, whichever state it had
 *                                  |---cancelled--> cancelled; failed, if its card has not worked
 *                                  '---paid, but another amount or currency--> failed; not credited
 *
 * payment_try gives a payment that is due to one edge: it is due again PROTO_TRY_S later. Only the latest
 * try can report, until it has ended. A report ends it unless it is `noted`. Then the payment is due:
 *
 *   at once          if an event or a change came during the try, or it is given up by this report
 *   after the pause  if it is declined: 1, 6 and 24 hours. The fourth decline is like `rejected`: the
 *                    payment is given up, and auto-topup has failed. A charge is counted only once
 *   in PROTO_TRY_S   if the report is `waiting`, or a decline that is not counted; not before a pause ends
 *   never            if it has ended. An event makes it due again, in each state
 *
 * The intent's id is the reference of the credit. If `deposit` has used it, the payment is paid without a
 * second credit. No two payments have one session or intent, and each keeps its first. A report with
 * another customer replaces the org's, which Stripe has lost. Then the org has no saved card.
 *
 * A report of a paid payment has the total that was taken back, of which at most its amount counts. The
 * difference to the last total is booked. A rise is booked like `chargeback`, halts auto-topup, and ends
 * the plan that the payment bought. A fall first undoes the write-off, and then refills `available`.
 * Like `chargeback`, a rise takes at most the org's deposits. The payment notes only what is booked.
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
