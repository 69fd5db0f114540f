/* SPDX-License-Identifier: Apache-2.0
 * Auto-topup buys more credit for an org automatically (F41). When a call is refused for lack of
 * credit, the error tells the client the state of the org's auto-topup. Each worker thread caches
 * that state, so that it need not query the ledger for every refusal.
 *
 * The cache has EDGE_TOPUP_ORGS slots. If an org's entry is evicted, the ledger is queried again.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_TOPUP_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_TOPUP_H

#include "proto/client/client.h"
#include "proto/message/billing.h"

#include <sys/queue.h>

struct edge_context;

/* EDGE_TOPUP_MS is both the lifetime of a cached state and the timeout of the ledger query that
 * reads the state. */
enum { EDGE_TOPUP_ORGS = 256, EDGE_TOPUP_MS = 1000 };

/* This is one worker's cache of auto-topup states. A zeroed struct is an empty cache. */
struct edge_topups {
    struct edge_topup {
        struct proto_uuid org;
        bool asking;
        uint64_t until_ms; /* `row` is valid until this time. */
        struct proto_topup_row row;
    } orgs[EDGE_TOPUP_ORGS];
    LIST_HEAD(exchange_topup_list, exchange_topup) waiting; /* The newest call comes first. */
};

/* A refused call that wants to know the state. Its owner sets the first three fields. */
struct exchange_topup {
    struct proto_uuid org;
    void (*on_told)(void *arg, const struct proto_topup_row *row);
    void *arg;
    bool waits;
    LIST_ENTRY(exchange_topup) entry;
};

/* Returns true if the ledger is asked, and on_told will come. Otherwise it sets *row. The row's state
 * is 0 if it is not known. `cred` is the hash of an API key of the org. */
bool exchange_topup_ask(struct exchange_topup *topup, struct edge_context *ctx,
                        const struct proto_hash *cred, struct proto_topup_row *row);
/* Cancels on_told, if the call waits for it. */
void exchange_topup_forget(struct exchange_topup *topup);

/* Returns the row in the answer to a query `topup`. Its state is 0 if there is none. */
struct proto_topup_row edge_topup_row_of(const struct ledger_answer *a);

#endif
