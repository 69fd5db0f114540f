/* SPDX-License-Identifier: Apache-2.0
 * What the steps of one run of seed_node() share: how far the run is, and how it asks other nodes.
 *
 *   seed_node.c    finds the cluster, chooses whose state to copy, and runs the two steps:
 *   seed_fetch.c   1. fetches a copy of the state; an interrupted run is resumed here
 *   seed_verify.c  2. applies the entries after the copy, and compares the result with other nodes
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_RUN_H
#define HOLDFAST_LEDGER_COPY_SEED_RUN_H

#include "ledger/copy/seed_node.h"
#include "ledger/store/log_store.h"

struct seed_run {
    const struct seed_config *config;
    unsigned patience; /* how often something is asked again before the run fails */
    struct seed_facts facts;
    /* The cluster, as the other nodes have just described it. */
    uint64_t there[SEED_OTHERS_MAX];  /* nodes that answered, highest commit index first */
    uint64_t commit[SEED_OTHERS_MAX]; /* of each of them */
    unsigned n_there;
    uint64_t term;    /* the highest that any of them knows */
    uint64_t log_end; /* last entry of the leader's log: the seeded node must hold it */
    /* The copy of the state. */
    uint64_t copy; /* its log index; 0: none was begun */
    uint64_t size; /* in bytes */
    struct proto_hash sum;
    bool installed;   /* it is DIR/state, and later entries may have been applied to it */
    unsigned attempt; /* how many sources were tried */
    /* The state after the last step. */
    uint64_t applied_term;
    struct proto_uuid genesis; /* the cluster that its genesis names */
};

/* false: interrupted. */
bool seed_run_report(const struct seed_run *r, const char *what, uint64_t done, uint64_t total);
/* Sets who asks, and sends the question. -EAGAIN: no answer, or the node refuses. -ESTALE: the copy
 * or the entries are not there any more. */
__attribute__((warn_unused_result)) int seed_run_ask(struct seed_run *r, uint64_t node,
                                                     struct proto_seed_ask *ask,
                                                     struct proto_seed_answer *answer,
                                                     struct store_why *why);
/* The same without a run. */
__attribute__((warn_unused_result)) int seed_ask(const struct seed_link *link,
                                                 const struct node_identity *asker, uint64_t node,
                                                 struct proto_seed_ask *ask,
                                                 struct proto_seed_answer *answer,
                                                 struct store_why *why);
/* Fills the page with the entries of an answer. They begin at index `first`, and follow an entry of
 * `term`. -EAGAIN: the answer has none. -EUCLEAN: it is damaged. */
__attribute__((warn_unused_result)) int seed_read_entries(const struct proto_seed_answer *answer,
                                                          uint64_t first, uint64_t term,
                                                          struct log_page *page,
                                                          struct store_why *why);
/* Waits for a moment before something is asked again. `why` says what is missing. -ECANCELED: the
 * caller does not want to wait any longer; `why` says so, too. */
__attribute__((warn_unused_result)) int seed_run_wait(const struct seed_run *r,
                                                      struct store_why *why);

#endif
