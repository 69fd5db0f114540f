/* SPDX-License-Identifier: Apache-2.0
 * Whether this node's state is that of the others. Nodes tell each other their hash chain with
 * every message, at an index that both have applied. Chains that differ once differ for ever after.
 * So the last comparison with a node counts; but an agreement counts only if its index is at or
 * after every known difference: an older one does not show which side is right.
 *
 *   SOUND --a chain differs--> DISPUTED --a majority, this node included, agrees--> SOUND
 *                                 |
 *                                 '--no majority can agree with this node--> MINORITY, for good
 *
 * A DISPUTED node decides and answers nothing. Where no majority can agree at all (two of two
 * differ, or all three), every node is a MINORITY. Because that is final, it takes new comparisons:
 * a node that differed may have been repaired since. It is compared once more when it is seen to
 * have restarted, and when another node begins to differ. quarantine.h has what follows from a
 * verdict. Pure; the loop thread's.
 */
#ifndef HOLDFAST_LEDGER_NODE_DIVERGENCE_H
#define HOLDFAST_LEDGER_NODE_DIVERGENCE_H

#include "ledger/node/view.h"
#include "proto/text/text.h"

enum divergence_verdict { DIVERGENCE_SOUND, DIVERGENCE_DISPUTED, DIVERGENCE_MINORITY };
enum divergence_with { DIVERGENCE_UNKNOWN, DIVERGENCE_AGREES, DIVERGENCE_DIFFERS };

/* How another node's chain compares with ours. */
struct divergence_peer {
    uint64_t id;       /* 0: free */
    uint64_t applied;  /* as it said last */
    uint64_t compared; /* index of the last comparison that counts */
    uint64_t parted;   /* lowest index at which it was seen to differ; 0: it agrees */
    bool again;        /* it differed; the next comparison decides whether it still does */
    enum divergence_with with;
    struct proto_hash ours, theirs; /* where it differs */
};

struct divergence {
    struct divergence_peer peer[PUMP_SERVERS_MAX];
    bool doubt;           /* an entry contradicted our chain ... */
    uint64_t doubt_index; /* ... here: only later comparisons count */
    struct proto_hash doubt_ours, doubt_theirs;
    enum divergence_verdict verdict;
};

/* What a peer said. ours: our chain at that index; NULL: no longer known. */
void divergence_heard(struct divergence *d, uint64_t peer, const struct notice *said,
                      const struct proto_hash *ours);
/* The leader of an entry had another chain at `index` than this node. */
void divergence_doubt(struct divergence *d, uint64_t index, const struct proto_hash *ours,
                      const struct proto_hash *theirs);
/* The index at which to tell the peer our chain: where it stands, if that is before `applied`. */
uint64_t divergence_index_for(const struct divergence *d, uint64_t peer, uint64_t applied);
/* The verdict by what was heard so far from nodes with a vote. Forgets nodes that have left. */
enum divergence_verdict divergence_judge(struct divergence *d, const struct view *v);
/* The node may decide and answer. */
bool divergence_sound(const struct divergence *d);
/* The node's chain agreed with ours at index `from` or later. */
bool divergence_agrees(const struct divergence *d, uint64_t peer, uint64_t from);
/* "at index 17: ours 3f..., node 2 has a0..." */
void divergence_print(const struct divergence *d, struct proto_text *t);

#endif
