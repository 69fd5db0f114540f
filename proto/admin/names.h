/* SPDX-License-Identifier: Apache-2.0
 * Finds similar names, so that a user can be warned if a budget is for the customer "Acme" while
 * calls say "acme".
 *
 * A *name set* holds either the names that calls have used (such as customer names), or the models
 * of the price catalogue. The *spellings* of a name are the entries of the set that differ from
 * that name only in case, accents, or surrounding spaces. A set is not thread-safe.
 */
#ifndef HOLDFAST_PROTO_ADMIN_NAMES_H
#define HOLDFAST_PROTO_ADMIN_NAMES_H

#include "proto/base/buf.h"
#include "proto/message/usage.h"

/* The cache (struct admin_shelf) holds at most this many sets. When it is full, the oldest set is
 * dropped. */
enum { ADMIN_NAMES_SHELVED = 8 };

/* Identifies a set by its source: the calls of `org` since the time `since_us`. `dimension` (a
 * PROTO_BY_*) says which attribute of these calls the set holds, such as the customer. An all-zero
 * struct stands for the models of the price catalogue. */
struct admin_names_of {
    struct proto_uuid org;
    int64_t dimension, since_us;
};

struct admin_names {
    struct admin_names_of of;
    bool partial; /* The set is incomplete: some names may be missing. */
    uint32_t n;
    /* The remaining fields are private to names.c. */
    unsigned users;
    uint64_t until_ms;
    struct base_buf entries, texts;
};

/* Returns an empty set, or NULL if memory runs out. The caller adds all names, and sorts the set
 * before searching it. */
struct admin_names *admin_names_new(const struct admin_names_of *of);
/* Adds a copy of the name. If memory runs out, the set is marked as partial. */
void admin_names_add(struct admin_names *set, struct proto_str name);
void admin_names_sort(struct admin_names *set);
/* Drops one reference to the set, and frees the set if no reference is left. `set` may be NULL. */
void admin_names_release(struct admin_names *set);

/* Iterates over the spellings of `name`, including the name itself, in the order in which they were
 * added. Set *at to 0 before the first call. Returns false when there are no more. */
bool admin_names_next(const struct admin_names *set, struct proto_str name, uint32_t *at,
                      struct proto_str *spelling);

/* Returns whether the set has a dated name of this model (proto/models/family.h). */
bool admin_names_have_dated(const struct admin_names *set, struct proto_str model);

/* Returns whether `a` is a spelling of `b`, or equal to it. */
bool admin_names_alike(struct proto_str a, struct proto_str b);
/* Returns whether the names differ, apart from case, by at most one letter that is wrong, missing,
 * extra, or swapped with the next. */
bool admin_names_one_typo(struct proto_str a, struct proto_str b);
/* Returns in words how two spellings differ, such as "case or accents". */
const char *admin_names_difference(struct proto_str a, struct proto_str b);

/* Returns the field of a usage report's row that `dimension` selects, such as row->customer for
 * PROTO_BY_customer. For PROTO_BY_key, it returns the API key's label. For PROTO_BY_team, and for
 * any dimension that has no text field, it returns the team's name. */
struct proto_str admin_name_in_sum(const struct proto_usage_row *row, unsigned dimension);

/* A shelf is a cache for sets that were expensive to read. A zeroed shelf is empty. */
struct admin_shelf {
    struct admin_names *set[ADMIN_NAMES_SHELVED];
};
void admin_shelf_put(struct admin_shelf *shelf, struct admin_names *set, uint64_t until_ms);
/* Returns the cached set that `of` identifies, or NULL if there is none or it has expired. The
 * caller must release the set. */
struct admin_names *admin_shelf_find(struct admin_shelf *shelf, const struct admin_names_of *of,
                                     uint64_t now_ms);
void admin_shelf_close(struct admin_shelf *shelf);

#endif
