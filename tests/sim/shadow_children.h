/* SPDX-License-Identifier: Apache-2.0
 * The shadow's child keys and the money that is set aside for them, from feature level 11 on. The
 * ledger keeps running sums. The shadow keeps every child and hold, and adds them up each time.
 * A NULL child stands for the root key. All times are on the ledger's clock.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_CHILDREN_H
#define HOLDFAST_TESTS_SIM_SHADOW_CHILDREN_H

#include "tests/sim/shadow.h"

/* The holds of a child and of its descendants. */
struct shadow_sums {
    int64_t spent, held, unconfirmed, growing;
    int64_t overrun;     /* The part of `spent` that was never held. */
    int64_t written_off; /* This is a part of `spent`, too. */
    uint32_t holding, open, calls, cut_short;
};

/* The org, or one of its teams, members or keys. */
struct shadow_owner {
    unsigned org, scope;
    uint32_t subject;
};

/* ---- shadow_children.c: the life of a child ---- */
bool shadow_children_is_new(const struct proto_command *c);
unsigned shadow_children_values(const struct proto_command *c);
bool shadow_child_is_dead(const struct shadow *s, const struct shadow_child *child);
/* Returns NULL if the child is unknown or dead. */
struct shadow_child *shadow_child_find(const struct shadow *s, unsigned org, uint64_t number);
/* Returns the child whose secret this is, as long as nobody else may have that secret. */
struct shadow_child *shadow_child_of_secret(struct shadow *s, const struct proto_hash *secret);
/* Returns OK, KEY_REVOKED or KEY_EXPIRED, without looking at the root's own state. */
unsigned shadow_child_state(const struct shadow *s, const struct shadow_child *child);
/* Returns whether the key is the child itself or one of its ancestors. */
bool shadow_child_is_under(const struct shadow *s, const struct shadow_child *child,
                           const struct shadow_cred *key);
bool shadow_child_can_end(const struct shadow *s, const struct shadow_child *child);
void shadow_children_allow(const struct shadow *s, struct shadow_key *root, uint32_t daily_cuts);
void shadow_children_end(struct shadow *s, unsigned org, uint32_t key);
void shadow_children_rotate(struct shadow *s, unsigned org, uint32_t key, int64_t overlap_us);
void shadow_children_expire(struct shadow *s);
/* Roots that are stopped keep nothing aside. Returns whether that has changed something. */
bool shadow_children_release(struct shadow *s);
void shadow_cut(unsigned org, uint64_t child, const struct proto_uuid *first,
                struct proto_result *r);
/* Runs child_create, child_revoke and child_end. */
void shadow_children(struct shadow *s, unsigned org, const struct shadow_cred *who,
                     const struct proto_command *c, struct proto_result *r);

/* ---- shadow_child_calls.c: the calls of a child ---- */
struct shadow_sums shadow_child_sums(const struct shadow_child *child);
/* Whether the hold has a child, and the ledger still has that child and its ancestors. */
bool shadow_children_are_known(const struct shadow *s, const struct shadow_hold *h);
int64_t shadow_child_left(const struct shadow_child *child);
/* Gives the call the names that its child key, its ancestors and its root have fixed. */
void shadow_rename(const struct shadow_key *root, const struct shadow_child *child,
                   struct proto_reserve *v);
/* Checks the child's own budget. inside: the amount was set aside in it. */
unsigned shadow_child_check(const struct shadow *s, const struct shadow_child *child,
                            int64_t amount, bool inside, bool running, struct proto_result *r);
/* Works like shadow_check, and also looks at the child, its ancestors and what is set aside. */
unsigned shadow_check_tree(const struct shadow *s, unsigned org, const struct shadow_child *child,
                           struct shadow_line *line, unsigned n, int64_t amount, bool running,
                           struct proto_result *r);
/* Names the child or an ancestor in the answer, if no budget has less left. */
void shadow_child_tell_left(const struct shadow *s, const struct shadow_child *child,
                            struct proto_reserved *r);
void shadow_child_add_hold(struct shadow_child *child, struct shadow_hold *h);
void shadow_child_add_refusals(const struct shadow *s, struct shadow_child *child, uint32_t calls);

/* ---- shadow_aside.c ---- */
/* Returns whether the child's calls use money that was set aside under the root. */
bool shadow_is_inside(const struct shadow_child *child);
/* These return what is set aside and not held. */
int64_t shadow_free_in_child(const struct shadow *s, const struct shadow_child *parent);
int64_t shadow_free(const struct shadow *s, struct shadow_owner owner);
int64_t shadow_free_in_org(const struct shadow *s, unsigned org);
/* These return what inside calls hold. */
int64_t shadow_running(const struct shadow *s, struct shadow_owner owner);
int64_t shadow_covered(const struct shadow *s, const struct shadow_counter *counter);
struct shadow_owner shadow_owner_of(unsigned org, const struct shadow_line *l);
/* Finds the budgets in which a root sets money aside. Returns false if there are too many. */
bool shadow_aside_budgets(struct shadow *s, unsigned org, uint32_t key, struct shadow_line *line,
                          unsigned *n);
/* Sets `kept` and `inside` in the lines. */
void shadow_aside_mark(const struct shadow *s, unsigned org, bool inside, struct shadow_line *line,
                       unsigned n);

#endif
