/* SPDX-License-Identifier: Apache-2.0
 * Records since when a budget's counter refuses calls, from PROTO_LEVEL_REFUSING on. A ceiling
 * refuses before all is spent, so its amounts cannot tell that. No call's result depends on this.
 *
 * A "streak" is the reserves that have not fitted a counter since it last admitted one. It ends
 * when the counter admits a call, its limit is raised, the smallest refused amount fits again, or
 * the window ends. A counter is "refusing" from the start of a streak that has either
 *
 * - a call of the usual size, which is at most one binary digit longer than the last hold,
 * - any call, while little is left,
 * - any call, if the counter has admitted none, from PROTO_LEVEL_FIRST_REFUSAL on, or
 * - CORE_STREAK_CALLS calls of any size.
 *
 * So one oversized call does not mark a healthy budget. An admitted call reads no streak, and only
 * sets the counter's admitted_bits. The streaks of a `*` budget form a list, the newest first.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_REFUSING_H
#define HOLDFAST_LEDGER_CORE_BUDGET_REFUSING_H

#include "ledger/core/budget/budget_check.h"

enum {
    CORE_STREAK_CALLS = 3,
    /* "Little is left" means at most the limit divided by CORE_LITTLE_PART. Before the first
     * admitted call, any amount below CORE_LITTLE_NANOS also counts as little. */
    CORE_LITTLE_PART = 10,
    CORE_LITTLE_NANOS = 10000000,
    /* A query reads so many streaks of a list. Names are free to make up, so a list of this length
     * takes only names that have a counter. */
    CORE_STREAKS_LISTED = 1000,
};

/* The reserve x is refused. Adds it to the streak of each budget that the amount does not fit. */
void core_refusing_note(struct core_machine *m, struct core_command *x,
                        const struct core_budget_matches *matches, int64_t amount);
/* Returns since when the counter is refusing, or 0. match->aside must be set. */
int64_t core_refusing_since(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_budget_match *match);

/* A position in the list of a `*` budget. The list also has the streaks that have ended. */
struct core_streak_walk {
    struct core_counter_ref ref; /* This is the key of the next streak. */
    uint32_t left;
    bool is_cut; /* The list may lack some refused names. */
};
struct core_streak_walk core_streak_walk(struct core_machine *m, const struct proto_uuid *org_id,
                                         const struct core_org *org, const struct core_budget *b);
/* Fills *match with the counter of the next streak. Returns false at the end of the list. */
bool core_streak_next(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, struct core_budget *b,
                      struct core_streak_walk *walk, struct core_budget_match *match);

#endif
