/* SPDX-License-Identifier: Apache-2.0
 * Puts the pages of exports together, and finds those that are missing. A bill that is too small
 * would make a rebate too large.
 */
#include "tools/ctl/reconcile/bill.h"

#include "proto/base/format.h"
#include "proto/rules/price.h"
#include "proto/text/plain.h"
#include "proto/text/text.h"
#include "proto/wire/hash.h"
#include "proto/wire/wire.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

static const char *const series_names[] = {
    [BILL_COMPLETIONS] = "completions", [BILL_EMBEDDINGS] = "embeddings",
    [BILL_MESSAGES] = "usage",          [BILL_COSTS] = "cost",
    [BILL_USAGE_ROWS] = "usage",        [BILL_COST_ROWS] = "cost"};

/* ---- for the readers ---- */

bool bill_fail(struct bill *b, const char *format, ...)
{
    BASE_FORMAT(b->why, sizeof b->why, format);
    return false;
}

bool bill_add(struct bill *b, struct base_buf *to, const void *item, size_t size)
{
    return base_buf_add(to, item, size) == 0 || bill_fail(b, "no memory");
}

uint64_t bill_hash(const char *text)
{
    struct proto_hash hash;
    uint64_t first;
    proto_sha256_of(text, strlen(text), &hash);
    memcpy(&first, hash.b, sizeof first);
    return first;
}

struct bill_date bill_date(int64_t us)
{
    struct bill_date date;
    struct proto_text t = proto_text_over(date.text, sizeof date.text);
    proto_text_time(&t, us);
    if (us % BILL_DAY_US == 0)
        date.text[strlen("2027-01-31")] = '\0';
    else
        memcpy(date.text + strlen("2027-01-31T10:00"), "Z", 2);
    return date;
}

bool bill_set_model(struct bill_row *row, struct proto_str name)
{
    if (name.n == 0 || name.n > PROTO_NAME_MAX || !proto_utf8_clean(name))
        return false;
    *(char *)mempcpy(row->model, name.p, name.n) = '\0';
    return true;
}

/* Clients call a model by its alias, and exports list the version that has answered. */
static void cut_version(char *name)
{
#define D "[0-9]"
    static const struct {
        const char *pattern;
        size_t n;
    } ends[] = {{"?*-20" D D "-" D D "-" D D, 11},
                {"?*-20" D D D D D D, 9},
                {"?*-[01]" D D D, 5},
                {"?*-latest", 7},
                {"claude-*-0", 2}};
#undef D
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++)
        if (fnmatch(ends[i].pattern, name, 0) == 0) {
            name[strlen(name) - ends[i].n] = '\0';
            return;
        }
}

void bill_plain_model(struct proto_str name, char out[PROTO_NAME_MAX + 1])
{
    size_t n = 0;
    for (uint32_t i = 0; i < name.n && n < PROTO_NAME_MAX; i++) {
        out[n++] = (char)tolower((unsigned char)name.p[i]);
        n = name.p[i] == '/' && i + 1 < name.n ? 0 : n;
    }
    out[n] = '\0';
    cut_version(out);
}

void bill_copy_text(char *out, size_t size, struct proto_str text)
{
    size_t n = 0;
    for (; n < text.n && n + 1 < size; n++) {
        out[n] = text.p[n];
        if (out[n] < ' ' || out[n] > '~')
            out[n] = '?';
    }
    out[n] = '\0';
}

static enum bill_answer answer_of(const char *said, const char *no, const char *yes)
{
    if (proto_plain_word(no, proto_str_of(said)).n > 0)
        return BILL_NO;
    return strcmp(said, yes) == 0 ? BILL_YES : BILL_UNSAID;
}

void bill_set_terms(struct bill_row *row, const char *tier, const char *window, const char *speed,
                    const char *geo)
{
    static const char *const tiers[PROTO_CLASS_COUNT] = {
        [PROTO_CLASS_standard] = "default|standard",
        [PROTO_CLASS_priority] = "priority|priority_on_demand",
        [PROTO_CLASS_flex] = "flex|flex-tier|flex_discount",
        [PROTO_CLASS_batch] = "batch"};
    unsigned class = 0;
    while (class < PROTO_CLASS_COUNT && proto_plain_word(tiers[class], proto_str_of(tier)).n == 0)
        class ++;
    row->class = class;
    row->is_free = strcmp(tier, "incentivized-tier") == 0;
    /* Excel writes "=" or "?" for a sign that its code page lacks, or reads UTF-8 as that page. */
    row->long_context = answer_of(window, "0-200k|≤ 200k|= 200k|? 200k|â‰¤ 200k", "200k-1M");
    row->fast = answer_of(speed, "standard", "fast");
    row->regional = answer_of(geo, "global|not_available", "us");
}

