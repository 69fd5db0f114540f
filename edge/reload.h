/* SPDX-License-Identifier: Apache-2.0
 * Reloads the gateway's configuration without a restart. Each loaded version of the configuration
 * is called a generation.
 *
 * On SIGHUP, the reload thread reads the configuration file and all files named in it, and compiles
 * the guardrail patterns. The thread waits until each new provider credential has its first access
 * token. If all of that succeeds, the thread applies the new generation:
 *
 * - The API port, the web port and the ledger clients get the new TLS certificates
 *   (proto/net/keyring.h).
 * - Each worker thread gets a "view", which is its own handle on the new generation
 *   (edge/exchange/generation.h).
 * - Each background service (edge/service/service.h) takes its reloadable settings from its
 *   worker's view. The courier gets a copy of its section.
 *
 * The same thread loads each new version of the shared providers (edge/shared/loader.h). That makes
 * a generation with the configuration of the last good reload, and reads no file.
 *
 * An edge that drains can still get calls on its open connections. So it ignores SIGHUP, but goes on
 * loading the shared providers until its workers close.
 *
 * All other settings keep their values from startup; if one has changed, a warning names it. Every
 * second, the reload thread also rereads the tokens with which the background services authenticate
 * to the ledger (edge/service/token.h).
 */
#ifndef HOLDFAST_EDGE_RELOAD_H
#define HOLDFAST_EDGE_RELOAD_H

#include "edge/exchange/generation.h"
#include "edge/shared/loader.h"
#include "edge/target/renewer.h"
#include "edge/tls/certificates.h"
#include "proto/metrics/reloads.h"

#include <pthread.h>

struct edge_worker;

struct edge_reload {
    /* The caller sets the following fields before edge_reload_start. */
    const char *path;
    struct edge_config *config; /* This is the configuration that was read at startup. */
    struct edge_certificates certificates;
    struct edge_worker *const *workers;
    unsigned n_workers;
    struct courier *courier; /* This is NULL if the edge has none. */
    /* Called after a successful reload, with `mutex` held, and never after edge_reload_drain. */
    void (*on_applied)(void *arg);
    void *arg;
    /* This is the newest generation. After the reload thread has started, `mutex` guards this
     * pointer. */
    struct edge_generation *generation;
    /* The renewer is the thread that renews the providers' credentials. The pointer is NULL until a
     * credential needs renewal. */
    struct edge_renewer *renewer;
    /* The loader is in use only if `config` has a providers_key. */
    struct edge_loader loader;
    /* These metrics count the reloads. Any thread may read them. */
    struct metrics_reloads counts;
    /* The remaining fields are private to reload.c. */
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t wake;
    _Atomic bool asked, polled, draining, stopped;
    /* The calls of edge_reload_catch_up, and those whose work the thread has done. */
    _Atomic unsigned catch_ups_asked, catch_ups_done;
};

void edge_reload_init(struct edge_reload *r);
/* Makes the first generation from r->config, with the shared providers if the ledger answers in
 * time. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_reload_first(struct edge_reload *r, unsigned workers);
/* Starts the reload thread. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_reload_start(struct edge_reload *r);
/* Requests a reload, from any thread, without waiting. Requests that arrive during a reload are
 * combined into one further reload. */
void edge_reload_ask(struct edge_reload *r);
/* Returns a reference to the newest generation, which the caller must release. Any thread may
 * call this. */
struct edge_generation *edge_reload_newest(struct edge_reload *r);
/* From now on, edge_reload_ask has no effect. Call it, from any thread, before the workers are
 * drained. */
void edge_reload_drain(struct edge_reload *r);
/* After a hand-over: takes the providers and routes from the files that a successor has read, and
 * waits briefly for that. It logs no failure, because this program may be too old for those files. */
void edge_reload_catch_up(struct edge_reload *r);
/* Prevents any further generation from taking effect. Call it, from any thread, before the first
 * worker closes. */
void edge_reload_stop(struct edge_reload *r);
/* Joins the thread and frees everything. Call it after edge_reload_stop, when the certificates are
 * no longer in use. Returns false if the thread is stuck, for example while reading a file on a
 * network drive; then the process must end with _exit(). */
__attribute__((warn_unused_result)) bool edge_reload_close(struct edge_reload *r);

#endif
