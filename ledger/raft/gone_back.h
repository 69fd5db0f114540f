/* SPDX-License-Identifier: Apache-2.0
 * A node has *gone back* if its disk was rolled back to an old copy. It has then forgotten votes
 * and log entries. If it voted again, it could elect a leader that lacks an acknowledged command.
 *
 * Detection (pump_witness.c): Each node acts as a *witness*. It keeps a row for every peer, with
 * the peer's highest term and the last committed entry that the peer had stored. Neither a crash
 * nor a log truncation can lower these numbers. Every message carries the rows, so followers learn
 * what the leader knows. Before a node handles a message, it compares the message's row about
 * itself with its own disk. Rows from a removed node are ignored, because they may describe an
 * earlier node with the same id. A joining node learns which nodes are in the cluster only from the
 * leader's rows.
 *
 * Recovery (pump_gone_back.c):
 *
 *   SOUND --a row is ahead of the disk--> ASKS --enough others have answered--> CATCHES_UP
 *     ^                                    ^                                        |
 *     |                                    '------ a start with the mark on disk    |
 *     '--------------- it has applied what a leader of a later term held <----------'
 *
 * In ASKS, the node takes no part in Raft, and asks the others for their terms. It needs enough
 * answers to overlap every majority that it may have been part of. The highest reported term is
 * then at least as high as any term in which the node counted towards a majority. The node moves to
 * the term after the highest one, and votes for itself. The new term makes the leader step down,
 * and discard this node's old acknowledgements.
 *
 * In CATCHES_UP, the node stores and acknowledges entries, but neither votes nor becomes a
 * candidate. One exception keeps elections possible: if the SOUND nodes are not a majority, and all
 * nodes have answered, the recovering node supports the election of the node with the newest log.
 *
 * After each start, a node waits in case a witness shows that the node has gone back. Until it
 * hears a leader, it votes only when all others have answered or GONE_BACK_WAIT has passed. Until
 * GONE_BACK_CARE has passed, it supports only the node with the newest log among those that still
 * answer. These two rules can delay an election, but cannot prevent it.
 *
 * A node asks the others by sending a pre-vote request with an empty log, which every release
 * answers.
 */
#ifndef HOLDFAST_LEDGER_RAFT_GONE_BACK_H
#define HOLDFAST_LEDGER_RAFT_GONE_BACK_H

#include <stdbool.h>
#include <stdint.h>

/* These two periods are counted in election timeouts from the node's start. */
enum { GONE_BACK_WAIT = 4, GONE_BACK_CARE = 10 };
/* A peer counts as silent after this many election timeouts without a message. */
enum { GONE_BACK_SILENT = 2 };

enum gone_back_phase { GONE_BACK_SOUND, GONE_BACK_ASKS, GONE_BACK_CATCHES_UP };

struct gone_back {
    enum gone_back_phase phase;
    uint64_t found; /* This counts the rollbacks detected since the node started. */
    uint64_t term;  /* This is the highest term in which the others have seen this node. */
    uint64_t goal;  /* The node has caught up once it has applied this entry. */
    /* goal_term is the Raft term of the leader whose message set `goal`. goal_term is 0 until the
     * node hears from a leader. */
    uint64_t goal_term;
    bool starting; /* The node has not heard from a leader since it started. */
    uint64_t started_ms, ask_ms;
};

#endif
