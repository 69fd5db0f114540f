/* SPDX-License-Identifier: Apache-2.0
 * For each dimension it reads all rows of both periods, and joins them by name. A `top` of the store
 * would miss what is gone. The rows of a dimension add up to the whole change.
 */
#include "proto/admin/statement/compare.h"

#include "proto/admin/nouns.h"
#include "proto/admin/statement/compare_period.h"
#include "proto/base/clock.h"
#include "proto/message/period.h"
#include "proto/secret/vault.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { PRESENT, BEFORE, PERIODS };
enum { UNEQUAL_PARTS = 50 }; /* people are told if a period was widened by more than one of them */

/* An element of the document's `list`. */
struct change {
    uint32_t number; /* of a team or key */
    const char *name;
    int64_t spent[PERIODS], calls[PERIODS];
};

/* Two queries ask what time is added up. Then two ask for each dimension. */
struct comparison {
    unsigned asked;
    struct compare_periods periods;
    struct proto_span added[PERIODS];
    struct change total;
    yyjson_mut_val *changes;
};

/* round counts from 1. 0: there are no more. */
static unsigned dimension_of(const struct admin_document *d, unsigned round)
{
    static const uint8_t usual[] = {PROTO_BY_team, PROTO_BY_key, PROTO_BY_model};
    if (d->asked.usage.by != 0)
        return round == 1 ? d->asked.usage.by : 0;
    return round <= sizeof usual ? usual[round - 1] : 0;
}

/* ---- the request ---- */

bool admin_compare_complete(struct admin_reader *r, void *query)
{
    static const char *const others[] = {"since", "until", "month"};
    const struct proto_usage_query *q = &((const struct proto_query *)query)->usage;
    const char *dashes = r->options ? "--" : "";
    yyjson_mut_val *period = admin_member(r, "period");
    char room[PROTO_ZONE_ENTRY];
    const struct compare_calendar utc = {proto_zone_of(proto_str_of(""), 0, room), 1,
                                         base_wall_us()};
    struct compare_periods unused;
    for (unsigned i = 0; period && i < sizeof others / sizeof *others; i++)
        if (admin_member(r, others[i]))
            return admin_refuse(r, "period", " and %s%s exclude each other", dashes, others[i]);
    if (period && !compare_periods_named(&utc, admin_text(period), &unused))
        return admin_refuse(r, "period",
                            ": expected up to %d days, hours or minutes, as 7d or 24h; or today, "
                            "yesterday, week, last-week, month or last-month",
                            COMPARE_STEPS_MAX);
    if (admin_member(r, "until") && !admin_member(r, "since"))
        return admin_refuse(r, "until", " needs %ssince", dashes);
    if (admin_member(r, "until") && q->until_us == q->since_us)
        return admin_refuse(r, "until", " must be after %ssince", dashes);
    return admin_period_complete(r, query);
}

static bool choose_periods(struct admin_document *d, struct comparison *c)
{
    const struct compare_calendar calendar = {
        {d->period.offsets, d->period.offsets_n}, d->billing_day, base_wall_us()};
    const struct proto_span span = {d->asked.usage.since_us, d->asked.usage.until_us};
    yyjson_mut_val *name = yyjson_mut_obj_get(d->request, "period");
    if (span.start_us >= calendar.now_us)
        return admin_document_fail(d, PROTO_NOT_FOUND, "that period has not begun");
    if (span.start_us == 0 && !yyjson_mut_obj_get(d->request, "since"))
        (void)compare_periods_named(&calendar, name ? admin_text(name) : proto_str_of("7d"),
                                    &c->periods);
    else
        c->periods = compare_periods_of(&calendar, span);
    c->added[PRESENT] = c->periods.present;
    c->added[BEFORE] = c->periods.before;
    c->changes = yyjson_mut_arr(d->doc);
    return c->periods.before.start_us > 0 ||
           admin_document_fail(d, PROTO_NOT_FOUND, "the period before would begin before 1970");
}

/* ---- rows ---- */

