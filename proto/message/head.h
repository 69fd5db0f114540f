/* SPDX-License-Identifier: Apache-2.0
 * Lets an org prove that a charge is part of the ledger's history (F59). About every hour, the
 * ledger writes a *head*: one hash over everything that it has decided since the previous head. A
 * short Merkle path proves that a head includes a given charge. docs/guides/proofs.md has the formats.
 *
 * A head contains the root of a Merkle tree (RFC 9162, section 2.1) with two kinds of leaves. An
 * *entry* leaf stands for one log entry. An *ending* leaf stands for one hold (the money set aside
 * for a call) that the ledger has ended by timeout. In the formulas, `chain` is the running hash of
 * the log, | concatenates, and be32 and be64 are big-endian integers:
 *
 *   entry  = SHA-256(00 | 01 | be64 time | chain after the entry)
 *   ending = SHA-256(00 | 02 | be64 time | be64 index | org | hold | be64 cost | be64 fee)
 *   node   = SHA-256(01 | left | right)
 *   head   = SHA-256(04 | cluster | be32 number | be64 first | be64 last | be64 time | root |
 *                    hash of the head before)
 *
 * A timed-out hold gets its own leaf, so that its proof needs no data of other orgs. (`chain` mixes
 * that hold with the holds of other orgs.) `time` in the formulas is wall-clock time. In contrast,
 * `chain` uses only the ledger's own clock, which never goes back.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_HEAD_H
#define HOLDFAST_PROTO_MESSAGE_HEAD_H

#include "proto/wire/fields.h"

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

/* The command head_close makes the ledger write a head as soon as it has applied the log entry with
 * this command, without waiting until the next hourly head is due. The command names no org. Its
 * result is OK, without a body. */
#define PROTO_FIELDS_head_close(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(head_close)

/* Returns the hash of all fields of the head except `hash`. The result is the value that belongs in
 * head->hash. */
struct proto_hash proto_head_hash(const struct proto_head_row *head);

struct proto_ending {
    int64_t time_us;
    uint64_t index;
    struct proto_uuid org, hold;
    /* The org was charged this cost and this fee for the timed-out hold. Both are 0 if the org's
     * settings waive the charge for such holds. */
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

/* Appends a leaf to the tree. Pass NULL as `path` unless you need a Merkle path. To build the path
 * of one leaf, set path->leaf to that leaf's position. Pass `path` when you add that leaf and every
 * later leaf. Finally, pass `path` once to proto_tree_root. */
void proto_tree_add(struct proto_tree *t, struct proto_hash leaf, struct proto_path *path);
/* Returns the root hash. The tree must not be empty. */
struct proto_hash proto_tree_root(const struct proto_tree *t, struct proto_path *path);
/* Returns the root hash that results from following the path up from `leaf`. */
struct proto_hash proto_path_follow(const struct proto_path *path, struct proto_hash leaf);

#endif
