/* SPDX-License-Identifier: Apache-2.0
 * Re-encodes the results of commands and queries for an older client. Messages gain fields with new
 * *feature levels* (protocol versions), and an older client does not know the newer fields. A
 * ledger node always builds the full message, and these functions then drop the newer fields. So
 * the ledger's rules need not know the client's version.
 *
 * Both functions are pure. They write the message to w, without the fields that were added after
 * the feature level w->level. They return false if the message cannot be decoded or does not fit
 * into w.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RESHAPE_H
#define HOLDFAST_PROTO_MESSAGE_RESHAPE_H

#include "proto/wire/wire.h"

bool proto_reshape_result(struct proto_writer *w, struct proto_str result);
/* Re-encodes the answer to a query. `query` is the kind of that query. */
bool proto_reshape_answer(struct proto_writer *w, unsigned query, struct proto_str answer);

#endif