/* Many people call their key "laptop". */
static const char *name_of(const struct admin_document *d, const struct proto_usage_row *row,
                           unsigned dimension)
{
    char owner[VAULT_TEXT_MAX + 1], text[PROTO_NAME_MAX + sizeof owner + sizeof " ()"];
    const struct vault *vault = d->task->reader.vault;
    const char *name = admin_copy(d->doc, admin_name_in_sum(row, dimension)).p;
    if (dimension != PROTO_BY_key || !admin_is_true(d->request, "with_member") || vault == NULL ||
        !vault_open(vault, row->address, owner))
        return name;
    if (name[0] == '\0')
        (void)snprintf(text, sizeof text, "#%u (%s)", (unsigned)row->key, owner);
    else
        (void)snprintf(text, sizeof text, "%s (%s)", name, owner);
    return admin_copy(d->doc, proto_str_of(text)).p;
}

static void take_row(struct admin_document *d, const union admin_row *any)
{
    struct comparison *c = d->own;
    const struct proto_usage_row *row = &any->usage;
    const unsigned round = (c->asked - 1) / PERIODS, period = (c->asked - 1) % PERIODS;
    if (round == 0) {
        *(d->rows == 1 ? &c->added[period].start_us : &c->added[period].end_us) = row->time_us;
        return;
    }
    const unsigned dimension = dimension_of(d, round);
    struct change change = {.number = dimension == PROTO_BY_key ? row->key : row->team,
                            .name = name_of(d, row, dimension)};
    change.spent[period] = row->spent;
    change.calls[period] = row->calls;
    if (base_buf_add(&d->list, &change, sizeof change) != 0)
        admin_document_fail(d, PROTO_USAGE_BUSY, "out of memory");
}

/* ---- one dimension ---- */

/* An org's accounts are int64, so no true sum or difference wraps. */
static int64_t difference(const struct change *c)
{
    return (int64_t)((uint64_t)c->spent[PRESENT] - (uint64_t)c->spent[BEFORE]);
}

static void add(struct change *to, const struct change *c)
{
    for (unsigned i = 0; i < PERIODS; i++) {
        to->spent[i] = (int64_t)((uint64_t)to->spent[i] + (uint64_t)c->spent[i]);
        to->calls[i] += c->calls[i];
    }
}

static int by_name(const void *first, const void *second)
{
    const struct change *a = first, *b = second;
    if (a->number != b->number)
        return a->number < b->number ? -1 : 1;
    return a->number != 0 ? 0 : strcmp(a->name, b->name);
}

static int by_size(const void *first, const void *second)
{
    const int64_t a = llabs(difference(first)), b = llabs(difference(second));
    return a != b ? (a > b ? -1 : 1) : by_name(first, second);
}

/* Makes one of the two rows of each name, the largest change first. Returns how many are left. */
static size_t join(struct change *all, size_t n)
{
    size_t left = 0;
    if (n == 0)
        return 0;
    qsort(all, n, sizeof *all, by_name);
    for (size_t i = 0; i < n; i++) {
        if (left > 0 && by_name(&all[left - 1], &all[i]) == 0)
            add(&all[left - 1], &all[i]);
        else
            all[left++] = all[i];
    }
    qsort(all, left, sizeof *all, by_size);
    return left;
}

/* NULL: it has calls in both periods, or in none. */
static const char *novelty_of(const struct change *c)
{
    const bool now = c->calls[PRESENT] > 0, before = c->calls[BEFORE] > 0;
    return now == before ? NULL : now ? "new" : "gone";
}

static void write_figures(const struct admin_document *d, yyjson_mut_val *to,
                          const struct change *c)
{
    char percent[32] = "";
    admin_put_money(d->doc, to, "spent_before", c->spent[BEFORE]);
    admin_put_money(d->doc, to, "spent", c->spent[PRESENT]);
    admin_put_money(d->doc, to, "change", difference(c));
    if (c->spent[BEFORE] > 0)
        (void)snprintf(percent, sizeof percent, "%.1f",
                       100 * (double)difference(c) / (double)c->spent[BEFORE]);
    yyjson_mut_obj_add_val(d->doc, to, "change_percent",
                           percent[0] ? yyjson_mut_real(d->doc, strtod(percent, NULL))
                                      : yyjson_mut_null(d->doc));
    yyjson_mut_obj_add_sint(d->doc, to, "calls_before", c->calls[BEFORE]);
    yyjson_mut_obj_add_sint(d->doc, to, "calls", c->calls[PRESENT]);
}

