/* SPDX-License-Identifier: Apache-2.0
 * Looks up and updates the records of an org's users (F33, F35). The callers decide whether a
 * change is allowed. A user's *number* is the user's id within the org. A *member* is a user who
 * has a role; a removed user has none. An *address id* is a keyed hash of an e-mail address, and is
 * called `person` in the code. Three tables help to find users:
 *
 *   person     maps an address id to an org and a user number
 *   identity   maps an SSO identity to an org and a user number
 *   address    maps an org and an address id to the user who has that address, and to the latest
 *              invitation that was sent to it
 *
 * A user's record also stores the address id, which leads to the record in `address`.
 *
 * An index record in the table `person` or `identity` is valid only while its user is a member of
 * an org that is not deleted. So a person belongs to one org at a time. A removed user who rejoins
 * the same org gets the old user number again.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_USER_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_USER_H

#include "ledger/core/state.h"

/* Returns the org's core_people record, which holds its user-related settings and counters. Returns
 * an all-zero record if the org has none. */
const struct core_people *core_people_get(struct core_machine *m, const struct proto_uuid *org);
/* Returns the org's core_people record for writing, and creates it if necessary. */
struct core_people *core_people_change(struct core_machine *m, const struct proto_uuid *org);
/* Returns the org's display title, or its name if it has no title. */
struct proto_str core_people_title(struct core_machine *m, const struct proto_uuid *org);
bool core_org_is_deleted(struct core_machine *m, const struct proto_uuid *org);
/* Returns `team` if that team exists and is not deleted, and 0 otherwise. */
uint32_t core_team_if_live(struct core_machine *m, const struct proto_uuid *org, uint32_t team);

/* Returns the user with this number, even if the user was removed. Returns NULL if there never was
 * such a user. */
static inline struct core_user *core_user_get(struct core_machine *m, const struct proto_uuid *org,
                                              uint32_t number)
{
    return number != 0 ? core_get_numbered(m, CORE_TABLE_user, org, number) : NULL;
}
static inline struct core_user *core_user_live(struct core_machine *m, const struct proto_uuid *org,
                                               uint32_t number)
{
    struct core_user *u = core_user_get(m, org, number);
    return u && u->role != 0 ? u : NULL;
}
/* Returns the index record for `id`, even if the record is no longer valid. `table` is
 * CORE_TABLE_person if `id` is an address id, or CORE_TABLE_identity if `id` is an SSO identity. */
const struct core_user_ref *core_user_ref_get(struct core_machine *m, enum core_table table,
                                              const struct proto_hash *id);
/* Finds a current member by address id or SSO identity, and sets *ref to the org and the user
 * number. Returns NULL if `table` has no valid record for `id`. */
struct core_user *core_user_find(struct core_machine *m, enum core_table table,
                                 const struct proto_hash *id, struct core_user_ref *ref);

struct core_address *core_address_get(struct core_machine *m, const struct proto_uuid *org,
                                      const struct proto_hash *person);
/* Returns the org's record of an e-mail address for writing, and creates it if necessary. */
struct core_address *core_address_put(struct core_machine *m, const struct proto_uuid *org,
                                      const struct proto_hash *person, struct proto_str sealed);
/* Returns the encrypted e-mail address with the address id `person`, or an empty string if none is
 * stored. */
struct proto_str core_address_of(struct core_machine *m, const struct proto_uuid *org,
                                 const struct proto_hash *person);
/* Returns the user's encrypted e-mail address, or an empty string if none is stored. */
struct proto_str core_user_address(struct core_machine *m, const struct proto_uuid *org,
                                   uint32_t number);

/* Returns whether the user must sign in by SSO, and cannot use a password or a mailed link. */
bool core_user_needs_sso(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_user *u);

/* Returns the team that the user leads now, or 0. The flag `lead` does not count while the user is
 * blocked or a viewer, or after the team was deleted. */
uint32_t core_user_leads(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_user *u);

/* ---- changes ---- */
bool core_user_has_room(struct core_machine *m, const struct proto_uuid *org);
/* Adds the person to the org, and returns the user's number. The record of the person's e-mail
 * address must already exist (core_address_put). The caller must have checked core_user_has_room,
 * and that the person is in no org. */
uint32_t core_user_join(struct core_machine *m, const struct proto_uuid *org,
                        const struct proto_hash *person, unsigned role, uint32_t team);
/* Records that the e-mail address with the id `person` gets the free credit for signing up. Returns
 * false if the address has received that credit before. */
bool core_person_credit(struct core_machine *m, const struct proto_hash *person);
/* Sets the user's role. The role 0 removes the user from the org. */
void core_user_set_role(struct core_machine *m, const struct proto_uuid *org, struct core_user *u,
                        unsigned role);
/* Sets the flag `lead` for the user's present team, and updates that team's has_lead. */
void core_user_set_lead(struct core_machine *m, const struct proto_uuid *org, struct core_user *u,
                        bool lead);
/* Sets the user's SSO identity, or clears it if `identity` is NULL. */
void core_user_set_identity(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                            struct core_user *u, const struct proto_hash *identity);
/* Removes the user's SSO identity. The user's API keys may have stopped working for lack of a
 * recent SSO sign-in (standing.h). From the feature level PROTO_LEVEL_LEAVERS on, removing the
 * identity does not make them work again. */
void core_user_detach(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                      struct core_user *u);
/* Records that the user has just joined or signed in. */
void core_user_seen(struct core_machine *m, struct core_user *u);
void core_user_set_name(struct core_machine *m, struct core_user *u, struct proto_str sealed);
/* Ends all sign-in links of the user, and all sessions except the one whose serial number is
 * `kept`. */
void core_user_sign_out(struct core_machine *m, struct core_user *u, uint32_t kept);

/* Prints the user for the audit trail. The text begins with "member=NUMBER", which audit.c uses to
 * look up the e-mail address. */
void core_user_print(struct proto_text *t, uint32_t number, const struct core_user *u);

#endif
