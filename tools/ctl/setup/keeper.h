/* SPDX-License-Identifier: Apache-2.0
 * Keeps the node and the edge of a place running, as their units do. One keeper a place. One thread.
 *
 * From keeper_open() on, SIGTERM, SIGINT, SIGHUP and SIGCHLD are blocked, and wait until
 * keeper_watch() or keeper_keep() takes them. So they also reach a process 1.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_KEEPER_H
#define HOLDFAST_TOOLS_CTL_SETUP_KEEPER_H

#include "tools/ctl/setup/child.h"
#include "tools/ctl/setup/place.h"

enum keeper_part { KEEPER_NODE, KEEPER_EDGE, KEEPER_PARTS };

struct keeper {
    const struct place *place;
    int lock;     /* 0: the keeper is not open */
    int captured; /* the children's output; 0: they write where this process does */
    bool json;    /* standard output is not for the children */
    bool stop;    /* a signal has asked for it */
    struct keeper_child {
        pid_t pid;           /* 0: it does not run */
        int status;          /* of its last end */
        uint64_t started_ms; /* 0: never */
        uint64_t again_ms;   /* when it is started again; 0: it is not */
        unsigned pause_ms;
    } child[KEEPER_PARTS];
};

/* Whether another keeper runs the programs of this place. */
bool keeper_is_taken(const struct place *p);
/* Fails if it does. quiet: the children's output is shown only in an error. */
int keeper_open(struct ctl *c, struct keeper *k, const struct place *p, bool quiet);
/* Does nothing if the place has no configuration for that part. */
void keeper_start(struct keeper *k, enum keeper_part part);
/* Waits a moment for what was started. Fails if a child has ended, or a signal says stop. */
int keeper_watch(struct ctl *c, struct keeper *k);
/* Starts children again when they end, until a signal says stop. Fails when it is of no use. */
int keeper_keep(struct ctl *c, struct keeper *k);
/* Drains the edge, then stops the node. The keeper need not be open. */
void keeper_close(struct keeper *k);

#endif
