/* SPDX-License-Identifier: Apache-2.0
 * Writes a budget as Claude Code reads it from a gateway, for /usage and its status line. The program
 * `claude gateway` describes that shape at /protocol.
 */
#ifndef HOLDFAST_EDGE_SERVE_CLAUDE_USAGE_H
#define HOLDFAST_EDGE_SERVE_CLAUDE_USAGE_H

#include "proto/message/query.h"

#include <yyjson.h>

/* Returns the body of GET /api/oauth/usage. `binding` is NULL if no budget limits the key. */
yyjson_mut_val *edge_claude_usage(yyjson_mut_doc *doc, const struct proto_budget_row *binding);

#endif
