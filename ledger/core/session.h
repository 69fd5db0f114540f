/* SPDX-License-Identifier: Apache-2.0
 * Creates users' sessions and sign-in links (login.h). In both functions, `secret` is the hash by
 * which the ledger will recognise the new session or link. The caller must have checked that this
 * hash is not already in use.
 */
#ifndef HOLDFAST_LEDGER_CORE_SESSION_H
#define HOLDFAST_LEDGER_CORE_SESSION_H

#include "ledger/core/handler.h"

/* Starts a session for user u of x->org, and answers command x with `number`, the user's id. The
 * audit trail names that user as the command's sender. `method` says how the user signed in (enum
 * proto_sign_in). */
void core_session_of_user(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u, unsigned method, const struct proto_hash *secret);
/* Creates a sign-in link for the user. `method` is PROTO_SIGN_IN_mail for a link that is mailed, or
 * PROTO_SIGN_IN_operator for a link that the operator issues. The link replaces the user's previous
 * link of that method. */
void core_link_of_user(struct core_machine *m, const struct core_user_ref *ref, struct core_user *u,
                       unsigned method, const struct proto_hash *secret, uint32_t ttl_s);

#endif
