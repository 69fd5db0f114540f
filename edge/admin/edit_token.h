/* SPDX-License-Identifier: Apache-2.0
 * Who may see and change the providers and prices of all orgs.
 *
 * A change needs the edit token (proto/providers_key.h). A session is never enough, because a stolen
 * cookie could otherwise send every prompt to the thief. The edge checks the token's HMAC itself,
 * because a captured node can confirm any credential. The ledger says whether it is revoked.
 */
#ifndef HOLDFAST_EDGE_ADMIN_EDIT_TOKEN_H
#define HOLDFAST_EDGE_ADMIN_EDIT_TOKEN_H

#include "edge/admin/call.h"

/* Calls `then` if the request has the edit token, which becomes the credential of c->command.
 * Otherwise the call fails. */
void admin_edit_token_check(struct admin_call *c, void (*then)(struct admin_call *c));
/* The same for a request that only reads. It accepts whom admin_sees_providers accepts. */
void admin_providers_reader_check(struct admin_call *c, void (*then)(struct admin_call *c));
/* Returns true for the operator and the edit token. In [web] operator_org, it also does for the
 * owners, and for an admin's session from the operator's link. */
bool admin_sees_providers(const struct edge_config *config, const struct proto_identity *who);

#endif
