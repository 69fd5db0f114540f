/* SPDX-License-Identifier: Apache-2.0
 * What the exchanges of one worker share. Owned by the worker; everything on its loop's thread, but
 * for the configuration, which all workers read.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_CONTEXT_H
#define HOLDFAST_EDGE_EXCHANGE_CONTEXT_H

#include "edge/base/config.h"
#include "edge/base/metrics.h"
#include "edge/cost/billed.h"
#include "edge/cost/profile.h"
#include "edge/exchange/checker.h"
#include "edge/exchange/generation.h"
#include "edge/exchange/pace.h"
#include "edge/exchange/reserve/futile_counts.h"
#include "edge/exchange/reserve/topup.h"
#include "edge/fetch/fetch.h"
#include "edge/guard/recall.h"
#include "edge/hold/reserve.h"
#include "edge/mirror/keys.h"
#include "edge/mirror/prices.h"
#include "edge/mirror/refusals.h"
#include "edge/settle/tally.h"

#include <sys/queue.h>

enum { EDGE_PERMITS = 4096, EDGE_BETA_MEMORIES = 1024 };

enum { EDGE_STRICT_MEMORIES = 4096 };

struct edge_exchange;

enum { EDGE_WAIT_LISTS = 256 };
LIST_HEAD(edge_wait_list, edge_wait_queue);

struct edge_context {
    const struct edge_config *config; /* of the start. Its targets and guard are in the views */
    struct edge_view *view;           /* the newest; only for calls that begin */
    struct edge_shared *shared;       /* NULL: the edge has no providers_key */
    uv_loop_t *loop;
    struct ledger_client *ledger;
    struct fetcher *fetcher;
    struct edge_gather *gather;
    struct edge_prices *prices;
    struct edge_keys *keys;
    struct edge_refusals *refusals;
    struct edge_scanner *scanner;
    struct edge_checker *checker;
    struct edge_checker *aside; /* for long bodies and answers */
    struct edge_keys
        *cleared; /* not keys: hashes of the texts that moderators have cleared lately */
    struct edge_recall *recall;
    struct trace_exporter *exporter; /* NULL: no spans are made */
    struct edge_settlements *settlements;
    struct edge_journal_part *journal; /* NULL: nothing is noted */
    TAILQ_HEAD(edge_exchange_list, edge_exchange) exchanges;
    unsigned n_exchanges;
    unsigned n_lingering;         /* of them, those whose calls go on without a client */
    unsigned n_waiting;           /* of them, those that wait for memory */
    unsigned n_queued;            /* of them, those that wait for open holds */
    unsigned n_seated;            /* of them, those that may wait for open holds (queue.c) */
    struct edge_wait_list wait_lists[EDGE_WAIT_LISTS]; /* their queues (wait.h) */
    bool draining;            /* The edge was told to stop. */
    bool cuts;                /* Its time for that is over, so no call may go to a provider. */
    uint64_t counts_until_ms; /* Until then, a call that was cut may ask for its input's count. */
    struct http_memory *memory;   /* the worker's budget */
    struct edge_policies *policies;
    struct edge_billed *billed;
    struct edge_metrics *metrics;
    struct edge_metrics *const *workers; /* the metrics of all of them, with its own */
    unsigned n_workers;
    struct edge_tallies tallies;
    struct edge_topups topups;
    struct edge_futile_counts futile_counts;
    struct edge_pace slow_checks, listings;
    /* When the ledger was last asked about a key (permit.c). A key that loses its place is asked again. */
    struct edge_permit {
        struct proto_uuid cred; /* the first half of the hash */
        uint64_t asked_ms;
    } permits[EDGE_PERMITS];
    /* Keys under a strict limit (limits.h). One that loses its place repeats a reserve. */
    struct edge_strict_memory {
        uint64_t of, until_ms;
    } strict[EDGE_STRICT_MEMORIES];
    bool has_strict_target; /* One of them has been about a model or provider. */
    /* Each entry has the betas that one target has refused to one key (learn.c). A key that loses
     * its place has one call repeated. No entry is valid after betas_until_ms. */
    struct edge_beta_memory {
        uint64_t of, until_ms;
        struct edge_refused refused;
    } betas[EDGE_BETA_MEMORIES];
    uint64_t betas_until_ms;
};

/* Returns whether the edge stops while no other one takes over. Nobody serves until it is back, so
 * it waits only for calls that run and have a client. */
static inline bool edge_context_hurries(const struct edge_context *ctx)
{
    return ctx->draining && ctx->config->drain_delay_ms == 0;
}

/* Prepares the reserves of a request that this worker serves. */
static inline struct edge_reserve edge_context_reserve(const struct edge_context *ctx,
                                                       const struct edge_request *request)
{
    return (struct edge_reserve){.request = request,
                                 .ledger = ctx->ledger,
                                 .journal = ctx->journal,
                                 .settlements = ctx->settlements,
                                 .metrics = ctx->metrics};
}

#endif
