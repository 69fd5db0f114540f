/* SPDX-License-Identifier: Apache-2.0
 * The side of seeding that gives: answers the questions of a node that is being seeded
 * (seed_messages.h). A thread of its own does the work, one question at a time. The copy of the
 * state is the file DATA/seed-out/data.mdb, until it is closed or replaced, or the node ends.
 *
 * Completion: on_answer is called exactly once for each question that seed_server_ask took, on the
 * seed thread, also while it stops. Bound: SEED_WAITING_MAX questions wait; further ones are
 * refused.
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_SERVER_H
#define HOLDFAST_LEDGER_COPY_SEED_SERVER_H

#include "ledger/copy/seed_messages.h"
#include "ledger/store/log_store.h"
#include "ledger/store/state_store.h"
#include "ledger/store/vote_store.h"

enum { SEED_WAITING_MAX = 8 };

/* What consensus says when the question arrives; only the loop thread knows it. */
struct seed_standing {
    uint64_t term, leader, commit, last; /* as in seed_answer */
    bool firm;
    uint64_t commit_term;
};

struct seed_server_config {
    const char *data; /* the node's directory */
    struct log_store *log;
    struct state_store *state;
    struct node_identity id;
    void *ctx;
    /* How many bytes must stay free on a disk of total_bytes. No copy is made that leaves less,
     * because a node whose disk is full stops. NULL: 0. Seed thread. */
    uint64_t (*keep_free)(void *ctx, uint64_t total_bytes);
    /* answer: an encoded seed_answer, valid during the call; n 0: none. */
    void (*on_answer)(void *ctx, void *request, const void *answer, size_t n);
};

struct seed_server;

/* What config points to must outlive the server. Deletes the copy of an earlier process. */
__attribute__((warn_unused_result)) int seed_server_start(struct seed_server **out,
                                                          const struct seed_server_config *config);
/* Takes an encoded seed_ask; the bytes are copied. false: it is no question, or too many wait; then
 * on_answer is not called. */
bool seed_server_ask(struct seed_server *s, void *request, const void *bytes, size_t n,
                     const struct seed_standing *standing);
/* The node that asks; 0: it is no question. *digest: it asks for the digest. */
uint64_t seed_server_asker(const void *bytes, size_t n, bool *digest);
void seed_server_stop(struct seed_server *s); /* NULL: nothing */

/* For tests: answers one question on the calling thread. The answer's views are valid until the
 * next call. */
void seed_server_answer(struct seed_server *s, const struct proto_seed_ask *ask,
                        const struct seed_standing *standing, struct proto_seed_answer *answer);

#endif
