/* SPDX-License-Identifier: Apache-2.0
 * Remembers the *maker* of a shared API key: the user who created or last rotated it, and so has
 * seen its secret. A shared key goes on working when its maker leaves, so the admins are told.
 * Below PROTO_LEVEL_MAKERS no key has a maker.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_KEY_MAKER_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_KEY_MAKER_H

#include "ledger/core/handler.h"

/* Records that `user` has made the secret with this public part. `user` may be 0. */
void core_key_maker_note(struct core_machine *m, const struct proto_uuid *org,
                         struct proto_str public, uint32_t user);
/* Returns the key's maker, or 0 if the key is personal or no user has made it. */
uint32_t core_key_maker(struct core_machine *m, const struct core_apikey *key);
/* Finds the makers of the keys from below PROTO_LEVEL_MAKERS in the audit trail of x->org. */
void core_key_makers_recover(struct core_machine *m, const struct core_command *x);
/* Notes the makers of the keys after this number that the index of labels has come to cover. */
void core_key_makers_index(struct core_machine *m, const struct proto_uuid *org, uint32_t after);
/* Writes the alert maker_left if the user has made keys that are neither revoked nor expired. It
 * may read many keys, so call it only for a user whose made_keys is set. */
void core_key_maker_leaves(struct core_machine *m, const struct core_command *x, uint32_t user);

#endif
