/* SPDX-License-Identifier: Apache-2.0
 * What deferred tools add to the input of a Messages call. The provider puts a tool's whole definition
 * in the place of each reference to it, even if the model has seen that tool before. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_DEFERRED_H
#define HOLDFAST_EDGE_DIALECT_DEFERRED_H

#include "edge/dialect/dialect.h"

/* A tool search returns five tools by default, and the model seldom asks for more than this. */
enum { EDGE_DEFERRED_FOUND = 10 };

/* Returns the tokens of the EDGE_DEFERRED_FOUND largest deferred tools. The standard ceiling takes
 * one search to load at most these. No earlier bill need include them. */
int64_t edge_deferred_loadable(yyjson_val *tools);
/* The body's bytes cover each definition once. Adds the tokens of further references in the messages
 * to call->parts. False: there is no memory, and error is set. */
bool edge_deferred_read_repeats(struct edge_call *call, yyjson_val *tools,
                                struct edge_error *error);

#endif
