/* SPDX-License-Identifier: Apache-2.0
 * A node that was put back to an old copy of its disk has forgotten votes and entries. If it voted
 * again, it could elect a leader that lacks an acknowledged command.
 *
 * Finding it (pump_witness.c). Each node remembers of every other one the highest term, and the last
 * committed entry that it had stored. No crash and no truncation takes these from a node. The rows
 * travel in every notice, so followers learn what the leader knows. A node compares its own row with
 * its disk before it acts on the message. A node that was removed is no witness: it may remember an
 * earlier member with the same id. A node that joins knows the members only from the leader's rows.
 *
 * Coming back (pump_gone_back.c):
 *
 *   SOUND --a row is ahead of the disk--> ASKS --enough others have answered--> CATCHES_UP
 *     ^                                    ^                                        |
 *     |                                    '------ a start with the mark on disk    |
 *     '--------------- it has applied what a leader of a later term held <----------'
 *
 * ASKS: it takes part in nothing. Enough others are so many that one of them was in each majority in
 *   which this node may have been. So their highest term is at least any in which it has counted.
 *   It goes one term beyond that, and votes for itself there. The leader steps down, and with it
 *   goes what that one still counted on this node.
 * CATCHES_UP: it stores and acknowledges entries. It neither votes nor stands. There is one
 *   exception, or the cluster would never elect again: if the sound nodes are no majority, and all
 *   nodes have answered, it supports the one with the newest log of all.
 *
 * After each start a node gives a witness time to speak. Until it hears a leader, it votes only when
 * all others have answered or GONE_BACK_WAIT has passed. Up to GONE_BACK_CARE it supports only the
 * newest log among the nodes that still answer. Both only delay an election.
 *
 * The question is a request for a pre-vote with an empty log. Every version answers it.
 */
#ifndef HOLDFAST_LEDGER_RAFT_GONE_BACK_H
#define HOLDFAST_LEDGER_RAFT_GONE_BACK_H

#include <stdbool.h>
#include <stdint.h>

enum { GONE_BACK_WAIT = 4, GONE_BACK_CARE = 10 }; /* election timeouts after a start */
enum { GONE_BACK_SILENT = 2 };                    /* election timeouts without a message */

enum gone_back_phase { GONE_BACK_SOUND, GONE_BACK_ASKS, GONE_BACK_CATCHES_UP };

struct gone_back {
    enum gone_back_phase phase;
    uint64_t found;     /* how often, since the start */
    uint64_t term;      /* the highest in which the others have seen it */
    uint64_t goal;      /* the entry that it must apply ... */
    uint64_t goal_term; /* ... by the leader of this term; 0: none was heard yet */
    bool starting;      /* no leader was heard since the start */
    uint64_t started_ms, ask_ms;
};

#endif