static void write_change(const struct admin_document *d, yyjson_mut_val *list, const char *by,
                         const struct change *c, const char *state)
{
    yyjson_mut_val *to = yyjson_mut_arr_add_obj(d->doc, list);
    yyjson_mut_obj_add_str(d->doc, to, "by", by);
    yyjson_mut_obj_add_str(d->doc, to, "name", c->name);
    yyjson_mut_obj_add_uint(d->doc, to, "number", c->number);
    yyjson_mut_obj_add_str(d->doc, to, "state", state);
    write_figures(d, to, c);
}

/* The `top` largest changes, as many more that are new or gone, and the rest as one row. */
static void close_dimension(struct admin_document *d, struct comparison *c, unsigned dimension)
{
    struct change *all = (void *)d->list.base, rest = {.name = ""}, total = rest;
    const size_t n = join(all, d->list.end / sizeof *all), top = d->asked.usage.top;
    const char *by = proto_dimension_name(dimension);
    for (size_t i = 0, more = 0; i < n; i++) {
        const char *novelty = novelty_of(&all[i]);
        add(&total, &all[i]);
        if ((i < top && difference(&all[i]) != 0) || (novelty && more++ < top))
            write_change(d, c->changes, by, &all[i], novelty ? novelty : "changed");
        else
            add(&rest, &all[i]);
    }
    if (rest.spent[PRESENT] || rest.spent[BEFORE] || rest.calls[PRESENT] || rest.calls[BEFORE])
        write_change(d, c->changes, by, &rest, "others");
    c->total = total;
    base_buf_clear(&d->list);
}

/* ---- the whole ---- */

static bool is_widened(struct proto_span asked, struct proto_span added)
{
    const int64_t length_us = asked.end_us - asked.start_us;
    return llabs(added.end_us - added.start_us - length_us) > length_us / UNEQUAL_PARTS;
}

static void finish(struct admin_document *d, struct comparison *c)
{
    yyjson_mut_val *before = yyjson_mut_obj(d->doc);
    char notice[ADMIN_NOTICE_MAX];
    c->added[PRESENT].end_us =
        c->periods.running ? c->periods.present.end_us : c->added[PRESENT].end_us;
    admin_document_period(d, d->out, c->added[PRESENT]);
    admin_document_period(d, before, c->added[BEFORE]);
    yyjson_mut_obj_add_val(d->doc, d->out, "before", yyjson_mut_obj_remove_key(before, "period"));
    yyjson_mut_obj_add_bool(d->doc, d->out, "running", c->periods.running);
    write_figures(d, d->out, &c->total);
    yyjson_mut_obj_add_val(d->doc, d->out, "changes", c->changes);
    (void)snprintf(d->subject, sizeof d->subject, "changes-until-%s",
                   admin_text_at(d->out, "/period/last_day"));
    if (admin_period_notice(&d->period, notice))
        admin_add_notice(d->doc, d->out, notice);
    if (d->created_us > c->added[BEFORE].start_us)
        admin_add_notice(d->doc, d->out,
                         "The organisation was made after the period before had begun.");
    if (is_widened(c->periods.present, c->added[PRESENT]) ||
        is_widened(c->periods.before, c->added[BEFORE]))
        admin_add_notice(d->doc, d->out,
                         "Old sums are kept by the hour or by the day, so the two periods "
                         "are not quite alike.");
}

static bool next(struct admin_document *d, struct proto_query *q)
{
    struct comparison *c = d->own;
    const unsigned round = c->asked / PERIODS, period = c->asked % PERIODS;
    if (c->asked++ == 0 && !choose_periods(d, c))
        return false;
    if (round > 1 && period == 0)
        close_dimension(d, c, dimension_of(d, round - 1));
    if (round > 0 && dimension_of(d, round) == 0) {
        finish(d, c);
        return false;
    }
    q->head.kind = PROTO_QUERY_usage;
    q->head.of = round == 0 ? PROTO_USAGE_PERIOD : 0;
    q->usage = d->asked.usage;
    q->usage.by = (uint8_t)(round == 0 ? 0 : dimension_of(d, round));
    q->usage.top = 0;
    q->usage.since_us = c->added[period].start_us;
    q->usage.until_us = c->added[period].end_us;
    return true;
}

/* ---- the other forms ---- */

#define FIGURES                                                                                    \
    {.name = "spent_before", .kind = ADMIN_MONEY}, {.name = "spent", .kind = ADMIN_MONEY},         \
        {.name = "change", .kind = ADMIN_MONEY}, {.name = "calls_before", .kind = ADMIN_SIGNED},   \
    {                                                                                              \
        .name = "calls", .kind = ADMIN_SIGNED                                                      \
    }
