/* SPDX-License-Identifier: Apache-2.0
 * GET /holdfast.sh serves the shell script that signs a developer in and starts agents. It needs no
 * key. The script gets the address in [web] api_url, and nothing of the request: a forged Host
 * header must not choose where keys go. On the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_SERVE_SCRIPT_H
#define HOLDFAST_EDGE_SERVE_SCRIPT_H

#include "edge/exchange/context.h"

struct http_request;

/* The text of holdfast.sh, which the build embeds. */
extern const char edge_script_text[];

void edge_script_serve(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
