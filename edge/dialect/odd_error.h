/* SPDX-License-Identifier: Apache-2.0
 * The APIs put an error into the field `error`. Some providers send it in a shape of their own, also
 * with status 200 or as an event of a stream. Such an "odd" error is treated like a usual one: it
 * costs nothing, another target may get the call, and the client reads its words.
 *
 * This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ODD_ERROR_H
#define HOLDFAST_EDGE_DIALECT_ODD_ERROR_H

#include "edge/dialect/dialect.h"

/* The texts point into the parsed document. */
struct edge_odd_error {
    struct proto_str message, code; /* `code` may be empty. */
    int status;                     /* The status that it stands for; 502 if it does not tell. */
    const char *type;               /* The usual type of an error with that status; static. */
};

/* Returns whether a response or an event is an odd error. `out` may be NULL. */
bool edge_odd_error_read(yyjson_val *root, struct edge_odd_error *out);
/* If the data of an event is an odd error, adds the error events of the call's API to `out`, and
 * returns true. `id` identifies the call in them. */
bool edge_odd_error_restate(const struct edge_call *call, struct proto_str data, const char *id,
                            struct base_buf *out);

#endif
