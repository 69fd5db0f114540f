/* SPDX-License-Identifier: Apache-2.0
 * Reads the JSON bodies of /v1/keys and /v1/holds into commands for the ledger. Values are written
 * as in the admin API, and unknown fields are refused. It does no I/O.
 */
#ifndef HOLDFAST_EDGE_SERVE_ORDER_BODY_H
#define HOLDFAST_EDGE_SERVE_ORDER_BODY_H

#include "edge/dialect/error.h"

#include <yyjson.h>

enum { EDGE_ORDER_BODY_MAX = 16384, EDGE_HOLD_TOKEN_TEXT = 6 + 2 * (16 + 32) + 1 };

/* Fills the command whose head.kind is child_create, reserve, settle or release. The last two get
 * their org and secret from the token. The command's texts belong to `doc`. Returns false and sets
 * `error` if the body is refused. */
bool edge_order_body_read(yyjson_mut_doc *doc, struct proto_str body, struct proto_command *command,
                          struct edge_error *error);

/* Writes the token of a tool's hold: "ho-hf-", and then the org and the secret in hex. */
void edge_hold_token_print(const struct proto_uuid *org, const struct proto_hash *secret,
                           char out[EDGE_HOLD_TOKEN_TEXT]);

#endif
