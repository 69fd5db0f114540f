/* SPDX-License-Identifier: Apache-2.0
 * Handles people's e-mail addresses, names and sign-in links in admin requests. The ledger stores
 * addresses and names encrypted. The *vault key* is their encryption key. The parameter `r` is the
 * request's parser, and has the vault key in r->vault.
 *
 * The functions that return bool return false if they refuse the request. Their parameter `member`
 * names the request's JSON field that the error message should mention.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PERSON_H
#define HOLDFAST_PROTO_ADMIN_PERSON_H

#include "proto/admin/admin.h"

/* Refuses the request if `r` has no vault key. */
bool admin_needs_vault(struct admin_reader *r, const char *member);
/* Derives an id from the e-mail address `typed` and the vault key, and sets *hex to that id in
 * hexadecimal. The queries `members` and `invites` search by this id instead of the address. If
 * r->find is NULL (the request is only being checked), the address is validated, and no id is
 * computed. */
bool admin_address_id(struct admin_reader *r, const char *member, struct proto_str typed,
                      struct proto_str *hex);
/* Replaces *name by its encrypted form, after trimming spaces. An empty name stays empty. */
bool admin_seal_name(struct admin_reader *r, const char *member, struct proto_str *name);
/* Builds a link to the dashboard in r->link. The link has the form "<dashboard
 * URL>/#/<page>/<secret>". */
bool admin_show_link(struct admin_reader *r, const char *member, const char *page,
                     const char *secret);
typedef void admin_token_text(const uint8_t random[32], char out[PROTO_OPERATOR_TEXT_LEN + 1]);
/* Makes a random secret, and the hash that the ledger stores. `make` gives it its form. */
void admin_make_token(admin_token_text *make, char secret[PROTO_OPERATOR_TEXT_LEN + 1],
                      struct proto_hash *hash);
/* The same for a sign-in link or a session. */
#define admin_make_web_secret(secret, hash) admin_make_token(proto_web_make, secret, hash)

#endif
