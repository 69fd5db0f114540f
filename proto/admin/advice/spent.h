/* SPDX-License-Identifier: Apache-2.0
 * Reads from the usage store what the calls of a budget have spent in its window. spent.c adds the
 * amounts up, and count.c decides what becomes of them. Private to proto/admin/advice.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_SPENT_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_SPENT_H

#include "proto/base/buf.h"
#include "proto/message/query.h"

/* A budget with one counter has one spender, without a name. A member's name is the number in
 * decimal. */
struct advice_spender {
    struct proto_str name;
    int64_t spent, written_off;
};

/* The result of an earlier reading, sorted by name. */
struct advice_sums {
    struct advice_spender *spenders;
    uint32_t n;
};

struct advice_spent {
    /* ---- count.c sets these fields. ---- */
    struct proto_budget_row of; /* The calls that this budget describes are added up, */
    int64_t since_us;           /* from this time on. */
    /* If `lowers` is set, the counters may have spending that the budget no longer describes. The
     * spenders then include everybody who has made a call since `stale_since_us`. */
    bool lowers;
    bool has_many; /* All readings of a recount have the same bound on names. */
    int64_t stale_since_us;

    /* ---- The result. The highest spender comes first. ---- */
    struct advice_spender *spenders;
    uint32_t n;
    int64_t left_out; /* The spending of the names that did not fit into `spenders`. */
    bool lacks_calls, lacks_credits;
    bool lacks_stale_names; /* Some of the names with a stale counter did not fit either. */

    /* ---- Only spent.c uses these fields. ---- */
    unsigned stage;
    uint32_t capacity, spelling;
    /* The teams and names whose own budgets replace the default. The spending of the first
     * `n_subtracted` has been asked for, to take it off `spenders`. */
    struct base_buf exempt;
    size_t n_subtracted;
};

struct admin_advice;

/* Notes that `own` replaces the default that is counted. Returns false if memory is short. The
 * default then counts too much. */
bool advice_spent_exempt(struct admin_advice *a, const struct proto_budget_row *own);
/* Returns whether the member or name has a budget that replaces the one that is counted. */
bool advice_spent_is_exempt(const struct admin_advice *a, struct proto_str name);
/* Works like a part of the advice (state.h). When it is done, a->code tells whether it has succeeded,
 * and the next call reads everything again. */
bool advice_spent_read(struct admin_advice *a);
int64_t advice_spent_total(const struct advice_spent *s);
/* Moves the result of the last reading to `sums`. The caller frees its spenders. */
void advice_spent_set_aside(struct advice_spent *s, struct advice_sums *sums);
int64_t advice_sum_of(const struct advice_sums *sums, struct proto_str name);
/* Returns how many names a `*` budget counts at most. */
uint32_t advice_spent_names_max(const struct advice_spent *s);
void advice_spent_close(struct advice_spent *s);

#endif
