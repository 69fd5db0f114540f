/* SPDX-License-Identifier: Apache-2.0
 * The threads that check a worker's long or slow requests, so that its loop goes on (F25). They are not
 * those of libuv's pool: that resolves the ledger's host names, and it serves in the order of arrival.
 *
 * An org uses one thread at a time. Orgs take turns, and so do the keys of an org.
 *
 * Call all functions on the worker's loop thread. A check that was started and not cancelled gets
 * `work` on another thread, and then `done` on the loop, once each. Until `done`, the check and all
 * that `work` uses must stay valid and untouched.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_CHECKER_H
#define HOLDFAST_EDGE_EXCHANGE_CHECKER_H

#include "edge/scan/scan.h"
#include "proto/base/types.h"

#include <sys/queue.h>
#include <uv.h>

enum {
    EDGE_CHECKER_THREADS = 4, /* they start with the first check */
    /* While so many bytes of a key or of an org wait, its further checks are refused. */
    EDGE_CHECKER_KEY_BYTES = 64 << 20,
    EDGE_CHECKER_ORG_BYTES = 128 << 20,
    EDGE_CHECKER_LEAST_BYTES = 64 << 10, /* each check counts as at least this size */
};

struct edge_check {
    struct proto_uuid org;
    uint64_t key;
    size_t bytes;
    bool unlimited; /* it is never refused: its owner bounds what waits */
    bool goes_on;   /* it continues earlier work, so it goes to the front of the queue */
    void (*work)(void *arg, struct edge_scanner *scanner); /* the scanner is that thread's */
    void (*done)(void *arg);
    void *arg;
    /* private */
    TAILQ_ENTRY(edge_check) entry;
    bool waits;
};

struct edge_checker;

/* yields: its threads give way to all others. Their scanners get the meter. NULL: no memory. */
struct edge_checker *edge_checker_new(uv_loop_t *loop, bool yields, struct edge_scan_meter meter);
/* Blocks until all checks are done. The loop then frees the checker. */
void edge_checker_close(struct edge_checker *c);

/* False: too much of its key or org waits, or no thread can be started. Never calls back. */
__attribute__((warn_unused_result)) bool edge_checker_start(struct edge_checker *c,
                                                            struct edge_check *check);
/* False: its work has begun, so `done` will follow. */
bool edge_checker_cancel(struct edge_checker *c, struct edge_check *check);
/* The checks that wait or run. */
unsigned edge_checker_count(const struct edge_checker *c);

#endif
