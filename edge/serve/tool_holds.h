/* SPDX-License-Identifier: Apache-2.0
 * The routes by which a paid tool's server holds money under a key's ceilings, and then settles or
 * releases it. They run on the worker's loop thread.
 *
 * The hold belongs to that server and outlives the edge, so it is not in the edge's journal. Its
 * token alone ends it, even after the key has been revoked.
 */
#ifndef HOLDFAST_EDGE_SERVE_TOOL_HOLDS_H
#define HOLDFAST_EDGE_SERVE_TOOL_HOLDS_H

#include "edge/exchange/context.h"

/* POST /v1/holds */
void edge_tool_holds_open(struct edge_context *ctx, struct http_request *req, const char *rest);
/* POST /v1/holds/ID/settle and /v1/holds/ID/release. `rest` begins with the ID. */
void edge_tool_holds_end(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
