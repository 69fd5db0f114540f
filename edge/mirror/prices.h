/* SPDX-License-Identifier: Apache-2.0
 * A worker's copy of the active price catalogue. It is always a whole version: a newer one is
 * loaded page by page from the ledger and then replaces the old one at once. Until then the old one
 * is used; that is safe, because the ledger refuses amounts of an outdated version (STALE_CONFIG).
 *
 * Every EDGE_PRICES_CHECK_MS the worker asks the ledger for the active version. That question needs
 * a quorum, so its answer also shows that the ledger works.
 */
#ifndef HOLDFAST_EDGE_MIRROR_PRICES_H
#define HOLDFAST_EDGE_MIRROR_PRICES_H

#include "edge/base/config.h"
#include "proto/client/client.h"
#include "proto/rules/price.h"

#include <sys/queue.h>
#include <uv.h>

enum {
    EDGE_PRICES_CHECK_MS = 5000,
    EDGE_PRICES_RETRY_MS = 500,  /* instead, after a failure and while there is no catalogue */
    EDGE_PRICES_QUERY_MS = 3000, /* for one answer of the ledger */
    EDGE_PRICES_MAX = 100000,    /* models; a larger catalogue is not loaded */
};

struct edge_price {
    const char *model;
    uint32_t max_input, max_output;
    uint32_t n_points;
    const struct proto_point *points;
    uint32_t factor_ppm; /* by which the points were multiplied; 0: they are the catalogue's */
    bool provisional;    /* It prices another model, whose limits of tokens are not known. */
    struct edge_price *scaled; /* the next copy of this row with a factor */
};

/* Waits for the next check. `call` is called once; ok is false if the ledger did not answer. */
struct edge_prices_waiter {
    TAILQ_ENTRY(edge_prices_waiter) entry;
    void (*call)(void *arg, bool ok);
    void *arg;
    bool waiting;
};

struct edge_prices;

__attribute__((warn_unused_result)) int edge_prices_new(struct edge_prices **out, uv_loop_t *loop,
                                                        struct ledger_client *link);
/* Calls `call` whenever another version of the catalogue has been loaded. */
void edge_prices_watch(struct edge_prices *prices, void (*call)(void *arg), void *arg);
/* Only after ledger_client_free, so that no answer can come any more. Waiters are not called. */
void edge_prices_close(struct edge_prices *prices);

/* NULL: no price of that name. Valid until the current callback of the loop returns. */
const struct edge_price *edge_prices_find(const struct edge_prices *prices, const char *model);
/* The row that keys, budgets and reports know a model by: the route's price_model if it has one, else
 * the row of PROVIDER/MODEL, else of the model's own name. NULL: there is none. */
const struct edge_price *edge_prices_named(const struct edge_prices *prices,
                                           const struct edge_route *route, const char *model);
/* The row that prices it. A route without price_model tries the rows of its upstream_model before
 * those. NULL: it has no price. */
const struct edge_price *edge_prices_row(const struct edge_prices *prices,
                                         const struct edge_route *route, const char *model);
/* Returns whether that row is the vendor's or the base model's, of a model at OpenRouter. It bounds
 * only calls that cap their hosts (edge/dialect/hosts.h). */
bool edge_prices_need_caps(const struct edge_prices *prices, const struct edge_route *route,
                           const char *model);
/* A row multiplied by a factor. NULL: price is NULL, the product does not fit, or no memory. */
const struct edge_price *edge_prices_scaled(const struct edge_prices *prices,
                                            const struct edge_price *price, uint32_t factor_ppm);
/* The same as the provisional price of another model. factor_ppm is not 0. */
const struct edge_price *edge_prices_provisional(const struct edge_prices *prices,
                                                 const struct edge_price *price,
                                                 uint32_t factor_ppm);
/* What a model costs on its route: edge_prices_row, or Azure's more expensive row (list_price.h),
 * with the route's factor. */
const struct edge_price *edge_prices_of(const struct edge_prices *prices,
                                        const struct edge_route *route, const char *model);
/* Compares models: the price of four parts of input and one of output. NULL gives INT64_MAX. */
int64_t edge_price_blended(const struct edge_price *price);
/* The i-th price of the catalogue; NULL after the last. */
const struct edge_price *edge_prices_at(const struct edge_prices *prices, uint32_t i);
uint32_t edge_prices_version(const struct edge_prices *prices); /* 0: no catalogue */
/* The ledger has answered at least once; there may be no catalogue. */
bool edge_prices_loaded(const struct edge_prices *prices);
/* Returns whether the first load may still succeed: it has not ended, or has only timed out. */
bool edge_prices_are_loading(const struct edge_prices *prices);
/* The last check was answered. */
bool edge_prices_ledger_answers(const struct edge_prices *prices);
/* Checks for a newer version now. */
void edge_prices_refresh(struct edge_prices *prices);
void edge_prices_wait(struct edge_prices *prices, struct edge_prices_waiter *waiter);
void edge_prices_unwait(struct edge_prices *prices, struct edge_prices_waiter *waiter);

#endif
