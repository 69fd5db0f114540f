/* SPDX-License-Identifier: Apache-2.0
 * Implements the last step of single sign-on (SSO). The edge tells the ledger which user the
 * identity provider has authenticated.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_USE_H
#define HOLDFAST_EDGE_PEOPLE_SSO_USE_H

#include "edge/people/sso_visit.h"

/* Signs in the user that v->identity and v->person describe. It answers the request with a
 * session, or with an error that tells the user what to do. */
void sso_use(struct sso_visit *v);
/* Answers the request with an error, for a user whose SSO identity cannot be linked to an account.
 * If the user was accepting an invitation (SSO_ACCEPT), the error says that the invitation is no
 * longer valid. Otherwise the error asks the user to sign in again. */
void sso_refuse_attaching(struct admin_call *c, enum sso_purpose purpose);

#endif
