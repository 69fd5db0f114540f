/* SPDX-License-Identifier: Apache-2.0
 * What becomes of holds as replicated time passes (hold.h): an open one whose deadline has come is
 * unconfirmed from then on, and an unconfirmed one ends when its org's time for it is over.
 */
#ifndef HOLDFAST_LEDGER_CORE_EXPIRE_H
#define HOLDFAST_LEDGER_CORE_EXPIRE_H

#include "ledger/core/state.h"
#include "proto/wire/hash.h"

/* Takes the next step with the holds that are due, at most CORE_EXPIRE_PER_ENTRY, and returns how
 * many. Begins the hash `tail` of the entry with them. */
uint32_t core_expire(struct core_machine *m, struct proto_sha256 *tail);

#endif
