/* SPDX-License-Identifier: Apache-2.0
 * Seeding: fills the data directory of a node from the other nodes of its cluster, which are
 * running. For a node that lost its disk, that is new, or that is further behind than the leader's
 * log reaches. The other side is seed_server.h; what both say is in seed_messages.h.
 *
 *   find the cluster
 *   ──> copy the state of one node            seed_fetch.h, resumable
 *   ──> apply the entries after it            seed_verify.h
 *   ──> compare the result with other nodes
 *   ──> copy a usage store that reaches as far
 *   ──> make the vote: only now it is a node's directory
 *
 * The running node then fetches the entries before the copy (history.h).
 *
 * Why it is safe (F43):
 * - The node may have forgotten a vote, and entries that it acknowledged. So seeding begins only
 *   when a leader of the highest known term answers, and so many others that every majority in
 *   which this node may have taken part is represented. It ends when the node holds all that was in
 *   the leader's log then, and that is committed.
 * - The new vote says that the node voted for itself in that term. So it cannot vote for two nodes
 *   in one term.
 * - The state comes from one node and the later entries from another. The state machine applies
 *   them. The result (position, chain and a digest of all records) must be equal on so many further
 *   nodes that they are a majority together with the first.
 *
 * An interrupted seeding continues where it was, also in a new process. If the source no longer has
 * the copy, a new one is fetched. Runs on the main thread of a command and blocks.
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_NODE_H
#define HOLDFAST_LEDGER_COPY_SEED_NODE_H

#include "ledger/copy/seed_messages.h"
#include "ledger/copy/watch.h"
#include "ledger/store/vote_store.h"

enum { SEED_OTHERS_MAX = 8 };

/* How other nodes are reached: seed_client.h, or a test. */
struct seed_link {
    void *ctx;
    /* 0 with the answer, whose views are valid until the next call; or a negative code with its
     * cause. */
    int (*ask)(void *ctx, uint64_t node, const struct proto_seed_ask *ask,
               struct proto_seed_answer *answer, struct store_why *why);
    void (*pause)(void *ctx); /* a moment before something is asked again */
};

struct seed_config {
    const char *data;                 /* the directory to fill */
    struct node_identity id;          /* of the node that is seeded */
    uint64_t others[SEED_OTHERS_MAX]; /* all other nodes of the cluster */
    unsigned n_others;
    uint64_t segment_bytes; /* of the log; 0: the default */
    uint64_t incarnation;   /* higher than any this node has had: seconds since 1970 */
    uint32_t chunk_bytes;   /* of the state, in one answer; 0: SEED_CHUNK_MAX */
    unsigned patience;      /* how often something is asked again before it fails; 0: 300 */
    bool usage;             /* the node keeps usage */
    struct seed_link link;
    const struct copy_watch *watch; /* NULL: nobody watches */
    /* Something is missing and will be asked for again. why: what. Returns false to give up. ctx:
     * of watch. May be NULL. */
    bool (*on_waiting)(void *ctx, const char *why);
};

struct seed_facts {
    uint64_t source, leader; /* nodes */
    uint64_t copied;         /* log index of the copy */
    uint64_t index;          /* where the state stands now */
    struct proto_hash chain;
    unsigned witnesses; /* nodes whose state was equal, without the source */
    uint64_t bytes;     /* of the copy */
    bool resumed;
    struct store_why gap; /* why reports will have a gap; "": they will have none */
};

/* How many of the other nodes must have the ledger and answer. */
unsigned seed_nodes_needed(unsigned n_others);

/* -EEXIST: the directory is a node's already, or holds something else. -EAGAIN: there is no leader,
 * too few nodes answer, or one stopped answering: run it again. -ECANCELED: interrupted, or given
 * up: run it again. -EUCLEAN: the nodes contradict each other; all that was fetched is deleted.
 * -EIO and others: the disk of this node. */
__attribute__((warn_unused_result)) int seed_node(const struct seed_config *config,
                                                  struct seed_facts *out, struct store_why *why);

#endif
