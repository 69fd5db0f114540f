/* SPDX-License-Identifier: Apache-2.0
 * Signing in with a company's OIDC provider (docs/sso.md). On the thread of the port of [web].
 *
 *   page -> POST sso/start             the provider's URL, and the flow in a cookie
 *   provider -> GET /sso/callback/NAME sends the browser on to the page
 *   page -> POST sso/finish            code -> ID token -> UserInfo -> sso_use -> session
 *
 * The page posts the code because the provider's redirect carries no cookie that is SameSite=Strict.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_H
#define HOLDFAST_EDGE_PEOPLE_SSO_H

#include "edge/people/service.h"

/* Sets p->sso, if there are sections [sso]. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int sso_open(struct people *p);
void sso_close(struct people *p);

/* Adds the list `sso` to c->out. */
void sso_list(struct admin_call *c);
void sso_start(struct admin_call *c);
void sso_finish(struct admin_call *c);
/* false: it is another request, and has no answer yet. */
bool sso_callback_reply(struct http_request *req);

#endif
