/* SPDX-License-Identifier: Apache-2.0
 * A *head* (F59) is one hash over everything that the ledger has decided since the previous head.
 * The ledger writes one about every hour. A short Merkle path proves that a charge is covered by a
 * head. docs/proofs.md has the formats.
 *
 * A head has the root of a Merkle tree (RFC 9162, section 2.1) with two kinds of leaves:
 *
 *   entry  = SHA-256(00 | 01 | be64 time | chain after the entry)
 *   ending = SHA-256(00 | 02 | be64 time | be64 index | org | hold | be64 cost | be64 fee)
 *   node   = SHA-256(01 | left | right)
 *   head   = SHA-256(04 | cluster | be32 number | be64 first | be64 last | be64 time | root |
 *                    hash of the head before)
 *
 * An *ending* is a hold that the ledger has ended by timeout. It gets its own leaf, because the
 * log's hash chain mixes it with the holds of other orgs. The times here are wall-clock times,
 * while the chain uses only the ledger's clock.
 */
#ifndef HOLDFAST_PROTO_HEAD_H
#define HOLDFAST_PROTO_HEAD_H

#include "proto/fields.h"

/* This row describes one head. `cluster` is the UUID with which the ledger was first created. Heads
 * are numbered from 1. The head covers the log entries from `first` to `last`, and was written at
 * time_us. `previous` is the hash of the previous head, or all zero for the first head. */
#define PROTO_FIELDS_head_row(F)                                                                   \
    F(UUID, cluster, 0)                                                                            \
    F(U32, number, 0)                                                                              \
    F(U64, first, 0)                                                                               \
    F(U64, last, 0)                                                                                \
    F(I64, time_us, 0)                                                                             \
    F(HASH, root, 0)                                                                               \
    F(HASH, previous, 0)                                                                           \
    F(HASH, hash, 0)
PROTO_DECLARE(head_row)
/* These are values for the field `of` of the query `heads`. PROTO_HEADS_LATEST lists the newest
 * heads first. PROTO_HEADS_UNPOSTED lists only the heads that have not been published yet. */
enum { PROTO_HEADS_LATEST = 1, PROTO_HEADS_UNPOSTED = 2 };

/* head_close makes the ledger write a head at the end of this command's log entry, even if the hour
 * is not over. The command names no org. Its result is OK, without a body. */
#define PROTO_FIELDS_head_close(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(head_close)

/* Returns the hash of all fields of the head except `hash`. The result is the value that belongs in
 * head->hash. */
struct proto_hash proto_head_hash(const struct proto_head_row *head);

struct proto_ending {
    int64_t time_us;
    uint64_t index;
    struct proto_uuid org, hold;
    /* These amounts were charged. Both are 0 if the org's timed-out holds are waived. */
    int64_t cost, fee;
};
struct proto_hash proto_head_ending_leaf(const struct proto_ending *e);
struct proto_hash proto_head_entry_leaf(int64_t time_us, const struct proto_hash *chain);

/* ---- an append-only Merkle tree ---- */
enum { PROTO_TREE_HEIGHT = 32 };

/* The tree stores only its right edge: if bit k of `leaves` is set, edge[k] is the root of a
 * subtree with 2^k leaves. An all-zero struct is an empty tree. A tree holds fewer than 2^32
 * leaves. */
struct proto_tree {
    uint64_t leaves;
    struct proto_hash edge[PROTO_TREE_HEIGHT];
};

/* A Merkle path lists the sibling of each node from one leaf up to the root. */
struct proto_path {
    uint64_t leaf; /* This is the leaf's position, from 0. It is needed only to build the path. */
    uint32_t n;
    struct {
        bool left; /* The sibling is the left child. */
        struct proto_hash hash;
    } step[PROTO_TREE_HEIGHT];
};

/* Appends a leaf. `path` is NULL unless a Merkle path is wanted. To build one, set path->leaf, pass
 * the path when adding that leaf and every later one, and then pass it once to proto_tree_root. */
void proto_tree_add(struct proto_tree *t, struct proto_hash leaf, struct proto_path *path);
/* Returns the root hash. The tree must not be empty. */
struct proto_hash proto_tree_root(const struct proto_tree *t, struct proto_path *path);
/* Returns the root hash that results from following the path up from `leaf`. */
struct proto_hash proto_path_follow(const struct proto_path *path, struct proto_hash leaf);

#endif
