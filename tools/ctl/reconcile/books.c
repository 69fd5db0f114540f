/* SPDX-License-Identifier: Apache-2.0
 * The days and lines of the books, and the provider's side of them.
 */
#include "tools/ctl/reconcile/books.h"

#include "proto/text/printed.h"
#include "tools/ctl/price/price.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- names of models ---- */

static struct proto_str their_name(const struct books *k, struct proto_str ours)
{
    const char *pair;
    for (unsigned at = 0; (pair = args_next(k->a, "model", &at)) != NULL;)
        if (strncmp(pair, ours.p, ours.n) == 0 && pair[ours.n] == '=')
            return proto_str_of(pair + ours.n + 1);
    return ours;
}

void books_model(const struct books *k, struct proto_str name, bool ours,
                 char out[PROTO_NAME_MAX + 1])
{
    if (ours && name.n > 0)
        name = their_name(k, prices_without_option(name));
    bill_plain_model(name, out);
}

static bool is_skipped(const struct books *k, const char *model)
{
    char name[PROTO_NAME_MAX + 1];
    const char *given;
    for (unsigned at = 0; (given = args_next(k->a, "skip-model", &at)) != NULL;) {
        books_model(k, proto_str_of(given), true, name);
        if (strcmp(name, model) == 0)
            return true;
    }
    return false;
}

/* ---- days and lines ---- */

struct books_day *books_day(struct books *k, int64_t time_us)
{
    const int64_t after_us = time_us - k->bill->since_us;
    const size_t i = (size_t)(after_us / BILL_DAY_US);
    return after_us >= 0 && i < k->n_days ? &k->days[i] : NULL;
}

struct books_line *books_line(const struct books *k, struct books_day *day, const char *model)
{
    struct books_line **at = &day->lines;
    while (*at && strcmp((*at)->model, model) < 0)
        at = &(*at)->next;
    if (*at && strcmp((*at)->model, model) == 0)
        return *at;
    struct books_line *line = calloc(1, sizeof *line);
    if (!line)
        return NULL;
    (void)snprintf(line->model, sizeof line->model, "%s", model);
    line->skipped = is_skipped(k, model);
    line->next = *at;
    *at = line;
    return line;
}

struct books_line books_sum(const struct books_day *day)
{
    struct books_line sum = {0};
    for (const struct books_line *l = day->lines; l; l = l->next) {
        books_add_tokens(&sum.billed, &l->billed);
        books_add_tokens(&sum.counted, &l->counted);
        books_add(&sum.calls, l->calls);
        books_add(&sum.uncertain_calls, l->uncertain_calls);
        books_add(&sum.crossing_calls, l->crossing_calls);
        books_add(&sum.charged, l->charged);
        books_add(&sum.rebated, l->rebated);
        books_add(&sum.crossing, l->crossing);
        books_add(&sum.listed, l->listed);
        books_add(&sum.forgiven, l->forgiven);
        books_add(&sum.rest, l->rest < 0 ? INT64_MAX : l->rest);
        books_add(&sum.surplus, l->surplus);
        books_add(&sum.due, l->due);
        sum.causes |= l->causes;
    }
    return sum;
}

void books_close(struct books *k)
{
    for (size_t i = 0; i < k->n_days; i++)
        for (struct books_line *l; (l = k->days[i].lines) != NULL; free(l))
            k->days[i].lines = l->next;
    base_buf_close(&k->shares);
}

/* ---- the bill ---- */

/* Two downloads of the same thing would count twice. Those of different workspaces add up. *first
 * begins a list with one row for each workspace. `link` says which of a row's links it uses. */
static int note_source(struct books *k, struct bill_row **first, struct bill_row *row,
                       unsigned link, const char *what)
{
    for (; *first; first = &(*first)->next_workspace[link]) {
        const struct bill_row *other = *first;
        const bool same = other->workspace == row->workspace;
        if (other->source != row->source && (same || !other->workspace || !row->workspace))
            return ctl_fail(k->c, CTL_USAGE, "export",
                            "%s and %s both have %s on %s: give only one of them. If they are of "
                            "different workspaces or keys, put their rows into one file",
                            other->file, row->file, what,
                            bill_date(row->time_us - row->time_us % BILL_DAY_US).text);
        if (same)
            return CTL_OK;
    }
    *first = row;
    return CTL_OK;
}

