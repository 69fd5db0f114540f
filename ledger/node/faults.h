/* SPDX-License-Identifier: Apache-2.0
 * What is wrong with a node that runs and answers. Each fault has a word, and a text that names the
 * cause and the mend. `holdfastctl status` takes the first one for the node's state, and the metric
 * holdfast_ledger_fault has them all. A new one is a row here, and a rule in holdfast-alerts.yml.
 */
#ifndef HOLDFAST_LEDGER_NODE_FAULTS_H
#define HOLDFAST_LEDGER_NODE_FAULTS_H

#include "proto/envelope.h"

/* The worst comes first. */
#define NODE_FAULTS(X)                                                                             \
    X(stalled) X(gone_back) X(map_full) X(usage_damaged) X(usage_failing) X(unarchived)

enum fault {
#define X(word) FAULT_##word,
    NODE_FAULTS(X)
#undef X
        FAULT_COUNT
};

enum { FAULT_STALLED_MS = 5000 /* a write of the log that takes so long is a fault */ };

/* The number of its fact in the status. A note leaves the node well. A cause may be why the node is
 * behind or has no leader, so it is named in place of that. */
enum fault_weight { FAULT_NOTE, FAULT_UNWELL, FAULT_CAUSE };

struct faults {
    enum fault_weight weight[FAULT_COUNT];
    char text[FAULT_COUNT][PROTO_REASON_MAX]; /* "": the node does not have it */
};

/* Since when the log has stood at `stored` although writes were under way. */
struct stall {
    uint64_t stored, since_ms;
};

struct node;

const char *fault_word(enum fault which);
/* A text that is too long is cut, so the cause should come last. */
__attribute__((format(printf, 4, 5))) void
faults_set(struct faults *f, enum fault which, enum fault_weight weight, const char *format, ...);
/* To be called about once a second. */
void node_watch_log(struct node *n);
void node_faults(const struct node *n, struct faults *out);

#endif
