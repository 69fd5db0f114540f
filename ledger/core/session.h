/* SPDX-License-Identifier: Apache-2.0
 * Gives users their links and sessions (login.h). The caller has checked that the secret is free.
 */
#ifndef HOLDFAST_LEDGER_CORE_SESSION_H
#define HOLDFAST_LEDGER_CORE_SESSION_H

#include "ledger/core/handler.h"

/* Starts a session in x->org, and answers x with the user's number. The audit trail names that user
 * as the sender. method: enum proto_sign_in. */
void core_session_of_user(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u, unsigned method, const struct proto_hash *secret);
/* method: mail or operator. The link replaces the last one of that method. */
void core_link_of_user(struct core_machine *m, const struct core_user_ref *ref, struct core_user *u,
                       unsigned method, const struct proto_hash *secret, uint32_t ttl_s);

#endif