bool bill_take_parts(struct bill_row *row, bool nested)
{
    int64_t *n = row->tokens;
    n[PROTO_UNIT_cache_read] -= nested ? n[PROTO_UNIT_audio_cache_read] : 0;
    n[PROTO_UNIT_cache_write] -= nested ? n[PROTO_UNIT_cache_write_1h] : 0;
    for (unsigned unit = PROTO_UNIT_cache_read; unit < PROTO_UNIT_request; unit++)
        n[proto_unit_is_input(unit) ? PROTO_UNIT_input : PROTO_UNIT_output] -= n[unit];
    return n[PROTO_UNIT_input] >= 0 && n[PROTO_UNIT_output] >= 0 && n[PROTO_UNIT_cache_read] >= 0 &&
           n[PROTO_UNIT_cache_write] >= 0;
}

void bill_close(struct bill *b)
{
    base_buf_close(&b->rows);
    base_buf_close(&b->spans);
    base_buf_close(&b->sheets);
}

/* ---- spans ---- */

struct spans {
    struct bill_span *e; /* by their start */
    size_t n;
};

static int span_order(const void *left, const void *right)
{
    const struct bill_span *a = left, *b = right;
    if (a->start_us != b->start_us)
        return a->start_us < b->start_us ? -1 : 1;
    if (a->series != b->series)
        return a->series < b->series ? -1 : 1;
    return (a->group > b->group) - (a->group < b->group);
}

static bool serves(const struct bill_span *s, enum bill_series series)
{
    return s->series == series || s->series == BILL_IDLE ||
           (series == BILL_IDLE && s->series < BILL_IDLE);
}

/* Up to when the series has buckets without a gap. *next_us: where the gap ends. */
static int64_t reach(struct spans all, enum bill_series series, int64_t from_us, int64_t *next_us)
{
    for (size_t i = 0; i < all.n; i++) {
        const struct bill_span *s = &all.e[i];
        if (!serves(s, series) || s->end_us <= from_us)
            continue;
        if (s->start_us > from_us) {
            *next_us = s->start_us < *next_us ? s->start_us : *next_us;
            break;
        }
        from_us = s->end_us;
    }
    return from_us;
}

/* Sets found[place] to the time of the latest use in the span's download, which `last` ends. */
static void find_seen(struct spans all, int64_t *found)
{
    int64_t seen_us[BILL_CSV] = {0};
    for (size_t i = all.n; i-- > 0;) {
        const struct bill_span *s = &all.e[i];
        for (enum bill_series series = 0; series < BILL_CSV && s->last; series++)
            seen_us[series] = serves(s, series) ? 0 : seen_us[series];
        if (s->used && seen_us[s->series] == 0)
            seen_us[s->series] = s->start_us;
        found[s->place] = seen_us[s->series];
    }
}

/* Sets found[place] to -1 for each span that repeats another one. */
static bool find_repeated(struct bill *b, struct spans all, int64_t *found)
{
    const struct bill_span *last[BILL_CSV] = {0};
    for (size_t i = 0; i < all.n; i++) {
        const struct bill_span *s = &all.e[i], *before = last[s->series];
        last[s->series] = s;
        if (!before || s->series == BILL_IDLE || before->end_us <= s->start_us ||
            before->group != s->group)
            continue;
        if (before->start_us != s->start_us || before->end_us != s->end_us ||
            before->content != s->content)
            return bill_fail(b,
                             "%s and %s have different figures for %s of the %s export: give only "
                             "the pages of one download. Download several projects together",
                             before->file, s->file, bill_date(s->start_us).text,
                             series_names[s->series]);
        found[s->place] = -1;
    }
    return true;
}

/* Pages of rows are in no order of time, so only the lack of the last one shows. */
static bool is_followed(const struct bill *b, struct spans all, const struct bill_span *s)
{
    int64_t next_us = 0;
    if (s->series <= BILL_IDLE)
        return (b->until_us != 0 && s->end_us >= b->until_us) || s->end_us < b->since_us ||
               reach(all, s->series, s->end_us, &next_us) > s->end_us;
    for (size_t i = 0; i < all.n; i++)
        if (all.e[i].series == s->series && all.e[i].last)
            return true;
    return false;
}

