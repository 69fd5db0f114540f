/* SPDX-License-Identifier: Apache-2.0
 * Finds out that this node's disk is slow or hangs, and whether another node should lead. A leader
 * answers only what it has stored itself, and its heartbeats need no disk. So without these rules,
 * one bad disk would stop the cluster. They are functions of the view, and do no I/O.
 *
 * Every node times the writes of its log, and tells the others while it is *ill*:
 *
 *   well --- slow writes in close succession have taken SLOW_DISK_ILL_MS together ---> ill
 *     ^                                                                                 |
 *     '--------- a write is quick, and none was slow for SLOW_DISK_WELL_MS <------------'
 *
 * An ill node lets the others stand for election first, and they prefer other heirs.
 *
 * An ill leader does not know yet that the other disks are better: they may have stopped a moment
 * after its own. So it proposes an empty entry, the *probe*. It hands over if a majority that does
 * not include itself stores the probe quickly, and its own disk takes several times as long. Only
 * Raft's acknowledgements are used, so the followers may run any version.
 *
 * An idle leader also proposes probes while any node is ill, so that the node can become well. A
 * healthy cluster writes none. If its leader's disk hangs, the next command reveals that.
 *
 * A disk may also block the node's loop: in the flush of a vote, in statvfs, or in a page fault.
 * Then the heartbeats stop, and the followers begin a usual election.
 */
#ifndef HOLDFAST_LEDGER_NODE_SLOW_DISK_H
#define HOLDFAST_LEDGER_NODE_SLOW_DISK_H

#include "ledger/node/view.h"

enum {
    SLOW_DISK_WRITE_MS = 250, /* A write that takes this long is slow. */
    SLOW_DISK_GAP_MS = 1000,  /* Quick writes for this long end a succession of slow ones. */
    SLOW_DISK_ILL_MS = 1500,
    SLOW_DISK_WELL_MS = 10000,
    SLOW_DISK_FACTOR = 4,      /* Equal disks differ by up to 2, as a write may wait for another. */
    SLOW_DISK_PROBE_MS = 1000, /* Least time between two probes */
    SLOW_DISK_IDLE_MS = 2000,  /* Time without a write, after which a leader is idle */
    SLOW_DISK_LOOK_MS = 100,   /* The node wakes this often while a write is under way. */
    SLOW_DISK_YIELDS = 3,      /* Election timeouts for which an ill candidate asks for no vote */
};

struct slow_disk {
    bool ill;
    uint64_t looked_ms; /* Time of the last slow_disk_watch */
    /* One write at a time is timed. */
    uint64_t index;     /* Its last entry; 0: no write is under way. */
    uint64_t waited_ms; /* Its duration so far */
    uint64_t wrote_ms;  /* When the write before it ended */
    struct {
        uint64_t at_ms;      /* When a slow write was last under way */
        uint64_t longest_ms; /* The longest write since the node was last free of slow ones */
        uint64_t sum_ms;     /* Duration of the finished writes of this succession */
    } slow;
    struct {
        uint64_t index; /* 0: no probe is being judged. */
        uint64_t term, sent_ms;
        uint64_t verdict_ms; /* Our disk must have it by then; 0: the others do not have it yet. */
    } probe;
};

/* Call this after each change of the view, and at slow_disk_due_ms (UINT64_MAX: never). */
void slow_disk_watch(struct slow_disk *d, const struct view *v);
uint64_t slow_disk_due_ms(const struct slow_disk *d);

/* Returns whether to propose an empty entry now. slow_disk_probed must follow, also if none could
 * be proposed. The last entry of the log then serves as the probe. */
bool slow_disk_wants_probe(const struct slow_disk *d, const struct view *v);
void slow_disk_probed(struct slow_disk *d, const struct view *v);
/* Judges the probe. Returns the node that should lead instead of this one, or 0. */
uint64_t slow_disk_heir(struct slow_disk *d, const struct view *v, unsigned election_timeout_ms);

/* Returns whether this node may ask for votes. An ill node may do so only late, but it must in the
 * end: it may be the only one whose log can win. So the wait does not begin again when another
 * node's hopeless election makes this one a follower. */
bool slow_disk_may_stand(const struct slow_disk *d, const struct view *v,
                         unsigned election_timeout_ms);

#endif
