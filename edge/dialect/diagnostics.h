/* SPDX-License-Identifier: Apache-2.0
 * With diagnostics.previous_message_id, Anthropic tells where a prompt differs from that of an
 * earlier message of the account. All organisations share that account. So the answer to a call
 * with `diagnostics` gets a signed id (edge/exchange/stored.c), and any id but the caller's own
 * becomes null. The call is still served, because its answer does not depend on the id.
 *
 * These functions need an open call, and do no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_DIAGNOSTICS_H
#define HOLDFAST_EDGE_DIALECT_DIAGNOSTICS_H

#include "edge/dialect/body.h"

/* Sets call->diagnoses. Returns false if the request is refused. */
bool edge_diagnostics_read(struct edge_call *call, struct edge_error *error);
/* Returns the id that the call names, or an empty text if that cannot be a signed id. */
struct proto_str edge_diagnostics_id(const struct edge_call *call);
/* Gives the provider its own form of the id if call->owns_diagnosed is set, and otherwise null. */
void edge_diagnostics_edit(const struct edge_call *call, const struct edge_members *fields,
                           struct edge_edits *edits);

#endif
