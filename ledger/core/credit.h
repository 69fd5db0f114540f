/* SPDX-License-Identifier: Apache-2.0
 * A credit line lets an org spend more money than it has paid in. The org's account `available`,
 * which pays for calls, still never goes below zero. Instead the org borrows ("draws") the missing
 * amount from its account `funding`, which stands for money from outside. org->drawn is the amount
 * that the org owes. An "overrun" is the part of a call's cost that exceeds its hold.
 *
 *   funding --draw--> available    just before a hold or an overrun needs it; `drawn` rises
 *   funding <-repay-- available    as soon as money arrives there; `drawn` falls
 *
 * So `available` is 0 while anything is drawn, and borrowed money can never be refunded.
 * Promotional credit pays for calls before the credit line does, but never repays drawn money.
 * Calls never raise `drawn` above the credit line. `drawn` can exceed the line only after a
 * chargeback, or after the line is lowered.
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
