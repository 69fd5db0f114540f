/* SPDX-License-Identifier: Apache-2.0
 * The thread that owns the usage store. A drain rewrites several pages for each busy org, however
 * few its calls are. So the spool is drained only:
 * - at the start and at the end, and every USAGE_DRAIN_MS;
 * - when it is large, or while the store is failing;
 * - before a query that needs it. So an answer has every call that had ended when the query came.
 *
 * Facts that wait are as safe as stored ones (spool.h), and copies include them (snapshot.h).
 *
 * All functions are for the loop thread, and do not wait for the store, unless they say otherwise.
 *
 * Completion: usage_keeper_collect calls on_page once for each query that was accepted. After
 * USAGE_WAIT_MS the answer is USAGE_BUSY: clients take a node that is silent for longer for dead.
 * A store that cannot be read, or cannot be brought up to date, answers USAGE_OFF.
 */
#ifndef HOLDFAST_LEDGER_USAGE_KEEPER_H
#define HOLDFAST_LEDGER_USAGE_KEEPER_H

#include "ledger/usage/page.h"
#include "ledger/usage/spool.h"

enum {
    USAGE_DRAIN_MS = 300000,
    USAGE_EARLY_MS = 5000, /* A large spool or a failing store waits so long after a drain. */
    USAGE_WAIT_MS = 1500,
    USAGE_QUERIES_MAX = 32, /* that wait; half of them may be of one org */
};

struct usage_keeper_config {
    struct usage_spool_config spool; /* its dir is copied */
    int64_t calls_bytes;
    struct usage_mark at; /* where the state stands */
    void *ctx;
    void (*wake)(void *ctx); /* on the keeper's thread: there is something to collect */
    void (*on_page)(void *ctx, void *asker, const struct proto_query *q,
                    const struct usage_page *page);
};

struct usage_keeper;

/* NULL: see why; errno is EUCLEAN if the store is damaged. */
struct usage_keeper *usage_keeper_start(const struct usage_keeper_config *config,
                                        struct store_why *why);
void usage_keeper_stop(struct usage_keeper *k);

/* As struct core_observer.on_call. */
void usage_keeper_note(struct usage_keeper *k, const struct core_call *call);
/* Every call of the entries up to `at` was noted. */
void usage_keeper_applied(struct usage_keeper *k, struct usage_mark at);
/* The entries up to here have calls, but do not tell them. Those not applied yet become a gap. */
void usage_keeper_skipped(struct usage_keeper *k, struct usage_mark at);
/* Makes those durable. Call it before a checkpoint is written; any thread. */
void usage_keeper_save(struct usage_keeper *k);

/* query: encoded. It is copied, as is the zone of its org. False: too many wait.
 * Else the keeper frees the members. */
bool usage_keeper_ask(struct usage_keeper *k, struct proto_str query, const struct usage_zone *zone,
                      const struct usage_members *members, void *asker, uint64_t now_ms);
/* now_ms UINT64_MAX: ends all queries. */
void usage_keeper_collect(struct usage_keeper *k, uint64_t now_ms);

/* Replaces the store's contents by those of `rebuilt`. -EAGAIN: the store has later entries.
 * It waits for the store, so it is not for the loop thread. */
__attribute__((warn_unused_result)) int
usage_keeper_replace(struct usage_keeper *k, struct usage_store *rebuilt, struct store_why *why);

struct usage_health {
    int64_t backlog_bytes, gaps;
    int64_t lag; /* entries that are applied, and not yet in the store; 0: no drain is due */
    uint64_t gaps_end; /* as in struct usage_store */
};
struct usage_health usage_keeper_health(const struct usage_keeper *k);

/* FAILING ends when the store can be written again. DAMAGED stays. */
enum usage_fault { USAGE_SOUND, USAGE_FAILING, USAGE_DAMAGED };
enum usage_fault usage_keeper_fault(struct usage_keeper *k, struct store_why *why);

#endif
