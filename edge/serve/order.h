/* SPDX-License-Identifier: Apache-2.0
 * An *order* is a request under /v1/keys or /v1/holds, which only the ledger serves. These are the
 * steps that all of them share. They run on the worker's loop thread.
 *
 * Exactly one call of edge_order_refuse or edge_order_reply answers the request and frees the order.
 * A step that returns false has set `error`, and leaves that call to its caller.
 */
#ifndef HOLDFAST_EDGE_SERVE_ORDER_H
#define HOLDFAST_EDGE_SERVE_ORDER_H

#include "edge/exchange/context.h"
#include "edge/serve/order_body.h"

struct edge_order {
    struct edge_context *ctx;
    struct edge_request request;
    struct proto_command command;
    bool repeatable;         /* The client has sent an Idempotency-Key. */
    struct proto_hash terms; /* This is the hash of the terms so far. */
    struct edge_error error;
    yyjson_mut_doc *doc;
    yyjson_mut_val *answer;
};

/* `kind` is that of its command, or 0 if it only reads. NULL: no memory; the request is aborted. */
struct edge_order *edge_order_new(struct edge_context *ctx, struct http_request *req, uint8_t kind);
/* Reads the key and the other headers. */
bool edge_order_read_head(struct edge_order *o);
bool edge_order_read_body(struct edge_order *o);
/* Answers a request whose body is above EDGE_ORDER_BODY_MAX. */
void edge_order_refuse_long(struct edge_context *ctx, struct http_request *req);

/* Mixes the next term of a repeatable order, such as its amount, into the end of its command's id.
 * The ledger answers a repeat with the first id, which then shows whether the terms were the same.
 * All terms are added before the id is used. */
void edge_order_add_term(struct edge_order *o, const void *term, size_t size);
/* Returns whether the command `first` had the terms of this order. */
bool edge_order_check_terms(struct edge_order *o, const struct proto_uuid *first);
/* Returns the value by which the ledger detects a repeat. All zero: the order is not repeatable. */
struct proto_hash edge_order_idempotency(const struct edge_order *o);
/* Returns the secret of the child key or hold that the command `id` makes. For a repeat, every edge
 * derives the same one. Nobody can do that without both the key and the Idempotency-Key. */
struct proto_hash edge_order_secret(const struct edge_order *o, const struct proto_uuid *id);

/* Sends the command. `done` gets the order, unless that is refused at once. */
void edge_order_submit(struct edge_order *o, ledger_done *done);
/* Returns whether the ledger has accepted the command. */
bool edge_order_is_accepted(struct edge_order *o, const struct ledger_answer *a);
/* Sets `error` because the ledger has not answered. */
void edge_order_miss_ledger(struct edge_order *o);

void edge_order_refuse(struct edge_order *o);
void edge_order_reply(struct edge_order *o);

#endif
