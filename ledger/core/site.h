/* SPDX-License-Identifier: Apache-2.0
 * Keeps the cluster-wide record about users: which vault key is in use, and how many orgs have
 * signed up today.
 *
 * The vault key encrypts e-mail addresses and derives their ids. With two vault keys, one person
 * would have two ids and could join two orgs. So each command with an address carries a proof of
 * its vault key, and the ledger stores the first proof. The first proof must come from the operator
 * or a service, or else one tenant could lock out all others.
 */
#ifndef HOLDFAST_LEDGER_CORE_SITE_H
#define HOLDFAST_LEDGER_CORE_SITE_H

#include "ledger/core/handler.h"

/* Returns the cluster-wide record, or NULL if no vault key is registered yet. In that case there
 * are no users. */
struct core_site *core_site_get(struct core_machine *m);
/* Checks the proof of the vault key in command x, without changing any record. If the proof is not
 * acceptable, it answers x with an error and returns false. */
bool core_site_accepts(struct core_machine *m, struct core_command *x,
                       const struct proto_hash *vault);
/* Registers the vault key, unless one is registered already. Call it after core_site_accepts, when
 * a command stores data that this key has encrypted. */
void core_site_note(struct core_machine *m, const struct proto_hash *vault);

uint32_t core_site_sign_ups(struct core_machine *m);
void core_site_count_sign_up(struct core_machine *m);

/* Records the current time as the moment at which the cluster reached PROTO_LEVEL_LEAVERS. */
void core_site_raise(struct core_machine *m);
/* Returns when the cluster reached PROTO_LEVEL_LEAVERS, on the ledger's clock. Returns 0 if no user
 * existed before that. */
int64_t core_site_raised_us(struct core_machine *m);

#endif
