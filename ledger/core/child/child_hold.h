/* SPDX-License-Identifier: Apache-2.0
 * Checks the holds of child keys against the budgets of their path (child.h), and counts them there.
 *
 * A hold counts until it ends, also after the end of its child. An overrun counts in the child even
 * above its budget. The correction of an assumed charge does not lower `spent`, because that money
 * would be set aside again, in a window that may be full. Only the operator can (counted.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_CHILD_CHILD_HOLD_H
#define HOLDFAST_LEDGER_CORE_CHILD_CHILD_HOLD_H

#include "ledger/core/child/aside.h"

/* Checks a hold or an extension against each child of the path. `code` and x->r are the verdict of
 * the budgets. Returns the refusal with the least headroom, which is then in x->r, or OK. */
enum proto_code core_path_check(const struct core_machine *m, struct core_command *x,
                                const struct core_path *path, int64_t amount, bool is_new,
                                enum proto_code code);

/* Returns the most that a new hold can have of the i-th child of the path. It may be negative. */
int64_t core_path_room(const struct core_path *path, uint32_t i);

/* Checks an amount against the budgets, what is set aside in them, and the path. */
static inline enum proto_code core_ceilings_check(struct core_machine *m, struct core_command *x,
                                                  const struct core_path *path,
                                                  struct core_budget_matches *budgets,
                                                  int64_t amount)
{
    const bool inside = core_path_inside(path);
    if (inside || x->org->aside.free != 0 || x->org->aside.running != 0)
        core_aside_mark(m, &x->org_id, x->org, inside, budgets);
    const enum proto_code code = core_budget_check(m, budgets, &x->org_id, amount, x->r);
    return path->n > 0 ? core_path_check(m, x, path, amount, !budgets->running, code) : code;
}

/* Replaces *left if a child of the path has no more than that. */
void core_path_left(const struct core_path *path, struct core_budget_left *left);
/* The same as core_budget_unspent, for the children of the path. */
int64_t core_path_unspent(const struct core_path *path);
/* Answers x with QUOTA_EXCEEDED, and returns that code. */
enum proto_code core_answer_child_quota(struct core_command *x, enum proto_child_bound bound,
                                        uint32_t limit);

/* The next five follow a child's hold, like their namesakes in budget_check.h. core_path_hold runs
 * after its namesake, and core_path_end before. `end` ends the hold; NULL: time does. */
void core_path_hold(struct core_machine *m, const struct proto_uuid *org_id,
                    const struct core_path *path, int64_t amount, struct core_hold *h);
void core_path_add(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_hold *h, int64_t amount, int64_t growing);
void core_path_unconfirm(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h);
void core_path_add_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_hold *h, int64_t more);
void core_path_end(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_hold *h, int64_t spent, const struct proto_command *end);
/* Notes that so much more of the path's `spent` was written off. The amount may be negative. */
void core_path_mark_write_off(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_path *path, int64_t amount);
/* Takes `amount` off the `spent` of the child and its ancestors, if they are still known. That amount
 * includes written_off. A negative one is a further charge. */
void core_path_free(struct core_machine *m, const struct proto_uuid *org_id, uint64_t child,
                    int64_t amount, int64_t written_off);
/* Counts refused calls of the child that has sent x. */
void core_path_refused(struct core_machine *m, const struct core_command *x, uint32_t calls);

#endif
