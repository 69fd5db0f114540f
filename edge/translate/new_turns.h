/* SPDX-License-Identifier: Apache-2.0
 * A later turn holds an earlier bill, and a token for each byte of its new messages
 * (edge/cost/billed.h). A translation can make those messages much longer: it writes JSON into
 * strings, and wraps each part. So they are translated once more by themselves, and measured like a
 * first call. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_NEW_TURNS_H
#define HOLDFAST_EDGE_TRANSLATE_NEW_TURNS_H

#include "edge/dialect/dialect.h"

/* Sets *tokens to the bound of the messages that follow the first `known` ones, without their
 * images and stand-ins (losses.h). The call must be open. False: these messages have no bound by
 * themselves, or memory ran out. */
bool edge_new_turns_bound(const struct edge_call *call, const struct edge_route *route,
                          size_t known, int64_t *tokens);

#endif
