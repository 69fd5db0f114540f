/* SPDX-License-Identifier: Apache-2.0
 * Leaders whose chain is not the one that this log gives. An entry names the chain that its leader
 * had at an earlier entry. If it is another chain, the leader's state had diverged, or the log was
 * changed. A later leader, or the node's own state, decides which: a node does not write its state
 * while nodes disagree.
 *
 *   another chain is named
 *     ──(a leader of another term, or the state, has our chain there)──> disowned: it had diverged
 *     ──(the log ends)──> a mismatch: the log or that leader is wrong
 *
 * Pure.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_LEADERS_H
#define HOLDFAST_TOOLS_REPLAY_LEADERS_H

#include "proto/base/types.h"

enum { REPLAY_LEADERS_MAX = 16 }; /* one more is a mismatch */

struct replay_leader {
    uint64_t term;
    uint64_t first, last, entries;  /* entries that name another chain, and their number */
    uint64_t index;                 /* where the first of them names it */
    uint64_t most;                  /* the highest index where any of them does */
    uint64_t good;                  /* the log was confirmed up to here when the first one came */
    struct proto_hash ours, theirs; /* the chains at `index` */
    bool disowned;
};

struct replay_leaders {
    struct replay_leader of[REPLAY_LEADERS_MAX];
    unsigned n;
};

/* Entry `entry` of `term` names another chain at `index`. proven: the log is confirmed up to here.
 * false: there are too many such leaders. */
bool replay_leaders_contradict(struct replay_leaders *l, uint64_t entry, uint64_t term,
                               uint64_t index, uint64_t proven, const struct proto_hash *ours,
                               const struct proto_hash *theirs);
/* A leader of `term` has our chain at `index`; term 0: the node's state has it. */
void replay_leaders_confirm(struct replay_leaders *l, uint64_t term, uint64_t index);
/* The first leader that is not disowned; NULL: none. */
const struct replay_leader *replay_leaders_open(const struct replay_leaders *l);

#endif
