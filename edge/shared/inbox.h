/* SPDX-License-Identifier: Apache-2.0
 * Brings new versions of the shared providers from the ledger to the thread that loads them.
 *
 *   one worker polls the ledger --> struct edge_shared --> the reload thread (loader.h)
 *
 * Only the latest answer waits here. A version that cannot be loaded is fetched and tried again, so
 * one damaged answer does no lasting harm.
 */
#ifndef HOLDFAST_EDGE_SHARED_INBOX_H
#define HOLDFAST_EDGE_SHARED_INBOX_H

#include "proto/client/client.h"

#include <pthread.h>

enum {
    EDGE_SHARED_POLL_MS = 1000,
    EDGE_SHARED_RETRY_MS = 100,  /* The interval instead, until the ledger has answered once. */
    EDGE_SHARED_QUERY_MS = 3000, /* The timeout of one poll. */
    EDGE_SHARED_ERROR_MAX = 200,
};

struct edge_shared_status {
    bool loaded;      /* Until then, the edge answers calls with 503. */
    uint32_t version; /* The version that serves new calls; 0: the empty document. */
    char error[EDGE_SHARED_ERROR_MAX + 1]; /* Why the ledger's version does not run, or "". */
};

/* A version as the ledger has sent it. Release it with free(). */
struct edge_sealed {
    uint32_t version, n;
    char bytes[];
};

struct edge_shared {
    void (*wake)(void *arg); /* Tells the loading thread that a version waits. It may be NULL. */
    void *arg;
    _Atomic bool hurry; /* Any thread may set this, to have the ledger polled at the next tick. */
    /* The mutex guards the next two fields. */
    pthread_mutex_t mutex;
    struct edge_shared_status status;
    struct edge_sealed *waiting;
    /* Only the polling thread uses the remaining fields. */
    struct ledger_client *ledger;
    uint64_t asked_ms;
    bool idle, answered;
};

void edge_shared_init(struct edge_shared *s);
void edge_shared_close(struct edge_shared *s);

/* Polls the ledger if that is due. Always call it on the same thread, with the same client. */
void edge_shared_tick(struct edge_shared *s, struct ledger_client *ledger, uint64_t now_ms);
/* Polls once with a client of its own, and blocks for the answer. Call it before the first tick. */
void edge_shared_fetch(struct edge_shared *s, const struct ledger_client_config *link,
                       unsigned timeout_ms);
/* Reads an answer to the query `providers`. Returns false if the ledger has not given a row. */
bool edge_shared_row(const struct ledger_answer *a, struct proto_providers_row *row);

/* Any thread may call the remaining functions. */
/* Takes the version that waits. Returns NULL if there is none. */
struct edge_sealed *edge_shared_take(struct edge_shared *s);
struct edge_shared_status edge_shared_status(struct edge_shared *s);
void edge_shared_set_status(struct edge_shared *s, const struct edge_shared_status *status);

#endif
