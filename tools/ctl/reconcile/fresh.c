/* SPDX-License-Identifier: Apache-2.0
 * Decides whether a day's exports are newer than its last call. A call that an export lacks looks
 * free, so an older export gives no rebate. The first rule that applies decides:
 *
 * 1. Yes, if each export reports use after that call. Empty buckets prove nothing, because
 *    providers also write them for the future.
 * 2. No, if a file or --downloaded is dated before that call. A later date of a file proves
 *    nothing, because a copy gets a new one.
 * 3. Yes, if --downloaded is long after that call, or if the export matches --total.
 * 4. No. Figures that look whole prove nothing, because outside use can replace a missing call.
 *    They only let a comparison without --apply show the rebate, and keep --apply from failing.
 */
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/books.h"

#include <stdlib.h>

/* A provider may take this long to add a call to its exports. */
#define LAG_US BILL_DAY_US
/* A cost fits its tokens if it differs from their price by at most one part in so many. */
enum { FIT_PARTS = 100000 };

/* A workspace's file that is too old may have no row on a later day, while other files have. */
static void doubt_later_days(struct books *k, const struct bill_row *last)
{
    size_t n;
    const struct bill_row *rows = bill_rows(k->bill, &n);
    for (const struct bill_row *row = rows; row < rows + n; row++)
        if (row->workspace == last->workspace && row->has_tokens && row->seen_us > last->seen_us)
            return;
    for (struct books_day *day = k->days; day < k->days + k->n_days; day++)
        if (!day->early && day->last_us > last->seen_us)
            day->doubted = last;
}

void books_date(struct books *k)
{
    size_t n;
    const struct bill_row *rows = bill_rows(k->bill, &n);
    for (const struct bill_row *row = rows; row < rows + n; row++) {
        struct books_day *day = books_day(k, row->time_us);
        if (row->workspace && row->has_tokens && row->time_us == row->seen_us)
            doubt_later_days(k, row);
        if (!day || day->early || row->seen_us >= day->last_us ||
            (!row->has_tokens && !row->has_cost))
            continue;
        /* A file that is dated before its own day has got its date from a wrong clock. */
        const bool dated = row->saved_us >= day->start_us;
        day->early = dated && row->saved_us < day->last_us;
        day->recent |= dated && row->saved_us < day->last_us + LAG_US;
        if (!day->doubted || day->early || row->has_tokens)
            day->doubted = row;
    }
}

/* Without a count of requests, the export must have more input than all calls but the last can
 * have had. Either way, calls across midnight must not be able to stand in for a missing one. */
static bool needs_every_call(const struct books_line *l)
{
    if (l->billed_calls > 0)
        return l->billed_calls >= l->inner_calls + l->crossing_calls;
    return l->crossing_calls == 0 && l->billed.input > l->most_input - l->last_input;
}

/* Outside use can replace missing calls. So no day may have more of this model than its calls
 * explain. If a file is dated soon after the last call, another day must be whole, too. */
static bool line_is_whole(const struct books *k, const struct books_day *day,
                          const struct books_line *line)
{
    bool witness = !day->recent;
    for (const struct books_day *d = k->days; d < k->days + k->n_days; d++) {
        for (const struct books_line *l = d->lines; l; l = l->next)
            if (strcmp(l->model, line->model) == 0 &&
                (l->billed_calls > l->inner_calls + l->crossing_calls ||
                 (l->crossing_calls == 0 && l->billed.input > l->most_input)))
                return false;
        witness |= !d->doubted && d->first_cost && d->last_us > 0;
    }
    return witness && needs_every_call(line);
}

static bool usage_is_whole(const struct books *k, const struct books_day *day)
{
    for (const struct books_line *l = day->lines; l && day->doubted->has_tokens; l = l->next)
        if (!l->skipped && l->uncertain > l->by_hand && !line_is_whole(k, day, l))
            return false;
    return true;
}

/* A cost that fits the day's tokens has them all. Any other cost may be cut off. That matters if
 * some day's bill is more than 1 % above its tokens at our prices, because then only the cost
 * export keeps the charges above the bill. */
static bool cost_is_whole(const struct books *k, const struct books_day *day)
{
    if (llabs(day->billed - day->expected) < day->billed / FIT_PARTS)
        return true;
    for (const struct books_day *d = k->days; d < k->days + k->n_days; d++) {
        const struct books_line sum = books_sum(d);
        if (d->billed - d->rounding - sum.listed - sum.rest > d->billed / 100)
            return false;
    }
    return day->billed + day->rounding > books_sum(day).listed;
}

bool books_is_fresh(struct books *k, const struct books_day *day)
{
    const int64_t stated_us = args_number(k->a, "downloaded");
    const bool early = day->early || (stated_us != 0 && stated_us < day->last_us);
    const bool vouched = stated_us >= day->last_us + LAG_US || k->matches_total;
    if (!day->doubted || (!early && vouched))
        return true;
    const bool looks_whole = !early && usage_is_whole(k, day) && cost_is_whole(k, day);
    if (looks_whole && !args_given(k->a, "apply"))
        return true;
    k->withheld |= !looks_whole;
    price_warn(k->c,
               "%s gets no rebate: %s %s older than that day's last call, at %s. Use exports that "
               "were downloaded on %s (UTC) or later, and give that day as --downloaded%s",
               bill_date(day->start_us).text, day->doubted->file, early ? "is" : "may be",
               bill_date(day->last_us).text, bill_date(day->start_us + BILL_DAY_US + LAG_US).text,
               early ? "" : ". Or give the invoice's sum for these days as --total");
    return false;
}
