/* SPDX-License-Identifier: Apache-2.0
 * Compares budgets by their rows, for the preview and the advice. These functions repeat the rules of
 * ledger/core/budget/budget_default.h and budget_raise.h.
 */
#ifndef HOLDFAST_PROTO_ADMIN_BUDGET_RULES_H
#define HOLDFAST_PROTO_ADMIN_BUDGET_RULES_H

#include "proto/message/query.h"
#include "proto/rules/budget.h"

/* Returns whether the budget has a counter for each member or name. */
bool admin_budget_is_for_each(const struct proto_budget_row *b);
/* Returns the member or key whose budget or counter the row shows, or 0. */
uint32_t admin_budget_spender(const struct proto_budget_row *b);
/* Returns whether the budget refuses calls at some limit. */
bool admin_budget_refuses(const struct proto_budget_row *b);
bool admin_budgets_share_subject(const struct proto_budget_row *a,
                                 const struct proto_budget_row *b);
/* Returns whether `a` counts all models that `b` counts, as far as their lists show. This and the
 * following functions ignore the mark that `apply` adds to a list while it works. */
bool admin_budget_covers_models(const struct proto_budget_row *a, const struct proto_budget_row *b);
bool admin_budgets_share_models(const struct proto_budget_row *a, const struct proto_budget_row *b);
/* Returns whether both have the same scope and models, and both refuse calls or both only alert. */
bool admin_budgets_are_alike(const struct proto_budget_row *a, const struct proto_budget_row *b);
/* Returns whether `own` is for fewer members or names than the `*` budget `each`. */
bool admin_budget_is_narrower(const struct proto_budget_row *own,
                              const struct proto_budget_row *each);
/* Returns whether `by_default` is a default that `own` either replaces or is added to. */
bool admin_budget_refines(const struct proto_budget_row *own,
                          const struct proto_budget_row *by_default);
/* Returns whether `own` replaces `by_default` in a call to which both apply. */
bool admin_budget_replaces(const struct proto_budget_row *own,
                           const struct proto_budget_row *by_default);

/* Returns whether an edit changes which spending the budget's counters should have. */
bool admin_budget_is_redefined(const struct proto_budget_row *before,
                               const struct proto_budget_row *after);
/* Returns whether an edit of a budget that keeps its subject ends all raises. */
bool admin_budget_ends_raises(const struct proto_budget_row *before,
                              const struct proto_budget_row *after);
/* Returns what an edit leaves of the raise of a budget with one counter. */
int64_t admin_budget_raise_left(const struct proto_budget_row *before,
                                const struct proto_budget_row *after);

/* Returns the soft limit that has the same share of a new limit. */
int64_t admin_budget_scaled(int64_t soft_limit, int64_t former_limit, int64_t limit);

/* Returns the limit that a raise moves: the soft one, if there is no other. */
int64_t admin_budget_usual_limit(const struct proto_budget_row *b);
/* Returns that limit with a raise. */
int64_t admin_budget_total(const struct proto_budget_row *b, int64_t raised);

/* Describes a budget for a sentence, as in "budget 'free' of $0.10 a day for each customer". */
struct admin_budget_title {
    char text[2 * PROTO_NAME_MAX + 96];
};
struct admin_budget_title admin_budget_title(const struct proto_budget_row *b);

#endif
