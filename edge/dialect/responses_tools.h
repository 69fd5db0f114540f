/* SPDX-License-Identifier: Apache-2.0
 * The tools of a request to the Responses API. They stand in `tools`, and in items of the input:
 * `additional_tools`, `tool_search_output` and `configuration_update`. `tool_choice` refers to them.
 *
 * A hosted tool has the same checks, hold and limit in each place. But a tool in an item becomes
 * part of the conversation. If the provider stores or compacts that, a later call can run the tool
 * without naming it, and no hold would cover it. So such a request is unbounded.
 *
 * This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_RESPONSES_TOOLS_H
#define HOLDFAST_EDGE_DIALECT_RESPONSES_TOOLS_H

#include "edge/dialect/body.h"

/* What a call does with its tools. */
enum edge_tool_use {
    EDGE_TOOLS_RUN,
    EDGE_TOOLS_COUNT,   /* It only counts their tokens. */
    EDGE_TOOLS_COMPACT, /* It runs none, but its summary may keep those of the items. */
};

/* Checks the tools, and adds them to call->parts. The rest of the request must have been read.
 * Returns false and sets `error` if the request is refused. */
bool edge_responses_read_tools(struct edge_call *call, enum edge_tool_use use,
                               struct edge_error *error);

/* Returns whether the client runs this tool or item, of a type that the provider can also run. */
static inline bool edge_runs_in_client(yyjson_val *object)
{
    return yyjson_equals_str(yyjson_obj_get(object, "execution"), "client");
}

#endif
