/* SPDX-License-Identifier: Apache-2.0
 * The edge edits a request body before it sends the body to a provider. To avoid copying a long
 * body, the edited body can be a list of pieces (iovecs). Each piece is either an unchanged part of
 * the client's body, or inserted text.
 */
#ifndef HOLDFAST_EDGE_DIALECT_PIECES_H
#define HOLDFAST_EDGE_DIALECT_PIECES_H

#include "edge/dialect/dialect.h"

#include <sys/uio.h>

struct edge_pieces {
    struct iovec *list; /* The list is NULL if the body is not in pieces. The caller frees it. */
    size_t n;
    size_t bytes; /* This is the total length of all pieces. */
};

/* Edits the request body for the provider, like edge_call_edit. *pieces must be zeroed. Normally
 * the whole edited body is written to `out`. For a long body, the function may fill *pieces
 * instead. Then `out` holds only the inserted bytes, and the pieces point into call->body and into
 * `out`. */
bool edge_call_edit_pieces(const struct edge_call *call, const struct edge_route *route,
                           int64_t max_output, struct base_buf *out, struct edge_pieces *pieces,
                           struct edge_error *error);

#endif
