/* SPDX-License-Identifier: Apache-2.0
 * Finds child keys (proto/message/child.h), and says whether they may be used.
 *
 * A child's *path* is the child and its ancestors below the root. Ending a child or a root changes
 * no descendant, so it takes constant time. Instead, each use of a child walks its path.
 *
 *   child_create.c makes children          child_hold.h   counts their calls
 *   child_end.h    ends them               aside.h        keeps their money from others
 */
#ifndef HOLDFAST_LEDGER_CORE_CHILD_CHILD_H
#define HOLDFAST_LEDGER_CORE_CHILD_CHILD_H

#include "ledger/core/state.h"

/* e[0] is the child itself. An ordinary key has an empty path. */
struct core_path {
    uint32_t n;
    bool released; /* The root was stopped, and keeps nothing aside for it (child_end.h). */
    struct core_child *e[PROTO_CHILD_DEPTH_MAX];
};

/* Returns the root's direct child. The path must not be empty. */
static inline struct core_child *core_path_top(const struct core_path *path)
{
    return path->e[path->n - 1];
}

/* Returns whether the path's calls use money that is set aside in the root. The path must be
 * from core_child_check. */
static inline bool core_path_inside(const struct core_path *path)
{
    return path->n > 0 && core_path_top(path)->set_aside && !path->released;
}

/* Returns 0 for NULL. */
static inline uint64_t core_child_number(const struct core_child *c)
{
    return c ? c->number : 0;
}

/* An overrun can make the headroom negative. What is left is at least 0. */
static inline int64_t core_child_headroom(const struct core_child *c)
{
    return c->budget - core_add_capped(c->spent, c->held);
}
static inline int64_t core_child_left(const struct core_child *c)
{
    const int64_t headroom = core_child_headroom(c);
    return headroom > 0 ? headroom : 0;
}

/* Makes a key of the table `child` or `child_due`. */
void core_key_child(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                    uint64_t number);
/* These return NULL if there is no record, or it is dead. */
struct core_child *core_child_get(struct core_machine *m, const struct proto_uuid *org,
                                  uint64_t number);
const struct core_child_cred *core_child_cred_get(struct core_machine *m,
                                                  const struct proto_hash *cred);
/* Returns the child if the key `root`, or its child `asker`, is the child itself or an ancestor. */
struct core_child *core_child_below(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t root, const struct core_child *asker, uint64_t number);

/* Fills the path of c. Returns false if c is NULL, or the record of an ancestor is dead. */
bool core_child_path(struct core_machine *m, const struct proto_uuid *org, struct core_child *c,
                     struct core_path *path);
/* Fills the path of c, and returns OK, KEY_REVOKED or KEY_EXPIRED. The root needs its own check. */
enum proto_code core_child_check(struct core_machine *m, const struct proto_uuid *org,
                                 struct core_child *c, struct core_path *path);
/* The same for the child that has made the hold. */
enum proto_code core_child_check_hold(struct core_machine *m, const struct proto_uuid *org,
                                      const struct core_hold *h, struct core_path *path);

/* Returns the part of the child's `spent` that was written off. */
int64_t core_child_written_off(struct core_machine *m, const struct proto_uuid *org,
                               const struct core_child *c);

struct proto_str core_child_text(const struct core_child *c, enum core_child_text which);
/* Replaces each name that the child has fixed. The order is that of enum core_child_text. */
void core_child_rename(const struct core_child *c, struct proto_str *const names[CORE_CHILD_LABEL]);

/* Returns the cuts under a root, or of the whole org for root 0. Without a record they are all 0. */
const struct core_cuts *core_cuts_get(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t root);
static inline uint32_t core_cuts_today(const struct core_machine *m, const struct core_cuts *cuts)
{
    return cuts->day == core_clock_day(m) ? cuts->today : 0;
}
/* Returns whether the child is of a replaced secret, and ends at cuts->overlap_us. */
static inline bool core_child_overlaps(const struct core_child *c, const struct core_cuts *cuts)
{
    return c->epoch < cuts->epoch && cuts->epoch - c->epoch <= 1u + cuts->older_epochs;
}
/* As core_cuts_get, but for a change. It makes the record if there is none. */
struct core_cuts *core_cuts_change(struct core_machine *m, const struct proto_uuid *org,
                                   uint32_t root);
/* Returns the cuts that the root may make in a day. */
uint32_t core_cuts_daily_max(const struct core_cuts *cuts, const struct core_apikey *root);
/* Returns the first child of the last CORE_CUT_DAYS, or 0 if there is none. */
uint64_t core_cuts_oldest(const struct core_machine *m, const struct core_cuts *cuts);

#endif
