/* SPDX-License-Identifier: Apache-2.0
 * Removes unsigned reasoning from requests. When the edge translates a chat response to another
 * API, the model's reasoning has no provider's signature. Clients send that reasoning back in later
 * turns, and a provider that checks signatures would refuse it. So it is removed from every request
 * that is not translated. Likewise, a chat model's message to another Codex agent is labelled as
 * encrypted although it is not encrypted, so it is relabelled as plain text. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_UNSIGNED_H
#define HOLDFAST_EDGE_DIALECT_UNSIGNED_H

#include "edge/dialect/json.h"

struct edge_call;
struct edge_edits;

/* The edge marks unsigned reasoning with this value in `signature` or `encrypted_content`. */
#define EDGE_UNSIGNED "holdfast-unsigned"

/* Returns whether a content block or an item of `input` is unsigned reasoning, or is an agent's
 * message that is wrongly labelled as encrypted. */
bool edge_is_unsigned(yyjson_val *value);
/* Returns whether the value of an `encrypted_content` field looks like a provider's ciphertext,
 * rather than plain text that a chat model has written. */
bool edge_is_ciphertext(struct proto_str text);
/* If call->has_unsigned is set, adds the edits that remove unsigned reasoning and relabel
 * unencrypted messages. `members` has the positions of the body's top-level fields. */
void edge_unsigned_remove(const struct edge_call *call, const struct edge_members *members,
                          struct edge_edits *edits);

#endif
