/* SPDX-License-Identifier: Apache-2.0
 * Handles people's e-mail addresses, names and sign-in links in requests. Addresses and names need
 * the vault, the key that encrypts them.
 *
 * A function that returns bool returns false if it refuses the request. The parameter `member` is
 * the name of the request's JSON field, for the error message.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PERSON_H
#define HOLDFAST_PROTO_ADMIN_PERSON_H

#include "proto/admin/admin.h"

/* Refuses the request if `r` has no vault key. */
bool admin_needs_vault(struct admin_reader *r, const char *member);
/* Computes the id of an e-mail address in hex, as the queries `members` and `invites` take it. If
 * r->find is NULL, the address is only validated. */
bool admin_address_id(struct admin_reader *r, const char *member, struct proto_str typed,
                      struct proto_str *hex);
/* Replaces *name by its encrypted form, after trimming spaces. An empty name stays empty. */
bool admin_seal_name(struct admin_reader *r, const char *member, struct proto_str *name);
/* Sets r->link to the URL of the dashboard's page `page`, followed by the secret. */
bool admin_show_link(struct admin_reader *r, const char *member, const char *page,
                     const char *secret);
/* Makes the random secret of a sign-in link or a session, and the hash that the ledger stores. */
void admin_make_web_secret(char secret[PROTO_OPERATOR_TEXT_LEN + 1], struct proto_hash *hash);

#endif
