/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl reconcile` compares an LLM provider's bill with the calls in the ledger, for each
 * UTC day and model (F57). When a provider's response has no token counts, Holdfast charges an
 * estimate. If the bill shows that the estimates were too high, the command can refund the excess
 * to the organisations (orgs) that paid them. Such a refund is a *rebate*. The *books* hold the
 * figures of one comparison. The steps run in this order:
 *
 *   books_open      books.c     adds the bill's figures
 *   books_read      calls.c     adds the calls of all orgs, and earlier rebates
 *   books_check     books.c     refuses an incomplete bill
 *   books_price     surplus.c   finds who was overcharged, and by how much; it asks fresh.c
 *   books_explain   causes.c    finds likely causes of differences, and marks large differences
 *   books_report    report.c    prints the result
 *
 * A call is *exact* if the provider's response reported its token counts. Otherwise the call is
 * *uncertain*. A call's *hold* is the money reserved before the call. The hold's id contains a
 * timestamp, which decides the day that the call belongs to. A call *crosses midnight* if it ran
 * over or close to midnight, so that the provider may have billed it on another day.
 *
 * *Billed* figures come from the provider. *Charged* amounts are what orgs have paid in the ledger,
 * without Holdfast's fee and without amounts that were written off. A *provisional price* is a
 * temporary price for a new model that is not in the price catalogue yet
 * (proto/message/provisional.h).
 *
 * Functions that return int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_BOOKS_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_BOOKS_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/reconcile/bill.h"

enum {
    /* The calls of a day can be refunded no earlier than this many days after that day began. By
     * then, none of those calls still has money on hold. */
    BOOKS_READY_DAYS = 9,
    /* A call's charge can be corrected or adjusted for this many days after it ends. */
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
    /* `ours` is the model's name before normalization, taken from one of the ledger's calls. */
    char ours[PROTO_NAME_MAX + 1];
    bool skipped; /* The user has excluded this model's tokens with --skip-model. */
    /* This is the bill's first row for this line, or NULL if it has none. */
    struct bill_row *first;
    struct books_tokens billed, counted;
    /* These are the tokens of the exact calls that do not cross midnight. */
    struct books_tokens exact;
    /* `crossing_calls` counts the calls that cross midnight. It includes calls of the previous or
     * next day that the provider may have billed on this day. */
    int64_t calls, uncertain_calls, crossing_calls;
    /* `billed_calls` is the number of calls according to the bill. `answered_calls` counts the
     * ledger's calls that got HTTP status 200 and do not cross midnight. */
    int64_t billed_calls, answered_calls;
    /* These describe the calls that do not cross midnight: their number, the most input tokens that
     * they can have had, the part of those that the last call has, and when that call ended. */
    int64_t inner_calls, most_input, last_input, last_us;
    /* `charged` is what orgs have paid for the line's calls, before any rebate. `rebated` is what
     * earlier rebates have refunded. */
    int64_t charged, rebated;
    /* `crossing` is the part of `charged` for calls that cross midnight. `uncertain` is the part of
     * `charged` for uncertain calls that do not cross midnight. `by_hand` is the part of
     * `uncertain` that an admin has set with `holdfastctl hold end`. */
    int64_t crossing, uncertain, by_hand;
    /* This is the catalogue price of the exact calls that do not cross midnight. */
    int64_t listed;
    /* `forgiven` is the cost that orgs did not have to pay: it was written off, or an adjustment of
     * a call's charge refunded it. */
    int64_t forgiven;
    /* `rest` estimates what the uncertain calls really cost. The estimate is the price of the
     * tokens that the provider has billed beyond those of the exact calls (`billed` minus `exact`).
     * `rest` is negative if the model has no price. */
    int64_t rest;
    /* `surplus` is the amount by which the uncertain calls were overcharged. `due` is the part of
     * `surplus` that is still to be refunded. */
    int64_t surplus, due;
    /* `causes` has a bit for each enum books_cause that may explain why ledger and bill differ. */
    unsigned causes;
};

struct books_day {
    int64_t start_us, ready_us;
    struct books_line *lines;
    struct bill_row *first_cost;
    int64_t billed, rounding; /* The true bill may differ from `billed` by `rounding`. */
    int64_t last_us;          /* This is the latest `last_us` of the day's lines. */
    /* This is the price of the billed tokens, in the standard tier unless a row names another. */
    int64_t expected;
    /* `doubted` is a row of an export that may be older than the day's last call, or NULL. A row of
     * usage is preferred. With `early`, the export is older. With `recent`, such a file is dated
     * soon after that call. */
    const struct bill_row *doubted;
    bool early, recent;
    unsigned causes;
    /* If true, ledger and bill differ on this day by more than books.tolerance_ppm allows. */
    bool above;
    /* If true, some of the day's calls were charged at a provisional price, and `holdfastctl price
     * rebate` has not corrected those charges yet. */
    bool provisional;
};

/* A *share* is a group of calls that were charged by estimate (uncertain calls), and that have the
 * same day, org, API key, customer, provider and model. Each share is refunded with one rebate,
 * which later ones can complete. The strings belong to the JSON document `doc` of struct ctl. */
struct books_share {
    struct books_day *day;
    struct books_line *line;
    struct proto_uuid org;
    uint32_t key;
    const char *customer, *provider, *model;
    int64_t charged, fee;
    /* The share has had this many rebates, with the sums `given` and `given_fee`. */
    uint32_t rebated;
    int64_t given, given_fee, due, due_fee;
};

struct books {
    struct ctl *c;
    const struct args *a;
    const struct bill *bill;
    int64_t now_us, tolerance_ppm;
    /* The user can state the provider's total with --total. `unseen` is the amount by which that
     * total exceeds the bill's costs and their `rounding`. books_check fails at a cent or more.
     * books_price takes it off the rebates once. */
    int64_t unseen, rounding;
    bool matches_total; /* --total is the sum of the cost export, so that export is whole. */
    bool withheld;      /* A rebate is not due, only because an export seems to lack calls. */
    struct books_day days[BILL_DAYS_MAX];
    size_t n_days;
    struct base_buf shares;
    /* `rebates` counts the rebates that this run has sent to the ledger. `given` is the cost that
     * they have refunded, and `given_fee` is the fee that they have refunded. */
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

/* Tells whether the day's rebates may be paid. A day with provisional prices must wait until `price
 * rebate` has run. Otherwise `reconcile` and `price rebate` could both refund the same money. */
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

/* ---- calls.c, fresh.c, surplus.c, causes.c, report.c ---- */
int books_read(struct books *k);
void books_date(struct books *k);
/* Tells whether the day's exports are new enough, and warns if not. It needs each line's `rest`. */
bool books_is_fresh(struct books *k, const struct books_day *day);
int books_price(struct books *k);
void books_explain(struct books *k);
int books_report(struct books *k);

#endif
