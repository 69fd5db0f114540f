/* SPDX-License-Identifier: Apache-2.0
 * Lets the edge reload its configuration while calls are running. A generation is one loaded
 * version of the configuration: its providers, routes, model aliases, guardrail patterns and
 * moderation services. SIGHUP makes a new generation (edge/reload.h), and so does a new version of
 * the shared providers. A view is one worker thread's reference to a generation. A target is one
 * model at one provider.
 *
 * Each arrow means "keeps alive":
 *
 *   call ──► view ──► generation ──► shared state of providers and targets
 *
 * A call takes its worker's newest view when the call begins, and uses only that view.
 *
 * A view belongs to one worker, so the view's count of calls is not atomic. A call takes no lock
 * and writes nothing that other workers read. The worker frees an outdated view once it is unused.
 *
 * A generation is reference-counted. Each view holds one reference, and the newest generation has
 * one more. The thread that releases the last reference frees the generation and wipes the API keys
 * in it.
 *
 * The shared state consists of metrics and circuit breakers. All generations with the same provider
 * or target share that state. So calls from before and after a reload update the same counters.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_GENERATION_H
#define HOLDFAST_EDGE_EXCHANGE_GENERATION_H

#include "edge/base/config.h"
#include "edge/mirror/listed.h"
#include "edge/mirror/rules.h"

struct edge_generation {
    _Atomic unsigned references;
    /* This is the configuration that the generation was loaded from. Read only the reloadable
     * settings from it: `guard`, `batches`, `courier`, `people`, `sso`, and the billing secrets.
     * Generations that differ only in their shared providers have the same one. */
    struct edge_config *config;
    struct edge_targets *targets; /* These are the file's targets, merged with the shared ones. */
    struct edge_merged *merged;   /* This is NULL if the edge has no providers_key. */
    struct edge_memo *memo; /* This caches what the guardrails' detectors have found in texts. */
    bool first;             /* `config` is the one that was read at startup. */
    struct edge_profile_table *profiles; /* All generations have the same one. */
};

/* Makes a generation with one reference. `before` is the newest generation so far. The new
 * generation inherits the shared state of providers and targets from `before`, and takes ownership
 * of `config`.
 *
 * For the first generation, pass NULL as `before`. That generation owns only config->targets and
 * config->guard, and the rest of `config` must outlive the generation.
 *
 * Returns NULL if memory runs out; the caller then frees `config`. */
struct edge_generation *edge_generation_new(struct edge_config *config,
                                            const struct edge_generation *before, unsigned workers);
/* The same with the targets of `merged`, unless that is NULL. On success, the generation owns it. */
struct edge_generation *edge_generation_merged(struct edge_config *config,
                                               struct edge_merged *merged,
                                               const struct edge_generation *before,
                                               unsigned workers);
struct edge_generation *edge_generation_take(struct edge_generation *g);
void edge_generation_release(struct edge_generation *g); /* `g` may be NULL. */

/* A view is one worker's reference to a generation, with the worker's caches that depend on that
 * generation. */
struct edge_view {
    struct edge_generation *generation;
    const struct edge_targets *targets;
    struct edge_rules *rules;
    struct edge_listed *listed;
    unsigned calls;
    struct edge_view *older; /* This links the worker's views, from the newest to the oldest. */
};

/* Makes a view of `g`, or returns NULL if memory runs out. Any thread may call this function: it
 * stores the pointers `ledger`, `fetcher` and `policies`, but does not use them. */
struct edge_view *edge_view_new(struct edge_generation *g, struct ledger_client *ledger,
                                struct fetcher *fetcher, struct edge_policies *policies);
/* Returns whether no call and no ledger query uses the view. */
bool edge_view_is_idle(const struct edge_view *v);
/* Frees the view, which may be NULL. If clients are still waiting for the list of models from
 * v->listed, they get their responses now. */
void edge_view_free(struct edge_view *v);

#endif
