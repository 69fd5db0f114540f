/* SPDX-License-Identifier: Apache-2.0
 * Re-encodes the results of commands and queries for an older client, which knows only the fields
 * up to some feature level. A node always builds the full message and then passes it through here,
 * so the ledger's rules need not know the client's version.
 *
 * Both functions are pure. They write the message to w without the fields above w->level, and
 * return false if it cannot be decoded or does not fit.
 */
#ifndef HOLDFAST_PROTO_RESHAPE_H
#define HOLDFAST_PROTO_RESHAPE_H

#include "proto/wire.h"

bool proto_reshape_result(struct proto_writer *w, struct proto_str result);
/* Re-encodes the answer to a query. `query` is the kind of that query. */
bool proto_reshape_answer(struct proto_writer *w, unsigned query, struct proto_str answer);

#endif
