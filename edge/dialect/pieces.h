/* SPDX-License-Identifier: Apache-2.0
 * Represents an edited request body as a list of iovecs, so that a long body need not be copied.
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

/* Edits the body for the provider, like edge_call_edit. For a long body it may fill *pieces, which
 * must be zeroed, instead of writing a copy to `out`. The pieces point into the call's body and
 * into `out`, which then holds only the inserted bytes. */
bool edge_call_edit_pieces(const struct edge_call *call, const struct edge_route *route,
                           int64_t max_output, struct base_buf *out, struct edge_pieces *pieces,
                           struct edge_error *error);

#endif
