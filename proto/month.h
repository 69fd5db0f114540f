/* SPDX-License-Identifier: Apache-2.0
 * The row of the query `month`: what has moved an org's money in one billing month (F70).
 * ledger/core/month.h says where a month begins, and which transfer counts for which figure.
 */
#ifndef HOLDFAST_PROTO_MONTH_H
#define HOLDFAST_PROTO_MONTH_H

#include "proto/fields.h"

/* A month is named after the calendar month in which it begins: 202701. */
enum { PROTO_MONTH_FIRST = 197001, PROTO_MONTH_LAST = 999912 };

/* since_us, until_us: its bounds. now_us: the ledger's time.
 * booked: the ledger has its figures. Else it began before PROTO_LEVEL_BILLING, and all amounts are 0.
 * opening, closing: available + promo + held - drawn. A running month closes now.
 * promo, held, drawn: at the close.
 *
 *   closing = opening + payments + grants - refunds - chargebacks + reversed + written_off
 *             - spend - fee + given_back */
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
    F(I64, drawn, 0)
PROTO_DECLARE(month_row)

#endif