static bool check_announced(struct bill *b, struct spans all)
{
    for (size_t i = 0; i < all.n; i++) {
        const struct bill_span *s = &all.e[i];
        if (!s->more || is_followed(b, all, s))
            continue;
        const bool timed = s->series <= BILL_IDLE;
        return bill_fail(b,
                         "a page is missing: %s says has_more, but no file has the %s%s. Download "
                         "it with that page's next_page as the parameter 'page'",
                         s->file, timed ? "page that begins at " : "last page",
                         timed ? bill_date(s->end_us).text : "");
    }
    return true;
}

static bool check_gaps(struct bill *b, struct spans all)
{
    bool given[BILL_CSV] = {false};
    for (size_t i = 0; i < all.n; i++)
        given[all.e[i].series] = true;
    for (enum bill_series series = 0; series < BILL_IDLE; series++) {
        int64_t next_us = b->until_us;
        const int64_t end_us = reach(all, series, b->since_us, &next_us);
        if (given[series] && end_us < b->until_us)
            return bill_fail(b,
                             "a page is missing: the %s export has nothing from %s until %s. "
                             "Download it, or choose other days with --since and --until",
                             series_names[series], bill_date(end_us).text, bill_date(next_us).text);
    }
    return true;
}

/* ---- the days ---- */

static void widen(int64_t time_us[2], int64_t start_us, int64_t end_us)
{
    time_us[0] = start_us < time_us[0] ? start_us : time_us[0];
    time_us[1] = end_us > time_us[1] ? end_us : time_us[1];
}

/* Only whole days count. An export without buckets is taken to have the whole days of its rows. */
static bool choose_days(struct bill *b, struct spans all)
{
    int64_t time_us[2] = {BILL_END_US, 0};
    size_t n;
    const struct bill_row *rows = bill_rows(b, &n);
    for (size_t i = 0; i < all.n; i++) {
        widen(time_us, all.e[i].start_us, all.e[i].end_us);
        b->loose_cost |= all.e[i].series == BILL_COST_ROWS;
    }
    for (size_t i = 0; i < n; i++) {
        const int64_t day_us = rows[i].time_us - rows[i].time_us % BILL_DAY_US;
        if (rows[i].source >= BILL_IDLE)
            widen(time_us, day_us, day_us + BILL_DAY_US);
        b->has_tokens |= rows[i].has_tokens;
        b->has_cost |= rows[i].has_cost;
    }
    if (!b->has_tokens && !b->has_cost && !b->may_be_idle)
        return bill_fail(b, "the exports have no tokens and no cost");
    if (b->since_us == 0)
        b->since_us = (time_us[0] + BILL_DAY_US - 1) / BILL_DAY_US * BILL_DAY_US;
    if (b->until_us == 0)
        b->until_us = time_us[1] / BILL_DAY_US * BILL_DAY_US;
    if (b->since_us >= b->until_us)
        return bill_fail(b,
                         "no whole day (UTC) is left to compare: the exports go from %s until %s",
                         bill_date(time_us[0]).text, bill_date(time_us[1]).text);
    if (b->until_us - b->since_us > BILL_DAYS_MAX * BILL_DAY_US)
        return bill_fail(b, "%s until %s is more than %d days: use --since and --until",
                         bill_date(b->since_us).text, bill_date(b->until_us).text, BILL_DAYS_MAX);
    return true;
}

static bool check_map(struct bill *b)
{
    for (const struct bill_column *c = b->map; c < b->map + b->mapped; c++)
        if (!c->found)
            return bill_fail(b, "--map: no CSV file has a column '%.*s'", (int)c->name.n,
                             c->name.p);
    return true;
}

static void keep_rows(struct bill *b, const int64_t *found)
{
    size_t n, kept = 0;
    struct bill_row *rows = bill_rows(b, &n);
    for (size_t i = 0; i < n; i++) {
        const int64_t seen_us = found[rows[i].span];
        rows[i].seen_us = rows[i].seen_us != 0 ? rows[i].seen_us : seen_us;
        if (rows[i].time_us >= b->since_us && rows[i].time_us < b->until_us && seen_us >= 0)
            rows[kept++] = rows[i];
    }
    b->rows.end = kept * sizeof *rows;
}

bool bill_finish(struct bill *b)
{
    const struct spans all = {(void *)b->spans.base, b->spans.end / sizeof *all.e};
    int64_t *found = calloc(all.n + 1, sizeof *found);
    if (!found)
        return bill_fail(b, "no memory");
    if (all.n > 0)
        qsort(all.e, all.n, sizeof *all.e, span_order);
    find_seen(all, found);
    const bool whole = check_map(b) && find_repeated(b, all, found) && check_announced(b, all) &&
                       choose_days(b, all) && check_gaps(b, all);
    if (whole)
        keep_rows(b, found);
    free(found);
    return whole;
}
