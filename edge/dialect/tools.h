/* SPDX-License-Identifier: Apache-2.0
 * Checks that apply to a request's tools in every API, wherever the request lists them. They also
 * apply in an organisation that allows unbounded requests. This code does no I/O.
 *
 * These functions return false when they refuse the request, and then set `error`. Each `field` is
 * static text.
 */
#ifndef HOLDFAST_EDGE_DIALECT_TOOLS_H
#define HOLDFAST_EDGE_DIALECT_TOOLS_H

#include "edge/dialect/body.h"

/* Refuses `field`, which carries tools in an unknown shape. `shape` describes the known one. */
bool edge_tools_refuse_shape(const char *field, const char *shape, struct edge_error *error);
/* Accepts a list of objects, or nothing. A string in the list may name a hosted tool, so it makes the
 * request unbounded. `list` is the value of `field`. */
bool edge_tools_check_list(struct edge_call *call, yyjson_val *list, const char *field,
                           struct edge_error *error);
/* Refuses a tool of OpenAI's APIs that names something in the provider's account. */
bool edge_tool_check_own(struct edge_call *call, yyjson_val *tool, struct edge_error *error);

#endif
