/* SPDX-License-Identifier: Apache-2.0
 * The routes of child keys (proto/message/child.h). The ledger decides what a key may cut, read and
 * revoke. They run on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_SERVE_CHILD_KEYS_H
#define HOLDFAST_EDGE_SERVE_CHILD_KEYS_H

#include "edge/exchange/context.h"

/* POST /v1/keys */
void edge_child_keys_cut(struct edge_context *ctx, struct http_request *req, const char *rest);
/* GET and DELETE /v1/keys/ID */
void edge_child_keys_one(struct edge_context *ctx, struct http_request *req, const char *id);

#endif
