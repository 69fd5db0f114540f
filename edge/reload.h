/* SPDX-License-Identifier: Apache-2.0
 * SIGHUP: a thread of its own reads the configuration and all files that it names, and compiles the
 * patterns. It waits for the first tokens of new credentials. Only if all of that has worked does anything change:
 *
 * - The keyrings of both ports and of the ledger clients get the new certificates (proto/net/keyring.h).
 * - Each worker is offered a view of the new generation (edge/exchange/generation.h).
 * - Each service takes its reloadable settings from that view.
 *
 * Everything else is used as it was read at the start. A change to it is named in a warning.
 * The same thread also reads the service tokens again every second (edge/service/token.h).
 */
#ifndef HOLDFAST_EDGE_RELOAD_H
#define HOLDFAST_EDGE_RELOAD_H

#include "edge/certificates.h"
#include "edge/exchange/generation.h"
#include "edge/target/renewer.h"
#include "proto/metrics/reloads.h"

#include <pthread.h>

struct edge_worker;

struct edge_reload {
    /* The owner sets these before edge_reload_start. */
    const char *path;
    struct edge_config *config; /* of the start */
    struct edge_certificates certificates;
    struct edge_worker *const *workers;
    unsigned n_workers;
    struct edge_generation *generation; /* the newest; after the start, under the mutex */
    struct edge_renewer *renewer;       /* NULL: no provider has needed it */
    /* Any thread may read it. */
    struct metrics_reloads counts;
    /* private */
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t wake;
    _Atomic bool asked, stopped;
};

void edge_reload_init(struct edge_reload *r);
/* Starts the thread. 0, or a negative errno. */
__attribute__((warn_unused_result)) int edge_reload_start(struct edge_reload *r);
/* Any thread; does not wait. All that ask during a reload are served by one more. */
void edge_reload_ask(struct edge_reload *r);
/* Any thread. The caller releases it. */
struct edge_generation *edge_reload_newest(struct edge_reload *r);
/* Any thread; call it before the workers are drained. No reload changes anything afterwards. */
void edge_reload_stop(struct edge_reload *r);
/* After edge_reload_stop, when nobody else uses the certificates. Waits for the thread, and frees all.
 * False: the thread hangs, as in a pipe or a network drive. It still uses the configuration and the
 * libraries, so the process must end by _exit(). */
__attribute__((warn_unused_result)) bool edge_reload_close(struct edge_reload *r);

#endif
