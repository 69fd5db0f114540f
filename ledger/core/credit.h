/* SPDX-License-Identifier: Apache-2.0
 * A credit line lets an org spend more money than it has paid in. Two of the org's ledger accounts
 * are involved. `available` pays for calls, and never goes below zero. `funding` stands for money
 * from outside the ledger. org->drawn is the amount that the org has borrowed and still owes.
 *
 * The org borrows ("draws") when it lacks the money for a hold, or for a cost that exceeds its
 * hold. The ledger then moves the missing amount from `funding` to `available`, and `drawn` rises.
 * The org repays as soon as new money arrives in `available`. The ledger then moves money back to
 * `funding`, and `drawn` falls. So `available` is 0 while the org owes anything, and borrowed money
 * can never be paid out as a refund.
 *
 * An org spends its promotional credit before it borrows. Promotional credit never repays borrowed
 * money. `drawn` can exceed the credit line only after a chargeback, or after the line is lowered.
 * Calls never raise `drawn` above the line.
 *
 * This header computes the amounts, and account.h makes the transfers. Until the cluster has the
 * feature level PROTO_LEVEL_CREDIT, no org has a credit line, so nothing can be drawn.
 */
#ifndef HOLDFAST_LEDGER_CORE_CREDIT_H
#define HOLDFAST_LEDGER_CORE_CREDIT_H

#include "ledger/core/record.h"

/* Returns how much of `amount` can be drawn without an integer overflow in the account `funding` or
 * in the org's balance. */
static inline int64_t core_credit_fitting(const struct core_org *org, int64_t amount)
{
    const int64_t *a = org->account;
    const int64_t in_funding = a[CORE_FUNDING] + INT64_MAX,
                  in_balance = INT64_MAX - a[CORE_AVAILABLE] - a[CORE_PROMO] - a[CORE_HELD];
    amount = amount < in_funding ? amount : in_funding;
    amount = amount < in_balance ? amount : in_balance;
    return amount > 0 ? amount : 0;
}

/* Returns the unused part of the org's credit line. */
static inline int64_t core_credit_left(const struct core_org *org)
{
    return org->credit_line > org->drawn ? core_credit_fitting(org, org->credit_line - org->drawn)
                                         : 0;
}

/* Returns how much the org can still spend on new holds, and on costs that exceed their holds. */
static inline int64_t core_spendable(const struct core_org *org)
{
    return org->account[CORE_AVAILABLE] + org->account[CORE_PROMO] + core_credit_left(org);
}

#endif
