/* SPDX-License-Identifier: Apache-2.0
 * The edge processes that a keeper has besides the serving one (proto/base/hand_over.h): at most
 * one successor, which a reload has started, and the old processes that finish their calls.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_KEEPER_EDGES_H
#define HOLDFAST_TOOLS_CTL_SETUP_KEEPER_EDGES_H

#include "proto/base/hand_over.h"
#include "tools/ctl/host/child.h"

/* Zero-initialise this struct. */
struct keeper_edges {
    bool is_reload_due;
    pid_t successor; /* 0: none */
    int channel;     /* The successor reports its progress here. */
    char progress;   /* The last byte of those reports, or 0. */
    /* An edge that is started after a crash does not know the earlier old processes, so there can
     * be more than an edge allows. At HAND_OVER_OLD_MAX more, no successor is started. */
    pid_t old[2 * HAND_OVER_OLD_MAX];
    unsigned n_old;
};

enum keeper_outcome {
    KEEPER_PENDING,
    KEEPER_CHECKED,  /* The files are valid, and the serving edge needs a SIGHUP. */
    KEEPER_FAILED,   /* The serving edge goes on unchanged. */
    KEEPER_REPLACED, /* The successor has become the serving edge. */
    KEEPER_IN_DOUBT, /* The successor has died, and the edge may or may not have retired. */
};

/* Starts `child` as the successor of the process `serving`. Returns its ID, or -1 with errno. */
pid_t keeper_edges_start_successor(struct keeper_edges *e, struct child child, pid_t serving);
/* `status` is the successor's exit status, or -1 while it runs. After any outcome but
 * KEEPER_PENDING, there is no successor. */
enum keeper_outcome keeper_edges_outcome(struct keeper_edges *e, int status);
/* Both ignore a process that does not apply: the ID 0, or one that is not listed. */
void keeper_edges_add_old(struct keeper_edges *e, pid_t pid);
void keeper_edges_forget_old(struct keeper_edges *e, pid_t pid);
/* Sends the signal to all these processes. A successor counts as an old process from then on. */
void keeper_edges_stop(struct keeper_edges *e, int number);

#endif
