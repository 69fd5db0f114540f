/* SPDX-License-Identifier: Apache-2.0
 * POST /admin/v1/try serves a *trial*: a short chat completion with an API key, on the dashboard's
 * port. So the page can call a model without CORS. Money is held and settled as for any other call.
 */
#ifndef HOLDFAST_EDGE_ADMIN_TRIAL_H
#define HOLDFAST_EDGE_ADMIN_TRIAL_H

#include "edge/admin/call.h"

#define ADMIN_TRIAL_PATH "/admin/v1/try"

enum {
    ADMIN_TRIAL_OUTPUT_MAX = 256, /* Output tokens of a trial; a higher bound is lowered. */
    ADMIN_TRIALS_MAX = 32,        /* Trials under way at an edge; further ones get 429. */
    ADMIN_TRIALS_OF_KEY_MAX = 4,  /* The same limit for one API key. */
};

/* The user pointer of such a request is its exchange, or NULL before that has started. */
static inline bool admin_is_trial(const struct http_request *req)
{
    return strcmp(http_request_path(req), ADMIN_TRIAL_PATH) == 0;
}

/* Reads the request's body itself. */
void admin_trial_serve(struct admin_call *c);

#endif
