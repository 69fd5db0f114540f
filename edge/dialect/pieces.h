/* SPDX-License-Identifier: Apache-2.0
 * A body with its edits as a list of pieces, so that a long one is not copied. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_PIECES_H
#define HOLDFAST_EDGE_DIALECT_PIECES_H

#include "edge/dialect/dialect.h"

#include <sys/uio.h>

struct edge_pieces {
    struct iovec *list; /* NULL: there are none. The owner frees it */
    size_t n;
    size_t bytes; /* of all pieces */
};

/* As edge_call_edit. But if that is cheaper, it fills *pieces, which is zero before. They point into
 * the call's body and into `out`, which then has only the new bytes. */
bool edge_call_edit_pieces(const struct edge_call *call, const struct edge_route *route,
                           int64_t max_output, struct base_buf *out, struct edge_pieces *pieces,
                           struct edge_error *error);

#endif
