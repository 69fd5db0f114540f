/* SPDX-License-Identifier: Apache-2.0
 * People in requests and answers: their addresses, names and links. All of it needs the vault.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PERSON_H
#define HOLDFAST_PROTO_ADMIN_PERSON_H

#include "proto/admin/admin.h"

/* Each returns false if the request is refused. member: the one that a refusal names. */
bool admin_needs_vault(struct admin_reader *r, const char *member);
/* The id of a typed address in hex, as the queries `members` and `invites` take it. Without `find`
 * the address is only checked. */
bool admin_address_id(struct admin_reader *r, const char *member, struct proto_str typed,
                      struct proto_str *hex);
/* Seals a person's name, without the blanks at its ends. An empty one stays empty. */
bool admin_seal_name(struct admin_reader *r, const char *member, struct proto_str *name);
/* Sets r->link to the dashboard's page `page` with this secret. */
bool admin_show_link(struct admin_reader *r, const char *member, const char *page,
                     const char *secret);
/* Makes the random secret of a sign-in link or a session, and the hash that the ledger stores. */
void admin_make_web_secret(char secret[PROTO_OPERATOR_TEXT_LEN + 1], struct proto_hash *hash);

#endif
