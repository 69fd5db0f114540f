/* SPDX-License-Identifier: Apache-2.0
 * Compares a provider's bill with the ledger's calls, for each UTC day and model (F57). The *books*
 * hold the figures of one comparison. The steps run in this order:
 *
 *   books_open      books.c     takes the bill
 *   books_read      calls.c     adds the calls of all orgs, and earlier rebates
 *   books_check     books.c     refuses an incomplete bill
 *   books_price     surplus.c   finds who was overcharged, and by how much
 *   books_explain   causes.c    names causes, and applies the tolerance
 *   books_report    report.c    prints the result
 *
 * A call is *exact* if its provider has reported its tokens, else *uncertain*. A call belongs to
 * the day of the timestamp in its hold's id. A call *crosses* midnight if the provider may have
 * billed it on another day.
 * "Charged" is the cost that orgs have paid: without the fee, and without what was written off.
 * Functions that return int give an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_BOOKS_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_BOOKS_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/reconcile/bill.h"

enum {
    /* All holds of a day have ended at most this many days after the start of that day. */
    BOOKS_READY_DAYS = 9,
    /* A call can be corrected or adjusted for this many days after it ends. */
    BOOKS_LATE_DAYS = 7,
};

#define BOOKS_CAUSES(X)                                                                            \
    X(estimates, "estimates")                                                                      \
    X(midnight, "calls across midnight")                                                           \
    X(outside, "key used outside Holdfast")                                                        \
    X(price, "another price")                                                                      \
    X(forgiven, "written off or adjusted")                                                         \
    X(rounding, "rounding")                                                                        \
    X(provisional, "provisional prices")
enum books_cause {
#define X(name, text) BOOKS_##name,
    BOOKS_CAUSES(X)
#undef X
        BOOKS_CAUSE_COUNT
};

struct books_tokens {
    int64_t input, cached, output; /* `input` includes the cached tokens. */
};

/* A line has the figures of one model on one day. */
struct books_line {
    struct books_line *next;        /* A day's lines are sorted by `model`. */
    char model[PROTO_NAME_MAX + 1]; /* This is the normalized name from books_model(). */
    char ours[PROTO_NAME_MAX + 1];  /* This is the model's name in one of the ledger's calls. */
    bool skipped; /* The user has excluded this model's tokens with --skip-model. */
    /* This is the bill's first row for this line, or NULL if it has none. */
    const struct bill_row *first;
    struct books_tokens billed, counted;
    /* These are the tokens of the exact calls that do not cross midnight. */
    struct books_tokens exact;
    /* `crossing_calls` also counts calls that cross into this day from a neighbouring one. */
    int64_t calls, uncertain_calls, crossing_calls;
    /* `answered_calls` counts the calls with status 200 that do not cross midnight. */
    int64_t billed_calls, answered_calls;
    int64_t charged, rebated; /* `charged` is the amount before `rebated` is subtracted. */
    /* `crossing` is the part of `charged` for calls that cross midnight. `uncertain` is the part of
     * `charged` for uncertain calls. `by_hand` is the part of `uncertain` that an admin has set
     * with `hold end`. */
    int64_t crossing, uncertain, by_hand;
    /* This is the catalogue price of the exact calls that do not cross midnight. */
    int64_t listed;
    int64_t forgiven; /* This amount was written off, or refunded by adjustments. */
    /* This is the price of the billed tokens that exact calls do not account for. It is negative if
     * the model has no price. */
    int64_t rest;
    /* `surplus` was overcharged, and `due` is the part of it that is still to be refunded. */
    int64_t surplus, due;
    unsigned causes; /* This has a bit for each enum books_cause that may explain a difference. */
};

struct books_day {
    int64_t start_us, ready_us;
    struct books_line *lines;
    const struct bill_row *first_cost;
    int64_t billed;
    unsigned causes;
    bool above; /* The day differs from the bill by more than the tolerance. */
    /* Some of the day's calls have a provisional price, and still wait for `price rebate`. */
    bool provisional;
};

/* A share adds up the uncertain calls that one rebate refunds. The command's JSON document owns its
 * strings. */
struct books_share {
    struct books_day *day;
    struct books_line *line;
    struct proto_uuid org;
    uint32_t key;
    const char *customer, *provider, *model;
    int64_t charged, fee;
    bool rebated; /* The ledger has paid this share's rebate already. */
    int64_t due, due_fee;
};

struct books {
    struct ctl *c;
    const struct args *a;
    const struct bill *bill;
    int64_t now_us, tolerance_ppm;
    /* --total exceeds the cost export by this amount, which is less than a cent. */
    int64_t unseen;
    struct books_day days[BILL_DAYS_MAX];
    size_t n_days;
    struct base_buf shares;
    /* This run has sent `rebates` rebate commands. Together they have refunded `given` in costs and
     * `given_fee` in fees. */
    int64_t given, given_fee, rebates;
};

/* ---- books.c ---- */
int books_open(struct books *k);
int books_check(struct books *k);
void books_close(struct books *k);
/* Returns the day that contains this time, or NULL if that day is not compared. */
struct books_day *books_day(struct books *k, int64_t time_us);
/* Normalizes a model's name, so that ledger and bill agree: "openai/gpt-4o-2024-08-06" becomes
 * "gpt-4o". If `ours` is true, the name is from the ledger, and --model may rename it. */
void books_model(const struct books *k, struct proto_str name, bool ours,
                 char out[PROTO_NAME_MAX + 1]);
/* Returns the day's line for this model, and creates the line if needed. Returns NULL if memory
 * runs out. */
struct books_line *books_line(const struct books *k, struct books_day *day, const char *model);
/* Returns the sums of all lines of a day. */
struct books_line books_sum(const struct books_day *day);

static inline struct books_share *books_shares(const struct books *k, size_t *n)
{
    *n = k->shares.end / sizeof(struct books_share);
    return (void *)k->shares.base;
}

/* Tells whether the day's rebates may be paid. A day with provisional prices must wait for `price
 * rebate`, or both commands could refund the same money. */
static inline bool books_ready(const struct books *k, const struct books_day *day)
{
    return k->now_us >= day->ready_us && !day->provisional;
}

/* Adds n to *sum. The sum saturates far above any real figure, so that a few sums can be added
 * without overflow. */
static inline void books_add(int64_t *sum, int64_t n)
{
    const __int128 most = INT64_MAX / 8, all = (__int128)*sum + n;
    *sum = (int64_t)(all > most ? most : all < -most ? -most : all);
}

static inline void books_add_tokens(struct books_tokens *sum, const struct books_tokens *n)
{
    books_add(&sum->input, n->input);
    books_add(&sum->cached, n->cached);
    books_add(&sum->output, n->output);
}

static inline int books_no_memory(const struct books *k)
{
    return ctl_fail(k->c, CTL_USAGE, "memory", "no memory");
}

/* ---- calls.c, surplus.c, causes.c, report.c ---- */
int books_read(struct books *k);
int books_price(struct books *k);
void books_explain(struct books *k);
int books_report(struct books *k);

#endif