const struct admin_field admin_compare_members[] = {
    {.name = "running", .kind = ADMIN_SWITCH}, FIGURES, {0}};

static yyjson_mut_val *table(const struct admin_document *d, const struct admin_field **columns)
{
    static const struct admin_field fields[] = {{.name = "by"},
                                                {.name = "name", .kind = ADMIN_TEXT},
                                                {.name = "number"},
                                                {.name = "state"},
                                                FIGURES,
                                                {.name = "change_percent"},
                                                {0}};
    const struct comparison *c = d->own;
    yyjson_mut_val *rows = yyjson_mut_val_mut_copy(d->doc, c->changes);
    write_change(d, rows, "total", &c->total, "");
    *columns = fields;
    return rows;
}

/* A copy of a change, with its name and its percentage as people read them. */
static yyjson_mut_val *for_people(const struct admin_document *d, yyjson_mut_val *change,
                                  const char *name)
{
    yyjson_mut_val *row = yyjson_mut_val_mut_copy(d->doc, change);
    yyjson_mut_val *percent = yyjson_mut_obj_get(row, "change_percent");
    const char *state = admin_text_of(row, "state").p;
    const uint64_t number = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "number"));
    char text[32] = "";
    if (strcmp(state, "new") == 0 || strcmp(state, "gone") == 0)
        (void)snprintf(text, sizeof text, "%s", state);
    else if (yyjson_mut_is_real(percent))
        (void)snprintf(text, sizeof text, "%+.1f%%", yyjson_mut_get_real(percent));
    admin_put_text(d->doc, row, "how", proto_str_of(text));
    (void)snprintf(text, sizeof text, "#%u", (unsigned)number);
    name = strcmp(state, "others") == 0 ? "All others" : !name[0] && number ? text : name;
    admin_put_text(d->doc, row, "name", proto_str_of(name));
    return row;
}

static void lay_out_dimension(const struct admin_document *d, struct paper *p, const char *by)
{
    const struct comparison *c = d->own;
    char title[16], none[24];
    const struct paper_column columns[] = {{title, "name", PAPER_NAME, none},
                                           {"Before", "spent_before_nanos", PAPER_DOLLARS, NULL},
                                           {"Now", "spent_nanos", PAPER_DOLLARS, NULL},
                                           {"Change", "change_nanos", PAPER_CHANGE, NULL},
                                           {"In %", "how", PAPER_WORD, NULL},
                                           {"Calls before", "calls_before", PAPER_COUNT, NULL},
                                           {"Calls now", "calls", PAPER_COUNT, NULL},
                                           {0}};
    yyjson_mut_val *rows = yyjson_mut_arr(d->doc), *total = yyjson_mut_obj(d->doc);
    (void)snprintf(title, sizeof title, "%c%s", toupper(by[0]), by + 1);
    (void)snprintf(none, sizeof none, "No %s", by);
    JSON_EACH (row, c->changes)
        if (strcmp(admin_text_at(row, "/by"), by) == 0)
            yyjson_mut_arr_append(rows, for_people(d, row, admin_text_at(row, "/name")));
    write_figures(d, total, &c->total);
    paper_table(p, columns, rows, for_people(d, total, "Total"));
}

static void lay_out(const struct admin_document *d, struct paper *p)
{
    const struct change *total = &((const struct comparison *)d->own)->total;
    const int64_t dollar = 1000000000;
    if (total->spent[PRESENT] < dollar && total->spent[BEFORE] < dollar)
        p->decimals = 6; /* cents would hide it */
    paper_begin(p, "What changed");
    paper_sheet(p, "What changed");
    paper_facts(p, (struct paper_fact[]){{"Now", admin_text_at(d->out, "/period/text"), false},
                                         {"Before", admin_text_at(d->out, "/before/text"), false},
                                         {0}});
    paper_note(p, admin_text_at(d->out, "/notice"));
    for (unsigned round = 1; dimension_of(d, round) != 0; round++)
        lay_out_dimension(d, p, proto_dimension_name(dimension_of(d, round)));
    paper_end(p);
}

const struct admin_author admin_compare = {sizeof(struct comparison), next, take_row, lay_out,
                                           table};
