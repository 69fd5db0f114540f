/* SPDX-License-Identifier: Apache-2.0
 * Matches the refunds and disputes that Stripe reports with the operator's commands `refund` and
 * `chargeback`, so that each is booked once. Those commands name no payment.
 *
 * An entry by hand can be about a payment only as far as the org's deposits are less than what its
 * payments have brought. Within that amount:
 *  - A `chargeback` is matched with the next dispute.
 *  - A `refund` is matched with a refund of at most its amount that only the daily check has found.
 * Everything else is taken from the org. If entries by hand exist, the ledger cannot be sure in
 * either case, and reports a *doubt*.
 *
 * Below PROTO_LEVEL_BY_HAND, whatever only the daily check has found is matched with both commands.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_BY_HAND_H
#define HOLDFAST_LEDGER_CORE_BILLING_BY_HAND_H

#include "ledger/core/billing/billing.h"

struct core_by_hand {
    int64_t matched; /* This part has already left the balance. */
    enum proto_doubt doubt;
};

/* The values of core_payment.checked. */
enum core_checked {
    CORE_CHECKED_NO,      /* The daily check has not made the payment due. */
    CORE_CHECKED_ANY,     /* It has found refunds or disputes. */
    CORE_CHECKED_REFUNDS, /* It has found only refunds. This value needs PROTO_LEVEL_BY_HAND. */
};

/* Returns the payment's `checked` after a wake by a webhook or by the daily check. */
enum core_checked core_by_hand_checked(struct core_machine *m, const struct core_paying *y,
                                       const struct proto_payment_wake *wake);
/* Records the command x, which is a successful `refund` or `chargeback`. */
void core_by_hand_note(struct core_machine *m, const struct core_command *x);
/* Matches `rise`, by which the payment's taken_back is about to grow. `refunded` is the sum of all
 * refunds of the payment. */
struct core_by_hand core_by_hand_match(struct core_machine *m, const struct core_paying *y,
                                       int64_t rise, int64_t refunded);

#endif
