/* SPDX-License-Identifier: Apache-2.0
 * The profiles (profile.h) of all routes, in one table for the whole process. A profile is found by
 * its owner, which is edge_route.serial, and by the name of its model's price. Both are the same in
 * every process, so the table outlives each configuration, and profile_file.h can save it.
 *
 * Changes take the table's lock. Each worker reads copies of its own, and takes the lock only to
 * renew a copy after a change. No profile is removed while the process runs.
 */
#ifndef HOLDFAST_EDGE_COST_PROFILE_TABLE_H
#define HOLDFAST_EDGE_COST_PROFILE_TABLE_H

#include "edge/cost/profile.h"

enum {
    PROFILE_TABLE_ROWS = 4096, /* When they are taken, further models always count as new. */
    PROFILE_MODELS = 256,      /* An owner's further models share the profile with the name "". */
};

struct edge_profile_table;

/* One owner's profiles, as one worker sees them. Only that worker may use them. */
struct edge_profiles {
    struct edge_profile_table *table;
    unsigned worker;
    uint64_t owner;
};

/* Returns a table with one reference, or NULL without memory. */
struct edge_profile_table *edge_profile_table_new(unsigned workers);
struct edge_profile_table *edge_profile_table_take(struct edge_profile_table *t);
void edge_profile_table_release(struct edge_profile_table *t);

/* The result lasts as long as the table, and a later read may renew it. Reading takes no row, so
 * calls that are refused cannot fill the table. Calls without a price use the model "", so names
 * that a client makes up cannot either. */
const struct edge_profile *edge_profiles_read(const struct edge_profiles *p, const char *model);
/* Returns the profile for a change, which edge_profiles_unlock ends. Read nothing in between. */
struct edge_profile *edge_profiles_lock(const struct edge_profiles *p, const char *model);
void edge_profiles_unlock(const struct edge_profiles *p);

/* ---- saving and restoring, on any thread ---- */

struct edge_profile_row {
    uint64_t owner;
    char model[PROTO_NAME_MAX + 1];
    int64_t saved_us; /* The wall time at which its last change was exported. 0: it has had none. */
    struct edge_profile profile;
};

/* Returns a number that rises with each change of this process. */
uint64_t edge_profile_table_changes(const struct edge_profile_table *t);
/* Copies row i, and dates it if it has changed. Returns false if there is no such row. */
bool edge_profile_table_export(struct edge_profile_table *t, unsigned i, int64_t now_us,
                               struct edge_profile_row *row);
/* Takes a saved row, unless the table has a later one, or a change that it has not exported. */
void edge_profile_table_import(struct edge_profile_table *t, const struct edge_profile_row *row);

#endif
