/* SPDX-License-Identifier: Apache-2.0
 * Defines an org's monthly statement, which the query `month` returns (F70). The statement totals
 * the org's money transfers in one billing month. ledger/core/month.h says when a month begins, and
 * which transfers are added to which field.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_MONTH_H
#define HOLDFAST_PROTO_MESSAGE_MONTH_H

#include "proto/wire/fields.h"

/* A billing month is identified by the number YYYYMM of the calendar month in which it begins. For
 * example, 202603 begins in March 2026. */
enum { PROTO_MONTH_FIRST = 197001, PROTO_MONTH_LAST = 999912 };

/* This row describes the billing month that lasts from since_us to until_us.
 *   now_us   is the ledger's current time.
 *   booked   says whether the ledger has totals for the whole month. If not, all amounts are 0. The
 *            ledger keeps totals from the feature level (protocol version) PROTO_LEVEL_BILLING on.
 *   opening  is the org's balance (available money + promo + held - drawn) at the month's start.
 *   closing  is the balance at the month's end.
 *   promo    is the promotional credit at the month's end.
 *   held     is the money held for running calls at the month's end.
 *   drawn    is the used part of the credit line at the month's end.
 *   debt     is the money that was taken back, but that calls still hold at the month's end. It
 *            counts under `chargebacks` when their holds end.
 * For the current month, "at the month's end" means now. The other amounts are the month's totals:
 *
 *   closing = opening + payments + grants - refunds - chargebacks + reversed + written_off
 *             - spend - fee + given_back
 *
 *   grants       is the promotional credit that the org has received.
 *   refunds      is the money that was paid back out of the org's balance.
 *   reversed     is the sum of the chargebacks that were undone.
 *   written_off  is the part of the chargebacks that the gateway's operator bears.
 *   given_back   is the spending and the fees that were credited back to the org's balance. */
#define PROTO_FIELDS_month_row(F)                                                                  \
    F(U32, month, 0)                                                                               \
    F(I64, since_us, 0)                                                                            \
    F(I64, until_us, 0)                                                                            \
    F(I64, now_us, 0)                                                                              \
    F(BOOL, booked, 0)                                                                             \
    F(I64, opening, 0)                                                                             \
    F(I64, payments, 0)                                                                            \
    F(I64, grants, 0)                                                                              \
    F(I64, refunds, 0)                                                                             \
    F(I64, chargebacks, 0)                                                                         \
    F(I64, reversed, 0)                                                                            \
    F(I64, written_off, 0)                                                                         \
    F(I64, spend, 0)                                                                               \
    F(I64, fee, 0)                                                                                 \
    F(I64, given_back, 0)                                                                          \
    F(I64, closing, 0)                                                                             \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, drawn, 0)                                                                               \
    F(LEVEL, owed, PROTO_LEVEL_DEBT)                                                               \
    F(I64, debt, 0)
PROTO_DECLARE(month_row)

#endif
