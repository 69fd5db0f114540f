/* SPDX-License-Identifier: Apache-2.0
 * Keeps the *site* record: the data about users that belongs to the whole cluster, not to one org.
 * The record says which vault key is in use, and how many orgs have signed up today. It also has
 * the versions of the shared providers (providers.c).
 *
 * The *vault key* is a secret that the gateways and the operator have, but the ledger does not. It
 * encrypts e-mail addresses, and derives an id from each address. If two different vault keys were
 * in use, one person would have two ids and could join two orgs. So each command with an address
 * carries a *proof*: a hash that identifies the vault key. The ledger registers the first proof,
 * and refuses any other. The first proof must come from the operator or from a service, such as a
 * gateway. Otherwise one org could register a wrong key and lock out all other orgs.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_SITE_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_SITE_H

#include "ledger/core/handler.h"

/* Returns the cluster-wide record, or NULL if no vault key is registered yet. In that case there
 * are no users. */
struct core_site *core_site_get(struct core_machine *m);
/* Returns the record even if no vault key is registered, or NULL if it does not exist. */
struct core_site *core_site_record(struct core_machine *m);
/* Returns the record for a change, and creates it if needed. */
struct core_site *core_site_change(struct core_machine *m);
/* Checks that the sender of command x has used the right vault key. `vault` is the proof that x
 * carries. Returns true if that proof is the registered one, or if none is registered yet and x
 * comes from the operator or a service. Otherwise answers x with an error, and returns false. No
 * record is changed. */
bool core_site_accepts(struct core_machine *m, struct core_command *x,
                       const struct proto_hash *vault);
/* Registers the proof `vault`, unless a proof is registered already. Call it after
 * core_site_accepts, when a command stores data that was encrypted with the vault key. */
void core_site_note(struct core_machine *m, const struct proto_hash *vault);

uint32_t core_site_sign_ups(struct core_machine *m);
void core_site_count_sign_up(struct core_machine *m);

/* Records that the cluster has just reached the feature level PROTO_LEVEL_LEAVERS. That level adds
 * rules that disable the credentials of inactive users, and their grace period starts now
 * (standing.h). */
void core_site_raise(struct core_machine *m);
/* Returns when the cluster reached PROTO_LEVEL_LEAVERS, on the ledger's clock. Returns 0 if no user
 * existed before that. */
int64_t core_site_raised_us(struct core_machine *m);

#endif
