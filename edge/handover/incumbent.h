/* SPDX-License-Identifier: Apache-2.0
 * The serving edge's side of a hand-over (channel.h). A thread answers one successor at a time, and
 * watches the old processes that still finish their calls. Once this process is an old one itself,
 * the thread waits for news of reloads. All callbacks run on that thread.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_INCUMBENT_H
#define HOLDFAST_EDGE_HANDOVER_INCUMBENT_H

#include "edge/base/config.h"
#include "edge/handover/channel.h"
#include "proto/base/hand_over.h"

#include <pthread.h>
#include <semaphore.h>

struct edge_generation;
struct edge_metrics;
struct metrics_reloads;

struct handover_incumbent {
    /* The caller sets the following fields before handover_incumbent_start. */
    const struct edge_config *config; /* as it was read at the start */
    const char *identity;
    struct edge_metrics *const *workers;
    unsigned n_workers;
    struct metrics_reloads *reloads; /* A failed hand-over counts as a failed reload. */
    struct handover_peer old[HAND_OVER_OLD_MAX];
    unsigned n_old;
    /* Returns a reference to the generation that serves, which the incumbent releases. */
    struct edge_generation *(*newest)(void *arg);
    /* Closes all listeners soon, and lets the calls finish. It is called at most once. */
    void (*on_retire)(void *arg);
    /* This process has retired, and the serving one has been reloaded since. */
    void (*on_reloaded)(void *arg);
    /* Another process has ended, and may have left a journal. `state_dir` is "" if unknown. */
    void (*on_ended)(void *arg, const char *state_dir);
    void *arg;
    /* Any thread sets this field when the edge is told to stop. Successors are then refused. */
    _Atomic bool is_stopping;
    /* The remaining fields are private to incumbent.c. */
    pthread_t thread;
    sem_t may_begin;
    int listener, wake, reloaded; /* The last two are eventfds. */
    int successor;                /* -1: none is connected */
    bool has_offered;             /* The successor has the listeners. */
    bool has_retired;
};

/* Starts the thread. Returns 0 or a negative errno. If only the socket cannot be opened, that is
 * logged, and the edge runs without the ability to hand over. */
__attribute__((warn_unused_result)) int handover_incumbent_start(struct handover_incumbent *in);
/* Unblocks the thread. Call it after handover_finish, because the old process rejects
 * HANDOVER_RELOADED until it has retired. */
void handover_incumbent_begin(struct handover_incumbent *in);
/* Lets the thread tell the old processes of a reload. Any thread may call this. */
void handover_incumbent_note_reload(struct handover_incumbent *in);
/* Ends the thread. The connection to a successor stays open until the process ends. */
void handover_incumbent_stop(struct handover_incumbent *in);

#endif
