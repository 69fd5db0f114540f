/* SPDX-License-Identifier: Apache-2.0
 * A keeper supervises the node and the edge of an installation, in place of systemd. An
 * installation has at most one keeper. All functions run on one thread.
 *
 * keeper_open() blocks SIGTERM, SIGINT, SIGHUP and SIGCHLD, and keeper_watch() and keeper_keep()
 * receive them. So these signals also work if the keeper is process 1 of a container.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_KEEPER_H
#define HOLDFAST_TOOLS_CTL_SETUP_KEEPER_H

#include "tools/ctl/setup/child.h"
#include "tools/ctl/setup/place.h"

enum keeper_part { KEEPER_NODE, KEEPER_EDGE, KEEPER_PARTS };

struct keeper {
    const struct place *place;
    int lock; /* This is the descriptor of the lock file, or 0 if the keeper is not open. */
    /* This file descriptor captures the children's output. With 0, they share our own output. */
    int captured;
    bool json; /* If true, stdout is reserved for JSON, and the children write to stderr. */
    bool stop; /* This is true once a signal or keeper_close() has told the keeper to stop. */
    struct keeper_child {
        pid_t pid;           /* The pid is 0 while the child is not running. */
        int status;          /* The child last exited with this status. */
        uint64_t started_ms; /* The child last started at this time; 0 means never. */
        uint64_t again_ms;   /* The child restarts at this time; 0 means no restart. */
        unsigned pause_ms;
    } child[KEEPER_PARTS];
};

/* Returns whether another keeper already supervises this installation. */
bool keeper_is_taken(const struct place *p);
/* Locks the installation, and fails if another keeper holds the lock. If `quiet` is true, the
 * children's output is captured and appears only in an error message. */
int keeper_open(struct ctl *c, struct keeper *k, const struct place *p, bool quiet);
/* Starts the node or the edge, unless the installation has no configuration file for it. */
void keeper_start(struct keeper *k, enum keeper_part part);
/* Waits briefly for a signal. Fails if a child has exited, or on SIGTERM or SIGINT. */
int keeper_watch(struct ctl *c, struct keeper *k);
/* Restarts children that exit, until SIGTERM or SIGINT arrives. Fails if a child has a permanent
 * error, unless the other child can still serve in a cluster of several nodes. */
int keeper_keep(struct ctl *c, struct keeper *k);
/* Drains the edge, then stops the node. The keeper need not be open. */
void keeper_close(struct keeper *k);

#endif
