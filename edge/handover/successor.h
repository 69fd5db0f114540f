/* SPDX-License-Identifier: Apache-2.0
 * The new process's side of a hand-over (channel.h). The main thread calls these functions in the
 * order of their declarations. Each `error` gets the cause of a failure.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_SUCCESSOR_H
#define HOLDFAST_EDGE_HANDOVER_SUCCESSOR_H

#include "edge/handover/channel.h"
#include "proto/base/conf.h"
#include "proto/base/hand_over.h"

struct edge_metrics;

struct handover_successor {
    pid_t incumbent;
    int channel;    /* -1: The incumbent cannot hand over, or has retired. */
    int supervisor; /* The result goes to this descriptor. -1: It has been sent. */
    int signers;    /* For handover_signers_read. -1: The incumbent has sent none. */
    bool is_detached, incumbent_is_unready;
    bool name_is_taken; /* Another process listens under the name of the incumbent's socket. */
    struct handover_peer old[HAND_OVER_OLD_MAX]; /* The last one is the incumbent. */
    unsigned n_old;
};

/* Returns whether a supervisor has started this process for a reload. */
bool handover_is_requested(void);
/* Detaches the process if necessary, and connects to the incumbent. Call it before any thread
 * exists. The original process does not return: it exits with the result. From here on, a process
 * that does not get as far as handover_commit within a minute is killed. */
__attribute__((warn_unused_result)) bool handover_begin(struct handover_successor *s,
                                                        char error[BASE_CONF_ERROR]);
/* Returns 1 if this process has inherited the listeners and must take over, 0 if it has nothing to
 * do, and -1 on failure. */
__attribute__((warn_unused_result)) int
handover_ask(struct handover_successor *s, const char *identity, char error[BASE_CONF_ERROR]);
/* Waits until the workers could serve. If the incumbent cannot serve either, the wait is short and
 * always succeeds, because the new configuration may be the cure. */
__attribute__((warn_unused_result)) bool handover_await_workers(const struct handover_successor *s,
                                                                struct edge_metrics *const *workers,
                                                                unsigned n,
                                                                char error[BASE_CONF_ERROR]);
/* Tells the supervisor that this process is the edge. After a success, there is no way back. */
__attribute__((warn_unused_result)) bool handover_commit(struct handover_successor *s,
                                                         char error[BASE_CONF_ERROR]);
/* Retires the incumbent, waits until it accepts no more connections, and reports the success. */
void handover_finish(struct handover_successor *s);

/* Tells the incumbent why this process gives up. */
void handover_give_up(struct handover_successor *s, const char *cause);
/* Reports the exit status, unless handover_finish has reported a success. */
void handover_report(struct handover_successor *s, int status);

#endif
