/* SPDX-License-Identifier: Apache-2.0
 * Looks up and updates the records of SCIM provisioning. The commands are in scim.c.
 *
 * An *entry* holds what the identity provider has sent about one person, and is stored under that
 * user's number. A person who is deactivated, or provisioned but not yet signed in, is a user
 * without a role, like a removed member. Such a person has no access, and the e-mail address may
 * still join another org.
 */
#ifndef HOLDFAST_LEDGER_CORE_SCIM_ENTRY_H
#define HOLDFAST_LEDGER_CORE_SCIM_ENTRY_H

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
/* Looks up a user by the hash of a userName, externalId or email, and returns the user's number. If
 * several users were given that value, only the latest one counts. Returns 0 if no user was given
 * the value, or if the latest one no longer has it. */
uint32_t core_scim_find(struct core_machine *m, const struct proto_uuid *org,
                        const struct proto_hash *id);
void core_scim_set_ids(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                       struct core_scim_entry *e, const struct proto_hash id[CORE_SCIM_IDS]);
/* Records that the user was removed in Holdfast. The entry then neither allows nor prevents
 * joining, until the identity provider deactivates or reactivates the person. If `drop` is set, the
 * entry is deleted. */
void core_scim_remove(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                      bool drop);

/* Returns the number of the user whose SCIM entry applies to the e-mail address `person`, or 0 if
 * there is none. It first tries the user whom the org has registered under that address, and then
 * the user whose SCIM entry has the address as its work email. */
uint32_t core_scim_user_of(struct core_machine *m, const struct proto_uuid *org,
                           const struct proto_hash *person);
/* Returns whether the entry keeps its person from joining, because SCIM has deactivated them. e may
 * be NULL. */
static inline bool core_scim_bars(const struct core_scim_entry *e)
{
    return e && !e->active && !e->removed;
}
bool core_scim_bars_address(struct core_machine *m, const struct proto_uuid *org,
                            const struct proto_hash *person);
/* Returns until when, on the ledger's clock, SCIM manages user u. The result is 0 if SCIM does not
 * manage the user, and INT64_MAX if no end is known. If the org was without a SCIM token for
 * PROTO_NOTICE_DAYS or longer, a new token alone does not re-enable the user's stopped API keys.
 * The user must first sign in, or SCIM must report the user as active again. */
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
