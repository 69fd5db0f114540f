/* SPDX-License-Identifier: Apache-2.0
 * Reports the faults of a node that is still running and answering. Each fault has a one-word name,
 * and a text with the cause and the fix. `holdfastctl status` shows the worst fault as the node's
 * state, and the metric holdfast_ledger_fault shows all of them. A new fault needs a row in
 * NODE_FAULTS, and a rule in holdfast-alerts.yml.
 */
#ifndef HOLDFAST_LEDGER_NODE_FAULTS_H
#define HOLDFAST_LEDGER_NODE_FAULTS_H

#include "proto/message/envelope.h"

/* The faults are listed from the most severe to the least severe. */
#define NODE_FAULTS(X)                                                                             \
    X(two_ledgers)                                                                                 \
    X(stalled)                                                                                     \
    X(gone_back)                                                                                   \
    X(duplicate)                                                                                   \
    X(map_full) X(old_nodes) X(slow_disk) X(usage_damaged) X(usage_failing) X(unarchived)

enum fault {
#define X(word) FAULT_##word,
    NODE_FAULTS(X)
#undef X
        FAULT_COUNT
};

enum { FAULT_STALLED_MS = 5000 /* A log write that takes this long is a fault. */ };

/* This is a fault's severity. Its numeric value is sent in the node's status.
 *   FAULT_NOTE     The node still counts as healthy.
 *   FAULT_UNWELL   The node counts as unhealthy.
 *   FAULT_CAUSE    The fault may also explain why the node lags or has no leader. So the status
 *                  shows the fault instead of that symptom. */
enum fault_weight { FAULT_NOTE, FAULT_UNWELL, FAULT_CAUSE };

struct faults {
    enum fault_weight weight[FAULT_COUNT];
    /* text[f] describes fault f. It is empty if the node does not have that fault. */
    char text[FAULT_COUNT][PROTO_REASON_MAX];
};

/* Tracks a stalled disk: writes are pending, but the log does not advance. `stored` is the index of
 * the last entry on disk, and has not changed since the time since_ms. */
struct stall {
    uint64_t stored, since_ms;
};

struct node;

const char *fault_word(enum fault which);
/* Records a fault with a printf-style text. A text that is too long is truncated, so put the
 * underlying error message last. */
__attribute__((format(printf, 4, 5))) void
faults_set(struct faults *f, enum fault which, enum fault_weight weight, const char *format, ...);
/* Checks whether writes to the log are making progress. Call it about once a second. */
void node_watch_log(struct node *n);
void node_faults(const struct node *n, struct faults *out);

#endif
