/* SPDX-License-Identifier: Apache-2.0
 * A node has *gone back* if its disk was rolled back to an old copy. It has then forgotten votes
 * and log entries. If it voted again, it could elect a leader that lacks an acknowledged command.
 *
 * Detection (pump_witness.c): Each node acts as a *witness* of its peers. For every peer it keeps a
 * *row* with two values: the peer's highest Raft term, and the index of the last committed entry
 * that the peer had stored. Neither a crash nor a log truncation can lower these values. Every
 * message carries the sender's rows, so followers learn what the leader knows. Before a node
 * handles a message, it compares the message's row about itself with its own disk. Rows sent by a
 * node that was removed from the cluster are ignored, because they may describe an earlier node
 * that had the receiver's id. A joining node learns which nodes are in the cluster only from the
 * leader's rows.
 *
 * Detection can fail if the witnesses are down, were replaced, or were killed within a second of
 * seeing the newer data; if the lost entries were not committed; or if the copy is of a leader and
 * includes its memory.
 *
 * Recovery (pump_gone_back.c): A node is in one of three phases.
 *  - SOUND is normal operation. The node enters ASKS if a row shows a term or an entry that its
 *    disk no longer has.
 *  - In ASKS, the node finds out which terms it may have forgotten. It enters CATCHES_UP when
 *    enough other nodes have answered.
 *  - In CATCHES_UP, the node receives the log from a leader of a later term. It returns to SOUND
 *    when it has applied that leader's entries. If the node restarts before that, a marker file on
 *    its disk makes it begin again in ASKS.
 *
 * In ASKS, the node takes no part in Raft, and asks the others for their terms. It needs an answer
 * from at least one node of every majority that it may have been part of. The highest reported term
 * is then at least as high as any term in which the node counted towards a majority. The node moves
 * to the term after the highest one, and votes for itself. The new term makes the leader step down,
 * and discard this node's old acknowledgements.
 *
 * In CATCHES_UP, the node stores and acknowledges entries, but neither votes nor becomes a
 * candidate. One exception keeps elections possible: if the SOUND nodes are not a majority, and all
 * nodes have answered, the recovering node supports the election of the node with the newest log.
 *
 * A node that has just started cannot know yet whether it has gone back. So it follows two rules
 * until it hears from a leader. The rules can delay an election, but cannot prevent it:
 *  - For the first GONE_BACK_WAIT election timeouts, the node votes only if all other nodes have
 *    told it their state.
 *  - For the first GONE_BACK_CARE election timeouts, it votes only for the node with the newest log
 *    among those that still answer.
 *
 * To ask another node for its state, a node sends a Raft pre-vote request that claims an empty log.
 * Such a request cannot win a vote, and every release of Holdfast answers it.
 */
#ifndef HOLDFAST_LEDGER_RAFT_GONE_BACK_H
#define HOLDFAST_LEDGER_RAFT_GONE_BACK_H

#include <stdbool.h>
#include <stdint.h>

/* These are the two periods after a node's start in which its voting is restricted (see the top of
 * this file). Both are measured in election timeouts. */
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
