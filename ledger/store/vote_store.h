/* SPDX-License-Identifier: Apache-2.0
 * A node's identity, and what it must remember for consensus: term, vote, incarnation. It has a
 * small LMDB environment of its own, so that a vote never waits for a write of the log or the
 * state. Called by the loop thread. A failed save is final: a node that may have forgotten its vote
 * must not go on.
 */
#ifndef HOLDFAST_LEDGER_STORE_VOTE_STORE_H
#define HOLDFAST_LEDGER_STORE_VOTE_STORE_H

#include "ledger/store/why.h"
#include "proto/base/types.h"

/* Of the whole data directory. MIGRATED has the same layout: b675346 and de8a761 refuse the number. */
enum { VOTE_STORE_FORMAT = 1, VOTE_STORE_FORMAT_MIGRATED = 0x101 };

struct node_identity {
    struct proto_uuid cluster;
    uint16_t group;
    uint64_t node; /* > 0 */
};

struct node_vote {
    uint64_t term;
    uint64_t voted_for; /* 0: nobody */
    uint64_t incarnation;
};

struct vote_store;

/* DIR must not exist yet. */
__attribute__((warn_unused_result)) int vote_store_create(const char *dir,
                                                          const struct node_identity *id,
                                                          const struct node_vote *vote,
                                                          struct store_why *why);
/* Opens it and raises the incarnation by 1. -EXDEV: it is not of the cluster, group and node in
 * `want` (NULL: any). -ENOTSUP: a newer format. -EUCLEAN: damaged. */
__attribute__((warn_unused_result)) int vote_store_open(struct vote_store **out, const char *dir,
                                                        const struct node_identity *want,
                                                        struct store_why *why);
void vote_store_close(struct vote_store *s);
/* Reads a directory that may be in use, or a copy. Changes nothing. */
__attribute__((warn_unused_result)) int vote_store_peek(const char *dir, struct node_identity *id,
                                                        struct node_vote *vote,
                                                        struct store_why *why);

/* Gives it the format VOTE_STORE_FORMAT_MIGRATED. */
__attribute__((warn_unused_result)) int vote_store_mark_migrated(struct vote_store *s,
                                                                 struct store_why *why);

const struct node_vote *vote_store_vote(const struct vote_store *s);
__attribute__((warn_unused_result)) int vote_store_save(struct vote_store *s, uint64_t term,
                                                        uint64_t voted_for, struct store_why *why);
__attribute__((warn_unused_result)) int
vote_store_set_incarnation(struct vote_store *s, uint64_t incarnation, struct store_why *why);

#endif
