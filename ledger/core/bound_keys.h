/* SPDX-License-Identifier: Apache-2.0
 * Finds the keys that are bound to a customer, in constant time (label_index.h). Only shared keys
 * that are not revoked count, because a member can bind a personal key to any name.
 */
#ifndef HOLDFAST_LEDGER_CORE_BOUND_KEYS_H
#define HOLDFAST_LEDGER_CORE_BOUND_KEYS_H

#include "ledger/core/state.h"

/* Remove a key before it is revoked or its record is replaced, and add the new record. */
void core_bound_keys_add(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                         const struct core_apikey *key);
void core_bound_keys_remove(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                            const struct core_apikey *key);
/* Returns the customer's newest key that works. If none works, it returns the newest, or 0. */
uint32_t core_bound_key_of(struct core_machine *m, const struct proto_uuid *org,
                           struct proto_str customer);

#endif
