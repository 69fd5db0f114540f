/* SPDX-License-Identifier: Apache-2.0
 * Heads (F59): about once an hour, the ledger puts all that it has decided since the last head under
 * one hash. A short path then leads from one charge to that hash. docs/proofs.md has the formats.
 *
 * A head has the root of a Merkle tree (RFC 9162, section 2.1) with two kinds of leaves:
 *
 *   entry  = SHA-256(00 | 01 | be64 time | chain after the entry)
 *   ending = SHA-256(00 | 02 | be64 time | be64 index | org | hold | be64 cost | be64 fee)
 *   node   = SHA-256(01 | left | right)
 *   head   = SHA-256(04 | cluster | be32 number | be64 first | be64 last | be64 time | root |
 *                    hash of the head before)
 *
 * An ending is a hold that the ledger has ended by itself. The chain has these, too, but in one leaf
 * with the holds of other orgs. Times are times of day; the chain has only the clock.
 */
#ifndef HOLDFAST_PROTO_HEAD_H
#define HOLDFAST_PROTO_HEAD_H

#include "proto/fields.h"

/* cluster: of the genesis. number: counts from 1. first, last: the log's entries that it covers.
 * time_us: when it was made. previous: the hash of the head before; none for the first. */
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
/* As `of` in the query `heads`: the latest first; or those that no courier has posted yet. */
enum { PROTO_HEADS_LATEST = 1, PROTO_HEADS_UNPOSTED = 2 };

/* The entry with this command ends with a head, whether the hour is over or not. The result is OK,
 * without a body. It names no org. */
#define PROTO_FIELDS_head_close(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(head_close)

/* Of all other fields. */
struct proto_hash proto_head_hash(const struct proto_head_row *head);

struct proto_ending {
    int64_t time_us;
    uint64_t index;
    struct proto_uuid org, hold;
    int64_t cost, fee; /* charged; both 0 if the org waives such holds */
};
struct proto_hash proto_head_ending_leaf(const struct proto_ending *e);
struct proto_hash proto_head_entry_leaf(int64_t time_us, const struct proto_hash *chain);

/* ---- a tree that grows ---- */
enum { PROTO_TREE_HEIGHT = 32 };

/* Only its right edge: if bit k of `leaves` is set, edge[k] is the root of 2^k leaves. All zero: it
 * is empty. It takes fewer than 2^32 leaves. */
struct proto_tree {
    uint64_t leaves;
    struct proto_hash edge[PROTO_TREE_HEIGHT];
};

/* The way from one leaf to the root: the other child of each node, from below. */
struct proto_path {
    uint64_t leaf; /* its place, from 0; only to find the path */
    uint32_t n;
    struct {
        bool left; /* the other child is the left one */
        struct proto_hash hash;
    } step[PROTO_TREE_HEIGHT];
};

/* To find the path of a leaf, set path->leaf, and give the path to each add from that leaf on, and
 * then to one call of root. Else it is NULL. */
void proto_tree_add(struct proto_tree *t, struct proto_hash leaf, struct proto_path *path);
/* The tree has a leaf. */
struct proto_hash proto_tree_root(const struct proto_tree *t, struct proto_path *path);
/* The root that the path leads to. */
struct proto_hash proto_path_follow(const struct proto_path *path, struct proto_hash leaf);

#endif
