/* SPDX-License-Identifier: Apache-2.0
 * Free space on the nodes' disks. A node is short when the file system of its data directory has
 * less free than a bound, and stays short until a quarter more than the bound is free.
 *
 * The leader refuses new work (holds, and everything else that makes the ledger grow) while a node
 * is short and no majority is known to have space. Open holds can still be settled and released. A
 * leader that is short itself hands leadership to a node with space. Pure functions of the view.
 */
#ifndef HOLDFAST_LEDGER_NODE_DISK_SPACE_H
#define HOLDFAST_LEDGER_NODE_DISK_SPACE_H

#include "ledger/node/config.h"
#include "ledger/node/view.h"

enum {
    DISK_SPACE_EVERY_MS = 1000,    /* between two measurements */
    DISK_SPACE_FRESH_MS = 5000,    /* a node that was heard longer ago is not known to have space */
    DISK_SPACE_HEARD_MS = 500,     /* a new leader waits so long for the others' reports */
    DISK_SPACE_HANDOVER_MS = 5000, /* between two handovers for this reason */
    DISK_SPACE_TREND_HOURS = 6,    /* The pace of so many hours is extended ... */
    DISK_SPACE_AHEAD_HOURS = 72,   /* ... by so many, to see whether the disk fills up. */
};

struct disk_space {
    uint64_t free_bytes, total_bytes; /* of the last measurement */
    bool known, is_short;
    bool refuses;                  /* this node leads and takes no new work */
    uint64_t next_ms, handover_ms; /* of the next measurement; no handover before */
    bool fills;                    /* It will soon be short. */
    uint64_t trend_ms, trend_free; /* the measurement with which the present hours began */
    uint64_t trend_used;           /* bytes by which the hours before them have filled it */
};

/* Free bytes that a disk of that size must have. */
uint64_t disk_space_bound(const struct node_config *config, uint64_t total_bytes);
/* A new measurement. A change is logged. */
void disk_space_measured(struct disk_space *d, const struct node_config *config,
                         uint64_t free_bytes, uint64_t total_bytes);
/* Sets d->fills, after a measurement: less than twice the bound is free, or the trend reaches it. */
void disk_space_foresee(struct disk_space *d, const struct node_config *config, uint64_t mono_ms);
/* Leaves the growth up to the last measurement out of the trend. */
void disk_space_restart_trend(struct disk_space *d, uint64_t mono_ms);
/* Sets d->refuses. A change is logged. */
void disk_space_judge(struct disk_space *d, const struct view *v);
/* The node that should lead instead of this one, because this disk is short: a voter with space and
 * with every committed entry. 0: none, or no handover is due. */
uint64_t disk_space_heir(struct disk_space *d, const struct view *v);

#endif
