/* SPDX-License-Identifier: Apache-2.0
 * The roster says where each node is, and whether it is still in the cluster. It is plain data.
 *
 * A row has two parts, each with a version. In a merge the higher version wins, so rosters may be
 * merged in any order, and any number of times:
 *   - The *claim* has the addresses that the node itself announces. Its version is the node's
 *     incarnation when it first started with them. Seeding sets the incarnation to the time, so a
 *     new machine outranks the one that it replaces, however often that one is started again.
 *   - The membership is copied from a committed Raft configuration, whose index is its version.
 *
 * The roster only guides connections and lists. Who votes is decided by the log alone.
 */
#ifndef HOLDFAST_PROTO_CLIENT_ROSTER_H
#define HOLDFAST_PROTO_CLIENT_ROSTER_H

#include "proto/message/bounds.h"
#include "proto/wire/wire.h"

/* A full roster forgets the non-member that has been outside the cluster for the longest time. */
enum { ROSTER_ROWS_MAX = 32 };

struct roster_claim {
    uint32_t id;
    uint64_t since; /* 0: the node has announced nothing, and the addresses are empty */
    char peer[PROTO_NAME_MAX + 1], client[PROTO_NAME_MAX + 1];
};

struct roster_row {
    struct roster_claim claim;
    uint64_t index; /* 0: the node has never been a member */
    bool member;
};

struct roster {
    struct roster_row row[ROSTER_ROWS_MAX];
    unsigned n;
};

/* Returns the node's row, or a row of zeros. */
const struct roster_row *roster_find(const struct roster *r, uint64_t id);
bool roster_is_removed(const struct roster *r, uint64_t id);
bool roster_same_addresses(const struct roster_claim *a, const struct roster_claim *b);
/* Returns whether the node has made a newer claim, even with the same addresses. */
bool roster_outranks(const struct roster *r, const struct roster_claim *claim);
/* Returns whether the node has moved to other addresses since it made this claim. */
bool roster_has_moved(const struct roster *r, const struct roster_claim *claim);

/* Both return whether `r` has changed. */
bool roster_merge_row(struct roster *r, const struct roster_row *row);
bool roster_merge(struct roster *r, const struct roster *from);
/* Merges the members of the committed configuration at `index`. */
void roster_set_members(struct roster *r, uint64_t index, const uint32_t *ids, unsigned n);

void roster_claim_put(struct proto_writer *w, const struct roster_claim *claim);
bool roster_claim_get(struct proto_reader *in, struct roster_claim *claim);
void roster_put(struct proto_writer *w, const struct roster *r);
bool roster_get(struct proto_reader *in, struct roster *r);

#endif
