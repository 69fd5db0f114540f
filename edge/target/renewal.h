/* SPDX-License-Identifier: Apache-2.0
 * Renews one provider's credential (credential.h), so that calls always have a current API key or
 * access token. This code runs on the renewer thread (renewer.h).
 *
 * - A file that holds an API key is read every second.
 * - An access token or AWS keys are requested at startup, halfway through their remaining lifetime,
 *   and after the provider has answered a call with status 401.
 * - After a failed renewal or a 401, the pause between attempts doubles with each retry, up to
 *   EDGE_RENEWAL_PAUSE_MAX_MS. The old token is used until it expires.
 */
#ifndef HOLDFAST_EDGE_TARGET_RENEWAL_H
#define HOLDFAST_EDGE_TARGET_RENEWAL_H

#include "edge/cloud/grant.h"
#include "edge/target/credential.h"

enum { EDGE_RENEWAL_PAUSE_MS = 1000, EDGE_RENEWAL_PAUSE_MAX_MS = 30000 };
enum { EDGE_IMDS_WORD_MAX = 1024 }; /* This limits the session token and the role name of EC2. */

struct edge_renewal {
    SLIST_ENTRY(edge_renewal) entry;
    struct edge_credential *credential;
    /* The remaining fields are private to renewal.c. */
    struct fetcher *fetcher;
    /* The last attempt ended at tried_ms, and the next one starts at least pause_ms later. */
    uint64_t tried_ms, pause_ms;
    /* This is the running request for a token, or NULL if there is none. */
    struct fetch_call *fetch;
    struct fetch_server server;
    int64_t asked_ms; /* The request for a token was sent at this wall-clock time. */
    char body[CLOUD_GRANT_BYTES];
    /* The keys of an EC2 instance take three requests (IMDSv2). The last two carry the header
     * line in `session`. All other sources have only the last step. */
    enum { EDGE_ASKS_SECRET, EDGE_ASKS_SESSION, EDGE_ASKS_ROLE } step;
    char session[EDGE_IMDS_WORD_MAX + 32];
};

/* Returns a new renewal that holds a reference to `c`, or NULL if memory runs out. */
struct edge_renewal *edge_renewal_new(struct edge_credential *c);
/* Starts an attempt to renew the credential, if one is due. */
void edge_renewal_tick(struct edge_renewal *r, struct fetcher *fetcher);
void edge_renewal_free(struct edge_renewal *r);

#endif
