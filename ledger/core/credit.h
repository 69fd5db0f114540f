/* SPDX-License-Identifier: Apache-2.0
 * The credit line: an org spends money that nobody has paid in, and no account goes below zero.
 *
 *   funding --draw--> available    just before a hold or an overrun needs it; `drawn` rises
 *   funding <-repay-- available    as soon as money arrives there; `drawn` falls
 *
 * So `available` is 0 while anything is drawn, and borrowed money can never be refunded. Promo pays
 * for calls before the line does, but repays nothing. Calls never take `drawn` above the line. A
 * chargeback can, and so can lowering the line.
 *
 * This header has the amounts; account.h has the transfers. Below PROTO_LEVEL_CREDIT no org has a
 * line, and all amounts here are 0.
 */
#ifndef HOLDFAST_LEDGER_CORE_CREDIT_H
#define HOLDFAST_LEDGER_CORE_CREDIT_H

#include "ledger/core/record.h"

/* As much of the amount as can be drawn while funding and the balance stay an int64. */
static inline int64_t core_credit_fitting(const struct core_org *org, int64_t amount)
{
    const int64_t *a = org->account;
    const int64_t in_funding = a[CORE_FUNDING] + INT64_MAX,
                  in_balance = INT64_MAX - a[CORE_AVAILABLE] - a[CORE_PROMO] - a[CORE_HELD];
    amount = amount < in_funding ? amount : in_funding;
    amount = amount < in_balance ? amount : in_balance;
    return amount > 0 ? amount : 0;
}

/* The unused part of the line. */
static inline int64_t core_credit_left(const struct core_org *org)
{
    return org->credit_line > org->drawn ? core_credit_fitting(org, org->credit_line - org->drawn)
                                         : 0;
}

/* What new holds and overruns can take. */
static inline int64_t core_spendable(const struct core_org *org)
{
    return org->account[CORE_AVAILABLE] + org->account[CORE_PROMO] + core_credit_left(org);
}

#endif
