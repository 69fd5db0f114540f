/* SPDX-License-Identifier: Apache-2.0
 * One worker: a thread with a loop, an HTTP server, libcurl, a ledger client and the exchanges of
 * the connections that it accepted. Nothing moves between workers. They share the configuration,
 * its generations, the TLS context, the limits' refusals and the billed prefixes.
 *
 * The main thread makes and frees workers. Any thread may call edge_worker_drain.
 */
#ifndef HOLDFAST_EDGE_WORKER_H
#define HOLDFAST_EDGE_WORKER_H

#include "edge/base/config.h"

struct http_tls;
struct edge_billed;
struct edge_generation;
struct edge_journal_part;
struct edge_metrics;
struct edge_refusals;
struct edge_shared;
struct edge_view;
struct edge_worker;
enum { EDGE_EXIT_ABANDONED = 3 }; /* exit status: some holds could not be settled */

/* Listens. metrics: the worker counts there. refusals, billed: of all workers. They must outlive it. port 0:
 * chosen by the system. 0, or a negative errno with the cause in error. */
__attribute__((warn_unused_result)) int
edge_worker_new(struct edge_worker **out, const struct edge_config *config,
                struct edge_generation *generation, struct http_tls *tls,
                struct edge_metrics *metrics, struct edge_refusals *refusals,
                struct edge_billed *billed, uint16_t port, char error[BASE_CONF_ERROR]);
uint16_t edge_worker_port(const struct edge_worker *w);
/* Its /readyz then answers for all workers. all: their metrics. Call it before edge_worker_start. */
void edge_worker_know_all(struct edge_worker *w, struct edge_metrics *const *all, unsigned n);
/* Before the start. The worker calls this function on its own thread, when all workers have ended
 * their calls. After it has returned, nobody may call edge_worker_view or edge_worker_offer. */
void edge_worker_on_close(struct edge_worker *w, void (*on_close)(void *arg), void *arg);
/* Before the start, if the edge has a providers_key. Exactly one worker polls for new versions. */
void edge_worker_share(struct edge_worker *w, struct edge_shared *shared, bool polls);
/* Notes its holds there from now on. Call it before edge_worker_start. */
void edge_worker_use_journal(struct edge_worker *w, struct edge_journal_part *part);
/* Listens on the port of [web], too. Call it for one worker, before edge_worker_start. */
__attribute__((warn_unused_result)) int edge_worker_serve_web(struct edge_worker *w,
                                                              char error[BASE_CONF_ERROR]);
/* Before the start, for one worker: it logs the names that each new catalogue spells otherwise. */
void edge_worker_check_spelling(struct edge_worker *w);
/* Before the start: this worker sends the edge's reports, and frees the reporter. */
struct edge_reporter;
void edge_worker_report(struct edge_worker *w, struct edge_reporter *reporter);
/* Starts the thread. */
__attribute__((warn_unused_result)) int edge_worker_start(struct edge_worker *w);
/* A reload, from any thread, but not after edge_worker_drain. The first makes a view for this worker;
 * NULL: no memory. The second hands it over: each request that begins afterwards uses it. */
struct edge_view *edge_worker_view(const struct edge_worker *w, struct edge_generation *g);
void edge_worker_offer(struct edge_worker *w, struct edge_view *view);
/* Shuts down: fails /readyz, accepts no connections after drain_delay_ms, finishes and settles the
 * requests under way, ends. A second call ends at once. Call it for all workers. */
void edge_worker_drain(struct edge_worker *w);
/* Before the start, in a process on standby (proto/http/listeners.h): gives the worker one more
 * inherited socket. Returns 1, 0 if none is left, or a negative errno. */
__attribute__((warn_unused_result)) int edge_worker_take_spare(struct edge_worker *w);
/* A worker that was made on standby only loads prices and providers, until any thread calls this. */
void edge_worker_activate(struct edge_worker *w);
/* Returns whether the worker accepts calls and, if it reports, has told the leader so. Any thread. */
bool edge_worker_is_active(const struct edge_worker *w);
/* Another process has the listeners: closes them, and finishes the calls without haste
 * (proto/base/hand_over.h). It must not run at the same time as edge_worker_drain. */
void edge_worker_retire(struct edge_worker *w);
/* Waits for the thread's end. Returns how many holds were not settled. */
unsigned edge_worker_join(struct edge_worker *w);
/* After edge_worker_join, when nobody can call edge_worker_drain any more. */
void edge_worker_free(struct edge_worker *w);
/* Gives this worker the configured services whose on_web matches. edge_worker_serve_web does so for
 * those of the admin port. Call it for one worker, before the start. 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_worker_open_services(struct edge_worker *w,
                                                                  bool on_web);

/* This table lists every service that an edge can run. A NULL ends it. */
extern struct edge_service *const edge_services[];

#endif
