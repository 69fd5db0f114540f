/* SPDX-License-Identifier: Apache-2.0
 * What deferred tools add to the input of a Messages call. The provider puts a tool's whole definition
 * in the place of each reference to it, even if the model has seen that tool before. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_DEFERRED_H
#define HOLDFAST_EDGE_DIALECT_DEFERRED_H

#include "edge/dialect/dialect.h"

/* Returns the most tokens that one tool search loads. It returns five tools by default, but the model
 * can ask for 10,000, which is as many as a request may defer. No earlier bill need include them. */
int64_t edge_deferred_loadable(yyjson_val *tools);
/* The body's bytes cover each definition once. Adds the tokens of further references in the messages
 * to call->parts. False: there is no memory, and error is set. */
bool edge_deferred_read_repeats(struct edge_call *call, yyjson_val *tools,
                                struct edge_error *error);

#endif
