/* SPDX-License-Identifier: Apache-2.0
 * Who may see and change the providers and prices of all orgs.
 *
 * A change needs the edit token (proto/secret/providers_key.h). A session is never enough, because a stolen
 * cookie could otherwise send every prompt to the thief. The edge checks the token's HMAC itself,
 * because a captured node can confirm any credential. The ledger says whether it is revoked.
 */
#ifndef HOLDFAST_EDGE_ADMIN_EDIT_TOKEN_H
#define HOLDFAST_EDGE_ADMIN_EDIT_TOKEN_H

#include "edge/admin/call.h"
#include "proto/message/providers_audit.h"

/* Calls `then` if the request has the edit token, which becomes the credential of c->command.
 * Otherwise the call fails. */
void admin_edit_token_check(struct admin_call *c, void (*then)(struct admin_call *c));
/* The same for a request that only reads. It accepts whom admin_sees_providers accepts. */
void admin_providers_reader_check(struct admin_call *c, void (*then)(struct admin_call *c));
/* Returns true for the operator and the edit token. In [web] operator_org, it also does for the
 * owners, and for an admin's session from the operator's link. */
bool admin_sees_providers(const struct edge_config *config, const struct proto_identity *who);

/* Finds the person behind a request with the edit token, from the request's session. */
struct admin_author_search {
    struct proto_author author;   /* It stays zero if the request has no valid session. */
    struct proto_hash edit_token; /* The call's credential, while it asks about the session. */
};

/* Returns false if the request has no session. Otherwise it asks the ledger, and `on_answer` must
 * call admin_author_take. */
bool admin_author_ask(struct admin_call *c, struct admin_author_search *s, admin_step *on_answer);
/* Fills s->author, and gives the call its credential back. */
void admin_author_take(struct admin_call *c, struct admin_author_search *s,
                       const struct ledger_answer *a);

#endif
