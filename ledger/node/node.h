/* SPDX-License-Identifier: Apache-2.0
 * The deciding part of a ledger node, as an object: events in, effects out through struct node_io;
 * no thread, no clock, no I/O. The process (ledger/server) and the simulator run the same object.
 *
 * node.c drives: it gives each event to its owner, and acts on what the policies decide. They stand
 * in files of their own: view (what is known of the cluster), members, handover, divergence and
 * quarantine, clock_guard, disk_space, slow_disk, progress, trim, crowd, round. None of them calls
 * node.c.
 *
 * Order: node_open, node_start, then events; after the events in hand node_timers and node_propose,
 * and again at node_wait_ms from then. Once `failed` is set, nothing may be called but node_close:
 * `exit` is the process's exit code. One owner (the node's loop thread).
 */
#ifndef HOLDFAST_LEDGER_NODE_NODE_H
#define HOLDFAST_LEDGER_NODE_NODE_H

#include "ledger/node/node_state.h"

enum {
    NODE_STOP_MS = 1000,     /* a node that stops waits at most so long for another leader */
    NODE_WAIT_MAX_MS = 1000, /* the loop wakes up at least this often */
};

/* What io's disk holds, at a start. */
struct node_start {
    const struct state_meta *state;
    const struct log_recovered *log;
    uint64_t trail;          /* as struct node.trail; 0: TRIM_TRAIL. Simulated logs are short. */
    unsigned disable_guards; /* enum pump_guard: the simulator's mutations, never in a node */
};

/* The state machine from the checkpoint, and everything in memory. config must outlive the node.
 * Closed even after a failure. */
__attribute__((warn_unused_result)) int node_open(struct node *n, const struct node_config *config,
                                                  const struct node_io *io,
                                                  const struct node_start *start);
/* Consensus begins; it may already apply and send. */
__attribute__((warn_unused_result)) int node_start(struct node *n, struct pump_now now,
                                                   const struct node_start *start);
/* Requests must have been ended: node_drop_requests (answer.h). Entries that are being appended
 * belong to the node: nobody may write them any more. */
void node_close(struct node *n);

void node_on_message(struct node *n, struct pump_now now, const void *bytes, size_t len);
/* The connection to the peer was lost. */
void node_on_gone(struct node *n, struct pump_now now, uint64_t peer);
void node_on_persisted(struct node *n, struct pump_now now, uint64_t first, uint64_t last);
void node_on_checkpoint(struct node *n, struct pump_now now, uint64_t index);
void node_on_request(struct node *n, struct pump_now now, struct request *r);
/* Retention wants the log from `first` on. */
void node_on_wanted(struct node *n, struct pump_now now, uint64_t first);
/* A node that is being seeded asks something of us; digest: the hash of our state on disk. */
void node_on_seeding(struct node *n, struct pump_now now, uint64_t node, bool digest);
void node_on_stop(struct node *n, struct pump_now now);
void node_timers(struct node *n, struct pump_now now);
/* Everything that may become an entry now. */
void node_propose(struct node *n);
/* Proposes a small command in the operator's name, if an entry is possible now. Nobody gets its
 * result, so the caller repeats it until the state shows it. */
void node_propose_own(struct node *n, struct proto_command *c);
/* How long to wait for the next event, from the last one on. */
uint64_t node_wait_ms(const struct node *n);
/* The node stops, and leadership is somewhere else, or, alone, nothing is under way. */
bool node_may_end(const struct node *n);
void node_start_checkpoint(struct node *n);
/* To be called with its result after each event of consensus (pump.h). */
void node_pump_result(struct node *n, int rv);

#endif
