/* SPDX-License-Identifier: Apache-2.0
 * This file signs users in through a company's OIDC provider (docs/guides/sign-in.md), on the admin port's
 * thread. A sign-in takes three requests:
 *
 *   POST sso/start          returns the provider's URL, and stores the sign-in's state in a cookie.
 *   GET /sso/callback/NAME  redirects the returning browser to the dashboard's page.
 *   POST sso/finish         exchanges the authorization code for claims, and creates a session.
 *
 * The second request cannot finish the sign-in, because it lacks the cookie with the sign-in's
 * state. A browser sends no SameSite=Strict cookie when it follows the provider's redirect.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_H
#define HOLDFAST_EDGE_PEOPLE_SSO_H

#include "edge/people/service.h"

/* Allocates p->sso. Returns 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int sso_open(struct people *p);
/* Empties the cache of discovery documents, because a reload may have changed the sections. */
void sso_forget(struct people *p);
void sso_close(struct people *p);

/* Adds the configured identity providers to the JSON response, as the array `sso`. */
void sso_list(struct admin_call *c);
void sso_start(struct admin_call *c);
void sso_finish(struct admin_call *c);
/* Answers a GET of /sso/callback/NAME. Returns false, without answering, for any other request. */
bool sso_callback_reply(struct edge_admin *port, struct http_request *req);

#endif
