/* SPDX-License-Identifier: Apache-2.0
 * What is read of a call before its key is known: EDGE_DOOR_BYTES of its body. For a longer one the
 * ledger is asked first whose key it is, unless it has accepted the key lately. So a stranger can
 * neither fill the memory for bodies nor keep the worker busy with one. On the worker's loop thread.
 * A compressed body counts as a long one, so nothing is decoded for a stranger.
 */
#ifndef HOLDFAST_EDGE_SERVE_DOOR_H
#define HOLDFAST_EDGE_SERVE_DOOR_H

#include "edge/exchange/context.h"

struct http_request;

enum { EDGE_DOOR_BYTES = 16384 };

/* For on_head, if the body may be longer. Answers a bad key; a good one gets its body read. */
void edge_door_ask(struct edge_context *ctx, struct http_request *req);

#endif
