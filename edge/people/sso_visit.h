/* SPDX-License-Identifier: Apache-2.0
 * During single sign-on, the browser calls the routes sso/start and sso/finish (sso.h). A visit is
 * the state of one such request, including the edge's own requests to the identity provider. A
 * visit is freed with its admin_call. This header is private to the files sso*.c.
 *
 * A function that takes `then` either calls `then` once, possibly synchronously, or answers the
 * client with an error.
 *
 * Anybody can start a visit, so the edge limits its concurrent requests to identity providers. Each
 * provider has its own limits, so a provider that hangs does not delay the others. Above a limit,
 * the client gets 429.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_VISIT_H
#define HOLDFAST_EDGE_PEOPLE_SSO_VISIT_H

#include "edge/people/service.h"
#include "edge/people/sso_flow.h"

enum {
    SSO_REQUESTS_MAX = 32, /* At most this many requests to one provider are in flight. */
    /* At most this many requests to one provider are in flight on behalf of one client IP
     * address. */
    SSO_SENDER_REQUESTS_MAX = 8,
    SSO_DISCOVERY_S = 3600, /* A discovery document is cached for this many seconds. */
    /* This is the timeout of an optional request, whose failure does not stop the sign-in. */
    SSO_OPTIONAL_MS = 2000,
    SSO_QUOTE_MAX = 240,
};

struct sso_visit;
typedef void sso_step(struct sso_visit *v);

/* All visits share this state. struct people points to it. */
struct sso {
    struct fetcher *fetcher;
    struct sso_known {
        struct oidc_endpoints at;
        uint64_t until_ms;     /* The cached endpoints expire at this time of the loop's clock. */
    } known[SSO_SECTIONS_MAX]; /* The discovery cache has one entry for each section [sso]. */
};

struct sso_visit {
    struct admin_call *call;
    const struct sso_section *section;
    struct sso_flow flow;
    struct oidc_secrets secrets;
    struct oidc_endpoints at;
    char body[OIDC_MESSAGE_MAX]; /* This buffer holds the body of the token request. */
    yyjson_doc *answer;          /* This is the provider's latest JSON response. */
    yyjson_doc *token;           /* These are the claims of the ID token. */
    struct proto_hash identity;
    struct sso_person person;
    /* This is set if the edge needs the response of the provider's UserInfo endpoint before it can
     * accept the user's email address. */
    bool address_open;
    /* Set this callback to make the next request to the provider optional. If that request fails,
     * the edge logs the failure, and calls `otherwise` to continue the sign-in. */
    sso_step *otherwise;
    /* The remaining fields are private to sso_visit.c. */
    struct edge_generation *generation; /* This reference keeps `section` alive. */
    struct sso_known *known;
    struct fetch_server server;
    struct fetch_call *fetch;
    const char *what;
    sso_step *then, *discovered;
};

/* Starts a visit for the section [sso `name`]. On failure, it answers the client with an error
 * and returns NULL. */
struct sso_visit *sso_visit_begin(struct admin_call *c, const char *name);
/* Loads the provider's endpoints into v->at, from the cache or by OIDC discovery. */
void sso_visit_discover(struct sso_visit *v, sso_step *then);
/* Requests `url`, which must live as long as the visit, and stores the response in v->answer.
 * `what` names the endpoint in error messages. `field` is an extra header, or NULL. If `post` is
 * true, v->body is posted. */
void sso_visit_fetch(struct sso_visit *v, const char *what, const char *url, const char *field,
                     bool post, sso_step *then);
/* Logs an error of the identity provider or of its configuration. If v->otherwise is set, the
 * function then calls that callback. If v->otherwise is NULL, it sends the error to the client. */
__attribute__((format(printf, 4, 5))) void
sso_visit_fail(struct sso_visit *v, int status, const char *code, const char *format, ...);
/* Ends each client request on this port that is waiting for an identity provider. The clients get
 * the status 503. */
void sso_visits_end(struct edge_admin *port);

/* Copies untrusted text into `out` for an error message, truncated and reduced to printable
 * ASCII. NULL is treated as "". Returns `out`. */
const char *sso_quote(const char *text, char out[SSO_QUOTE_MAX]);

#endif
