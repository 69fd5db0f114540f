/* SPDX-License-Identifier: Apache-2.0
 * Decides whose an e-mail address is for the SCIM commands (scim.c). `x` is the command that is
 * being applied, and `person` is an address id. Both rules begin with PROTO_LEVEL_USER_NAMES.
 *
 * A person who is invited under the userName, and not under the work email, joins as a second user,
 * who has no SCIM entry. This *duplicate* loses access together with the entry.
 *
 * An identity provider can give a leaver's address to another person. The address is then *freed*:
 * its old user keeps it only for display, and the new person gets a new user, who inherits nothing.
 * The address of a current member is never freed.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_ADDRESS_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_ADDRESS_H

#include "ledger/core/handler.h"

/* Returns the number of the member who has this address and no entry, or 0 if there is none. */
uint32_t core_scim_unmanaged(struct core_machine *m, const struct core_command *x,
                             const struct proto_hash *person);
/* Revokes the invitations to all addresses of the user, except those that another entry has taken.
 * `e` is the user's entry, or NULL. */
void core_scim_revoke_invitations(struct core_machine *m, struct core_command *x, uint32_t number,
                                  const struct core_user *u, const struct core_scim_entry *e);

/* ---- duplicates ---- */
/* Records the address id of the entry's userName. */
void core_scim_set_alias(struct core_machine *m, const struct core_command *x,
                         struct core_scim_entry *e, const struct proto_hash *alias);
bool core_scim_has_duplicate(struct core_machine *m, const struct core_command *x,
                             const struct core_scim_entry *e);
/* Returns whether core_scim_remove_duplicates would remove a member. */
bool core_scim_can_remove_duplicate(struct core_machine *m, const struct core_command *x,
                                    const struct core_scim_entry *e);
/* Removes the entry's duplicates from the org, except for the last owner. */
void core_scim_remove_duplicates(struct core_machine *m, struct core_command *x,
                                 const struct core_scim_entry *e);

/* ---- freed addresses: x is scim_put ---- */
/* Returns the user who has the address. Returns 0 if there is none, or if x would free it. */
uint32_t core_scim_holder(struct core_machine *m, const struct core_command *x,
                          const struct proto_hash *person);
/* Frees the addresses that x takes over from other users. */
void core_scim_free_addresses(struct core_machine *m, struct core_command *x);
/* Returns whether the user's address was freed. */
bool core_scim_is_freed(uint32_t number, const struct core_user *u);

#endif
