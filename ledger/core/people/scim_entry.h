/* SPDX-License-Identifier: Apache-2.0
 * Looks up and updates the records of SCIM, the protocol by which an org's identity provider
 * creates (provisions) and deactivates users. The identity provider authenticates with a *SCIM
 * token*. The commands are in scim.c.
 *
 * An *entry* holds what the identity provider has sent about one person, and is stored under that
 * person's user number. A person who is deactivated, or who has not yet signed in, is stored as a
 * user without a role, just like a removed member. Such a person has no access, and may still join
 * another org with the same e-mail address.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_ENTRY_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_ENTRY_H

#include "ledger/core/state.h"

/* Returns the org's SCIM record, or NULL if the org has never had a SCIM token. */
struct core_scim *core_scim_get(struct core_machine *m, const struct proto_uuid *org);
/* Registers a new SCIM token. Returns false and changes nothing if the org already has
 * CORE_SCIM_TOKENS_MAX valid ones. */
bool core_scim_token_add(struct core_machine *m, const struct proto_uuid *org, uint32_t token,
                         int64_t expires_us);
/* Records that a token was revoked. Does nothing if it is not a SCIM token. */
void core_scim_token_end(struct core_machine *m, const struct proto_uuid *org, uint32_t token);

/* Returns the user's SCIM entry, or NULL if the user has none. */
struct core_scim_entry *core_scim_entry(struct core_machine *m, const struct proto_uuid *org,
                                        uint32_t user);
/* Looks up a user by `id`, the hash of a SCIM userName, externalId or e-mail address. The index
 * remembers only the last user to whom SCIM assigned that value. Returns that user's number if the
 * user still has the value, and 0 otherwise. */
uint32_t core_scim_find(struct core_machine *m, const struct proto_uuid *org,
                        const struct proto_hash *id);
void core_scim_set_ids(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                       struct core_scim_entry *e, const struct proto_hash id[CORE_SCIM_IDS]);
/* Records that the user was removed from the org in Holdfast itself, not through SCIM. The user's
 * entry then has no effect on whether the person may rejoin, until the identity provider
 * deactivates or reactivates the person. If `drop` is set, the entry is deleted. */
void core_scim_remove(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                      bool drop);

/* Returns the number of the user whose SCIM entry applies to an e-mail address, or 0 if there is
 * none. `person` is the hash of the address. The function first tries the user whom the org has
 * registered under that address, and then the user whose SCIM entry has it as the work address. */
uint32_t core_scim_user_of(struct core_machine *m, const struct proto_uuid *org,
                           const struct proto_hash *person);
/* Returns true if the person with entry e must not join the org, because SCIM has deactivated them.
 * Returns false if e is NULL. */
static inline bool core_scim_bars(const struct core_scim_entry *e)
{
    return e && !e->active && !e->removed;
}
bool core_scim_bars_address(struct core_machine *m, const struct proto_uuid *org,
                            const struct proto_hash *person);
/* Returns until when, on the ledger's clock, SCIM manages user u. A managed user's API keys keep
 * working without regular sign-ins (standing.h). The result is 0 if SCIM does not manage the user,
 * and INT64_MAX if no end is known. `people` holds the settings of the user's org.
 *
 * If the org has no SCIM token for PROTO_NOTICE_DAYS or longer, a new token is not enough to resume
 * the management. The user must also sign in, or SCIM must report the user as active again. This
 * keeps a new token from reviving API keys that have stopped working. */
static inline int64_t core_scim_manages_until(const struct core_people *people,
                                              const struct core_user *u)
{
    if (u->scim_us < people->scim_from_us && u->seen_us < people->scim_from_us)
        return 0;
    return u->scim_until_us < people->scim_until_us ? u->scim_until_us : people->scim_until_us;
}
/* Returns the user's enum proto_scim_state, or 0 if none of those states applies. */
unsigned core_scim_state(struct core_machine *m, const struct proto_uuid *org, uint32_t user);

#endif
