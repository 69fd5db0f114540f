/* SPDX-License-Identifier: Apache-2.0
 * Results and answers for a client that reads only the fields up to some feature level. A node makes
 * them with all that it knows, and passes them through here. So no rule asks who its client is.
 *
 * Both write the same message to w, without the fields above w->level. false: the bytes cannot be
 * decoded, or do not fit. Pure.
 */
#ifndef HOLDFAST_PROTO_RESHAPE_H
#define HOLDFAST_PROTO_RESHAPE_H

#include "proto/wire.h"

bool proto_reshape_result(struct proto_writer *w, struct proto_str result);
/* query: the kind of the query that it answers. */
bool proto_reshape_answer(struct proto_writer *w, unsigned query, struct proto_str answer);

#endif
