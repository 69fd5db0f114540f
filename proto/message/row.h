/* SPDX-License-Identifier: Apache-2.0
 * This header helps to decode the rows that the ledger returns for a query.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ROW_H
#define HOLDFAST_PROTO_MESSAGE_ROW_H

#include "proto/message/query.h"

/* Takes the answer's next row and returns a reader over it. If no row is left, the reader is empty,
 * so decoding from it fails. */
static inline struct proto_reader proto_next_row(struct proto_answer *answer)
{
    struct proto_str row;
    if (!proto_answer_row(answer, &row))
        row = proto_str_of("");
    return proto_reader_over(row.p, row.n);
}

#endif
