/* SPDX-License-Identifier: Apache-2.0
 * A *bill* says how the ledger arrived at the cost of one call. The usage store keeps it with the
 * call, because the catalogue forgets its old versions. Only reports read it.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BILL_H
#define HOLDFAST_PROTO_MESSAGE_BILL_H

#include "proto/wire/fields.h"

/* What has decided the cost. The usage store holds the numbers. */
enum proto_basis {
    PROTO_BASIS_HOLD,     /* The whole hold was charged. */
    PROTO_BASIS_UNITS,    /* The units were multiplied by their prices. */
    PROTO_BASIS_REPORTED, /* The provider, or the client of a paid tool, has named the cost. */
    PROTO_BASIS_BATCH,    /* As units, plus a share of the hold for each line without a report. */
    PROTO_BASIS_BY_HAND,  /* An administrator has ended the hold. */
    PROTO_BASIS_COUNT,
};

/* So many units at one price, which includes the factor. unit, above, price: as in price.h. */
enum { PROTO_MAX_bill_line = 16 };
#define PROTO_FIELDS_bill_line(F)                                                                  \
    F(U8, unit, 0)                                                                                 \
    F(U32, above, 0)                                                                               \
    F(I64, price, 0)                                                                               \
    F(I64, n, 0)
PROTO_DECLARE(bill_line)

/* row, version: the catalogue's row that has priced the lines. class, factor_ppm: as in the settle.
 * has_others: the edge may have added tokens for what other models have cost in the call.
 * earlier: the cost that was charged when the hold expired, and that this bill replaces. */
#define PROTO_FIELDS_bill(F)                                                                       \
    F(U8, basis, 0)                                                                                \
    F(STR, row, PROTO_NAME_MAX)                                                                    \
    F(U64, version, 0)                                                                             \
    F(U8, class, 0)                                                                                \
    F(U32, factor_ppm, 0)                                                                          \
    F(U32, fee_ppm, 0)                                                                             \
    F(BOOL, has_others, 0)                                                                         \
    F(I64, earlier, 0)                                                                             \
    F(LIST, lines, bill_line)
PROTO_DECLARE(bill)

#endif
