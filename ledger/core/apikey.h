/* SPDX-License-Identifier: Apache-2.0
 * Revokes and moves API keys, for the commands that remove or move the keys' member, and
 * describes a key for queries.
 */
#ifndef HOLDFAST_LEDGER_CORE_APIKEY_H
#define HOLDFAST_LEDGER_CORE_APIKEY_H

#include "ledger/core/handler.h"

struct page;

/* Revokes the API key of x->org whose numeric id is `number`. The key must not be revoked
 * already. */
void core_apikey_revoke(struct core_machine *m, struct core_command *x, uint32_t number);
/* Moves such a key into a live team, or with 0 into none. A key of that team stays as it is. */
void core_apikey_move(struct core_machine *m, struct core_command *x, uint32_t number,
                      uint32_t team);
/* Returns the row of this key of the query's org. Its texts point into the state. */
struct proto_key_row core_apikey_row(struct page *p, uint32_t number,
                                     const struct core_apikey *key);

#endif
