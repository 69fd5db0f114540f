/* SPDX-License-Identifier: Apache-2.0
 * A set of names that calls have had, or that the price catalogue has. It finds the spellings of a
 * name: those that differ from it only in case, accents, or blanks at the ends. One thread.
 */
#ifndef HOLDFAST_PROTO_ADMIN_NAMES_H
#define HOLDFAST_PROTO_ADMIN_NAMES_H

#include "proto/base/buf.h"
#include "proto/usage.h"

enum { ADMIN_NAMES_SHELVED = 8 }; /* sets on a shelf; the oldest one makes room */

/* Which names a set has. All zero: those of the catalogue. */
struct admin_names_of {
    struct proto_uuid org;
    int64_t dimension, since_us;
};

struct admin_names {
    struct admin_names_of of;
    bool partial; /* names may be missing */
    uint32_t n;
    /* private */
    unsigned users;
    uint64_t until_ms;
    struct base_buf entries, texts;
};

/* Add all names, sort, then search. NULL: no memory. */
struct admin_names *admin_names_new(const struct admin_names_of *of);
void admin_names_add(struct admin_names *set, struct proto_str name); /* no memory: partial */
void admin_names_sort(struct admin_names *set);
void admin_names_release(struct admin_names *set); /* takes NULL */

/* Gives the spellings of `name` in the order in which they were added, also the name itself.
 * *at: 0 for the first one. false: there are no more. */
bool admin_names_next(const struct admin_names *set, struct proto_str name, uint32_t *at,
                      struct proto_str *spelling);

/* How two spellings differ, as "case or accents". */
const char *admin_names_difference(struct proto_str a, struct proto_str b);

/* Returns the name that a row of sums has in a dimension (a PROTO_BY_*). For a key that is its label.
 * For a dimension without names, it is the name of the team. */
struct proto_str admin_name_in_sum(const struct proto_usage_row *row, unsigned dimension);

/* Keeps sets that were costly to read. All zero: empty. */
struct admin_shelf {
    struct admin_names *set[ADMIN_NAMES_SHELVED];
};
void admin_shelf_put(struct admin_shelf *shelf, struct admin_names *set, uint64_t until_ms);
/* The caller releases it. NULL: there is none. */
struct admin_names *admin_shelf_find(struct admin_shelf *shelf, const struct admin_names_of *of,
                                     uint64_t now_ms);
void admin_shelf_close(struct admin_shelf *shelf);

#endif
