/* SPDX-License-Identifier: Apache-2.0
 * A redirect is a model that a provider has answered with a more expensive one. The later holds of the
 * root key that has met it cover that model. One key must not inflate the holds of others, so a redirect
 * counts for all keys only after a second key has met it.
 *
 * All workers of an edge share one table, and any thread may use it.
 */
#ifndef HOLDFAST_EDGE_COST_REDIRECT_H
#define HOLDFAST_EDGE_COST_REDIRECT_H

#include "proto/base/types.h"

#include <pthread.h>

enum {
    EDGE_REDIRECTS = 64,                 /* A further redirect replaces the oldest. */
    EDGE_REDIRECT_MS = 24 * 3600 * 1000, /* A redirect lasts so long after its last answer. */
    EDGE_REDIRECT_FOR_ALL = 0,           /* in the place of a caller */
};

struct edge_redirect {
    char provider[PROTO_NAME_MAX + 1];
    char model[PROTO_NAME_MAX + 1]; /* the client's name, which finds the route */
    char sent[PROTO_NAME_MAX + 1];  /* the name in the provider's request */
    char told[PROTO_NAME_MAX + 1];  /* the name in the answer */
    int64_t price;                  /* edge_price_blended of the row of `told` */
    uint64_t caller, until_ms;
};

struct edge_redirects {
    pthread_mutex_t lock;
    _Atomic uint64_t until_ms; /* From then on no entry counts, so a reader needs no lock. */
    struct edge_redirect e[EDGE_REDIRECTS];
};

/* Adds or renews a redirect. Its until_ms is ignored. */
void edge_redirect_note(struct edge_redirects *t, const struct edge_redirect *seen,
                        uint64_t now_ms);
/* Finds the most expensive redirect with the provider, model, sent name and caller of *wanted, and
 * sets wanted->told. Returns false if there is none. */
bool edge_redirect_find(struct edge_redirects *t, struct edge_redirect *wanted, uint64_t now_ms);
/* Copies entry i, and returns whether it still counts. */
bool edge_redirect_lasts(struct edge_redirects *t, unsigned i, uint64_t now_ms,
                         struct edge_redirect *out);

#endif
