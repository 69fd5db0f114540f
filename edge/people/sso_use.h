/* SPDX-License-Identifier: Apache-2.0
 * The last step of a sign-in by SSO: the edge tells the ledger whom the provider has named.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_USE_H
#define HOLDFAST_EDGE_PEOPLE_SSO_USE_H

#include "edge/people/sso_visit.h"

/* v->identity and v->person are set. Ends the call: with a session, or with what the person can do. */
void sso_use(struct sso_visit *v);
/* Fails the call because its session or invitation cannot get an identity. */
void sso_refuse_attaching(struct admin_call *c, enum sso_purpose purpose);

#endif