static int take_tokens(struct books *k, struct books_day *day, struct bill_row *row)
{
    char model[PROTO_NAME_MAX + 1];
    books_model(k, proto_str_of(row->model), false, model);
    struct books_line *line = books_line(k, day, model);
    if (!line)
        return books_no_memory(k);
    for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++)
        books_add(proto_unit_is_input(unit) ? &line->billed.input : &line->billed.output,
                  row->tokens[unit]);
    books_add(&line->billed.cached,
              row->tokens[PROTO_UNIT_cache_read] + row->tokens[PROTO_UNIT_audio_cache_read]);
    books_add(&line->billed_calls, row->calls);
    return note_source(k, &line->first, row, 0, model);
}

int books_open(struct books *k)
{
    size_t n;
    struct bill_row *rows = bill_rows(k->bill, &n);
    int rv = CTL_OK;
    int64_t day_us = k->bill->since_us;
    for (; day_us < k->bill->until_us && day_us + BILL_DAY_US <= k->now_us; day_us += BILL_DAY_US)
        k->days[k->n_days++] = (struct books_day){
            .start_us = day_us, .ready_us = day_us + BOOKS_READY_DAYS * BILL_DAY_US};
    if (k->n_days == 0)
        return ctl_fail(k->c, CTL_USAGE, "export",
                        "%s has not ended (UTC), so it cannot be compared", bill_date(day_us).text);
    if (day_us < k->bill->until_us)
        price_notice(k->c, "%s has not ended (UTC), so it is left out", bill_date(day_us).text);
    for (struct bill_row *row = rows; row < rows + n && rv == CTL_OK; row++) {
        struct books_day *day = books_day(k, row->time_us);
        if (day && row->has_tokens)
            rv = take_tokens(k, day, row);
        if (day && row->has_cost && rv == CTL_OK) {
            books_add(&day->billed, row->cost);
            day->rounding += row->rounding;
            k->rounding += row->rounding;
            rv = note_source(k, &day->first_cost, row, 1, "the cost");
        }
    }
    return rv;
}

static int check_line(struct books *k, const struct books_day *day, const struct books_line *l)
{
    const bool input = l->billed.input < l->exact.input;
    if (l->skipped || (!input && l->billed.output >= l->exact.output))
        return CTL_OK;
    return ctl_fail(
        k->c, CTL_USAGE, "export",
        "the usage export has %" PRId64
        " %s tokens of %s on %s, but the provider has reported %" PRId64
        " in its answers. A page or an export is missing, is filtered, or was downloaded too "
        "early.%s",
        input ? l->billed.input : l->billed.output, input ? "input" : "output", l->model,
        bill_date(day->start_us).text, input ? l->exact.input : l->exact.output,
        l->first ? ""
                 : " If the export has another name for the model, give --model OURS=THEIRS. If no "
                   "export has its tokens, give --skip-model");
}

/* The provider shows whole cents. So exact costs outweigh such a total that is less than a cent
 * above them. */
static int check_total(struct books *k)
{
    int64_t billed = 0;
    for (size_t i = 0; i < k->n_days; i++)
        books_add(&billed, k->days[i].billed);
    books_add(&k->unseen, args_number(k->a, "total"));
    k->unseen = k->unseen > billed + k->rounding ? k->unseen - billed - k->rounding : 0;
    if (k->unseen < PROTO_CENT) {
        k->matches_total = args_number(k->a, "total") > billed - k->rounding - PROTO_CENT;
        if (k->rounding == 0 && args_number(k->a, "total") % PROTO_CENT == 0)
            k->unseen = 0;
        if (k->unseen > 0)
            price_notice(k->c, "--total is $%s above the cost export, so rebates leave that much",
                         proto_dollars(k->unseen).text);
        return CTL_OK;
    }
    return ctl_fail(k->c, CTL_USAGE, "export",
                    "the cost export has $%s from %s until %s, but --total says $%s. A page is "
                    "missing, or the export is filtered, or was downloaded too early",
                    proto_dollars(billed).text, bill_date(k->days[0].start_us).text,
                    bill_date(k->days[k->n_days - 1].start_us + BILL_DAY_US).text,
                    proto_dollars(args_number(k->a, "total")).text);
}

int books_check(struct books *k)
{
    for (const struct books_day *day = k->days; day < k->days + k->n_days; day++) {
        const struct books_line sum = books_sum(day);
        for (const struct books_line *l = day->lines; l && k->bill->has_tokens; l = l->next)
            if (check_line(k, day, l) != CTL_OK)
                return CTL_USAGE;
        if (k->bill->has_cost && !day->first_cost && sum.billed.input > 0 && sum.charged > 0)
            return ctl_fail(k->c, CTL_USAGE, "export",
                            "a page is missing: the usage export has tokens on %s, but the cost "
                            "export has nothing on that day",
                            bill_date(day->start_us).text);
    }
    return args_given(k->a, "total") ? check_total(k) : CTL_OK;
}
