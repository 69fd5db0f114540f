/* SPDX-License-Identifier: Apache-2.0
 * A generation has the providers, routes, aliases, patterns and moderators of one loaded version of
 * the configuration. SIGHUP makes a new generation (edge/reload.h).
 *
 * Who owns what:
 *
 *   call ──► view ──► generation ──► what targets have counted and learnt
 *
 * - A call holds the view that was its worker's newest when it began. It uses no other one.
 * - A view belongs to one worker. Its count of calls is not atomic, so a call takes no lock and
 *   writes nothing that other workers read. The worker frees an outdated view once it is unused.
 * - A generation has a reference for each view, and one while it is the newest. The last release
 *   frees it and wipes its API keys, on whichever thread that happens.
 * - Metrics, breakers and profiles are shared by all generations that have the same provider or
 *   target. So an old call and a new one count in the same place.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_GENERATION_H
#define HOLDFAST_EDGE_EXCHANGE_GENERATION_H

#include "edge/base/config.h"
#include "edge/mirror/listed.h"
#include "edge/mirror/rules.h"

struct edge_generation {
    _Atomic unsigned references;
    /* Use only the parts that are reloaded: `targets`, `guard`, `batches`, and billing's secrets. */
    struct edge_config *config;
    struct edge_memo *memo; /* This caches what the guardrails' detectors have found in texts. */
    bool first;
};

/* Makes a generation with one reference. `before` is the newest generation so far. The new
 * generation inherits its shared state, and takes ownership of `config`.
 *
 * For the first generation, pass NULL as `before`. That generation owns only config->targets and
 * config->guard, and the rest of `config` must outlive it.
 *
 * Returns NULL if memory runs out; the caller then frees `config`. */
struct edge_generation *edge_generation_new(struct edge_config *config,
                                            const struct edge_generation *before, unsigned workers);
struct edge_generation *edge_generation_take(struct edge_generation *g);
void edge_generation_release(struct edge_generation *g); /* `g` may be NULL. */

/* A view is one worker's reference to a generation, with the caches that depend on it. */
struct edge_view {
    struct edge_generation *generation;
    const struct edge_targets *targets;
    struct edge_rules *rules;
    struct edge_listed *listed;
    unsigned calls;
    struct edge_view *older; /* This links the worker's views, from the newest to the oldest. */
};

/* Makes a view, or returns NULL if memory runs out. Any thread may call it, because `ledger`,
 * `fetcher` and `policies` are only stored. */
struct edge_view *edge_view_new(struct edge_generation *g, struct ledger_client *ledger,
                                struct fetcher *fetcher, struct edge_policies *policies);
/* Returns whether no call and no ledger query uses the view. */
bool edge_view_is_idle(const struct edge_view *v);
/* Frees the view, which may be NULL. Requests that still wait for a list of models are answered. */
void edge_view_free(struct edge_view *v);

#endif
