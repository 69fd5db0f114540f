/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/spend.h"

#include "ledger/core/month.h"
#include "ledger/usage/sum.h"
#include "proto/base/clock.h"
#include "proto/text/printed.h"
#include "tools/replay/backup.h"
#include "tools/replay/replay.h"

#include <sys/param.h>

#define STR(s) USAGE_BYTES((s).n > 0 ? (s).p : "", (s).n)
/* `unnamed` counts the events whose call began before the entries that were executed. */
#define FIGURES "calls, input, output, spend, fee, given_back, unnamed"

static const struct proto_str none = {"", 0};

int64_t spend_net(const struct spend_sum *sum)
{
    const struct replay_charges *c = &sum->charges;
    return (int64_t)((uint64_t)c->spend + (uint64_t)c->fee - (uint64_t)c->given_back);
}

static bool is_sound(struct replay *r)
{
    const struct usage_db *db = &r->spend.db;
    if (r->spend.notes.lost)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "no memory for the sums of --spend");
    return !db->failed ||
           REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "the sums of --spend cannot be kept in $TMPDIR: %s", db->why.text);
}

bool spend_begin(struct replay *r)
{
    struct usage_db *db = &r->spend.db;
    usage_db_open(db, ""); /* SQLite takes the empty name for a temporary file. */
    USAGE_RUN(db,
              "CREATE TABLE names (hold, org, customer, model, PRIMARY KEY (hold, org)) "
              "WITHOUT ROWID",
              {0});
    USAGE_RUN(db,
              "CREATE TABLE lines (org, month, number, name, model, " FIGURES
              ", PRIMARY KEY (org, month, number, name, model)) WITHOUT ROWID",
              {0});
    return is_sound(r);
}

void spend_close(struct replay_spend *s)
{
    usage_db_close(&s->db);
    base_buf_close(&s->notes.facts);
    base_buf_close(&s->periods);
}

/* ---- adding up ---- */

static bool needs_names(const struct replay_options *o)
{
    return o->by == PROTO_BY_customer || o->by_model;
}

/* Returns false if the call is not known. The names are valid until the next call. */
static bool recall_names(struct usage_db *db, const struct usage_fact *f, struct usage_who *who)
{
    sqlite3_stmt *row =
        USAGE_SQL(db, "SELECT customer, model FROM names WHERE hold = ? AND org = ?",
                  USAGE_BYTES(f->hold.b, sizeof f->hold.b), USAGE_ORG(&f->org));
    if (!usage_db_row(db, row))
        return false;
    USAGE_NAME(who, customer) = usage_db_bytes(row, 0);
    USAGE_NAME(who, model) = usage_db_bytes(row, 1);
    return true;
}

static struct spend_sum sum_of(const struct usage_fact *f)
{
    struct usage_sum all = {{0}};
    usage_sum_count(&all, f);
    const int64_t paid = f->cost - f->written_off;
    return (struct spend_sum){
        .calls = (int64_t)(all.figure[USAGE_CALLS] - all.figure[USAGE_FREE_CALLS]),
        .input_tokens = f->input,
        .output_tokens = f->output,
        .charges = {MAX(paid, 0), MAX(f->fee, 0), -MIN(paid, 0) - MIN(f->fee, 0)}};
}

static void add(struct replay *r, const struct usage_fact *f, int32_t month)
{
    const struct replay_options *o = r->o;
    const struct spend_sum sum = sum_of(f);
    if (memcmp(&sum, &(struct spend_sum){0}, sizeof sum) == 0)
        return;
    struct usage_who who;
    usage_who_unpack(&who, usage_fact_who(f));
    const bool is_rebate = proto_uuid_none(&f->hold); /* It has names of its own. */
    const bool unnamed = needs_names(o) && !is_rebate && !recall_names(&r->spend.db, f, &who);
    struct spend_line line = {.name = none, .model = none};
    if (o->by == PROTO_BY_team)
        line.number = f->team;
    else if (o->by == PROTO_BY_key)
        line.number = f->key;
    else if (o->by == PROTO_BY_customer)
        line.name = USAGE_NAME(&who, customer);
    if (o->by_model)
        line.model = USAGE_NAME(&who, model);
    USAGE_RUN(&r->spend.db,
              "INSERT INTO lines VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12) "
              "ON CONFLICT DO UPDATE SET (" FIGURES ") = (calls + ?6, input + ?7, output + ?8, "
              "spend + ?9, fee + ?10, given_back + ?11, unnamed + ?12)",
              USAGE_ORG(&f->org), USAGE_INT(month), USAGE_INT(line.number), STR(line.name),
              STR(line.model), USAGE_INT(sum.calls), USAGE_INT(sum.input_tokens),
              USAGE_INT(sum.output_tokens), USAGE_INT(sum.charges.spend),
              USAGE_INT(sum.charges.fee), USAGE_INT(sum.charges.given_back), USAGE_INT(unnamed));
}

/* Returns false if the event is outside the period. */
static bool find_month(struct replay *r, const struct core_call *call, int32_t *month)
{
    const struct replay_options *o = r->o;
    struct core_machine *m = r->machine.core;
    *month = 0;
    if (call->time_us < r->books.since_us || call->time_us > r->books.until_us)
        return false;
    if (o->month != REPLAY_ANY_MONTH)
        *month = core_month_present(m, call->org, core_org_get(m, call->org));
    return o->month != REPLAY_NAMED_MONTH || *month == o->named_month;
}

/* The call as the usage store would take it. NULL: there is no memory. */
static const struct usage_fact *fact_of(struct replay_spend *s, const struct core_call *call)
{
    base_buf_clear(&s->notes.facts);
    usage_note(&s->notes, call);
    return s->notes.lost ? NULL : (const void *)s->notes.facts.base;
}

static void keep_names(struct replay_spend *s, const struct usage_fact *f)
{
    struct usage_who who;
    usage_who_unpack(&who, usage_fact_who(f));
    USAGE_RUN(&s->db, "REPLACE INTO names VALUES (?, ?, ?, ?)",
              USAGE_BYTES(f->hold.b, sizeof f->hold.b), USAGE_ORG(&f->org),
              STR(USAGE_NAME(&who, customer)), STR(USAGE_NAME(&who, model)));
}

void spend_note(struct replay *r, const struct core_call *call)
{
    const struct replay_options *o = r->o;
    const bool opens = call->event == PROTO_EVENT_OPENED;
    int32_t month = 0;
    if (r->tail || call->event == PROTO_EVENT_REFUSED ||
        (o->has_org && !proto_uuid_eq(&o->org, call->org)))
        return;
    const bool is_needed = opens ? needs_names(o) : find_month(r, call, &month);
    const struct usage_fact *f = is_needed ? fact_of(&r->spend, call) : NULL;
    if (f && opens)
        keep_names(&r->spend, f);
    else if (f)
        add(r, f, month);
}

/* ---- reading ---- */

static struct spend_sum sum_at(sqlite3_stmt *row)
{
    return (struct spend_sum){.calls = sqlite3_column_int64(row, 0),
                              .input_tokens = sqlite3_column_int64(row, 1),
                              .output_tokens = sqlite3_column_int64(row, 2),
                              .charges = {sqlite3_column_int64(row, 3),
                                          sqlite3_column_int64(row, 4),
                                          sqlite3_column_int64(row, 5)}};
}

void spend_read(struct replay *r, const struct spend_period *period, spend_on_line *on_line)
{
    struct usage_db *db = &r->spend.db;
    const struct proto_uuid *org = &period->book->org;
    sqlite3_stmt *rows = USAGE_SQL(db,
                                   "SELECT max(calls, 0), input, output, spend, fee, given_back, "
                                   "number, name, model FROM lines WHERE org = ? AND month = ? "
                                   "ORDER BY number, name, model",
                                   USAGE_ORG(org), USAGE_INT(period->name));
    for (bool first = true; usage_db_row(db, rows); first = false) {
        struct spend_line line = {.number = (uint32_t)sqlite3_column_int64(rows, 6),
                                  .name = usage_db_bytes(rows, 7),
                                  .model = usage_db_bytes(rows, 8),
                                  .sum = sum_at(rows)};
        if (r->o->by == PROTO_BY_team)
            line.name = core_machine_name(r->machine.core, org, PROTO_SCOPE_team, line.number);
        else if (r->o->by == PROTO_BY_key)
            line.name = core_machine_name(r->machine.core, org, PROTO_SCOPE_key, line.number);
        on_line(r, period, &line, first);
    }
    (void)is_sound(r);
}

/* ---- the periods ---- */

/* How far the data is known to reach. An idle ledger writes no entry, so a backup's own time counts. */
struct reach {
    bool is_backup;
    int64_t until_us;
    int64_t present_us; /* `this` is the month that has this time. */
};

static struct reach reach_of(const struct replay *r)
{
    struct reach reach = {.until_us = r->facts.committed.clock_us};
    struct backup_manifest manifest;
    struct store_why why;
    reach.is_backup =
        replay_is_backup(r->o->dir) && backup_manifest_read(r->o->dir, &manifest, &why) == 0;
    if (reach.is_backup)
        reach.until_us = MAX(reach.until_us, manifest.taken_us);
    reach.present_us = MAX(reach.until_us, base_wall_us());
    return reach;
}

static struct proto_month_row choose_month(struct replay *r, const struct reach *reach,
                                           struct spend_period *p)
{
    struct core_machine *m = r->machine.core;
    const struct proto_uuid *id = &p->book->org;
    struct core_org *org = core_org_get(m, id);
    p->name = r->o->named_month;
    if (r->o->month != REPLAY_NAMED_MONTH) {
        p->name = core_month_present(m, id, org);
        while (core_month_row(m, id, org, p->name).until_us <= reach->present_us)
            p->name++;
    }
    if (r->o->month == REPLAY_LAST_MONTH)
        p->name--;
    const struct proto_month_row row = core_month_row(m, id, org, p->name);
    (void)snprintf(p->month, sizeof p->month, "%u-%02u", row.month / 100, row.month % 100);
    return row;
}

static bool check_start(struct replay *r, const struct spend_period *p)
{
    const struct core_position *start = &r->facts.start;
    if (start->index > 0 && p->span.start_us <= r->start_latest_us)
        return REPLAY_FAIL(
            &r->verdict, REPLAY_UNUSABLE, 0,
            "no totals: the period of '%s' begins at %s, but the audit skips entries "
            "with times up to %s. Give --from-backup an earlier backup, or leave it "
            "out",
            p->book->name, proto_timestamp(p->span.start_us).text,
            proto_timestamp(r->start_latest_us).text);
    if (r->facts.migrated > 0 && p->span.start_us <= r->usage.begins.time_us)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "no totals: the log does not itemise the calls up to its migration at "
                           "%s. Choose a later --month or --since",
                           proto_timestamp(r->usage.begins.time_us).text);
    return true;
}

/* A period that is still running has its figures so far, as in a statement. */
static bool check_end(struct replay *r, const struct reach *reach, struct spend_period *p)
{
    p->final = p->span.end_us <= reach->until_us;
    if (p->span.start_us > reach->present_us)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "no totals: the period of '%s' has not begun", p->book->name);
    const bool is_over = p->span.end_us <= reach->present_us;
    if (reach->is_backup && !p->final && (is_over || p->span.start_us > reach->until_us))
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "no totals: the backup is from %s, but the period of '%s' lasts until "
                           "%s. Use a later backup",
                           proto_timestamp(reach->until_us).text, p->book->name,
                           proto_timestamp(p->span.end_us).text);
    if (!p->final)
        p->span.end_us = MAX(p->span.start_us, reach->until_us);
    return true;
}

static bool add_up(struct replay *r, struct spend_period *p)
{
    struct usage_db *db = &r->spend.db;
    sqlite3_stmt *row = USAGE_SQL(db,
                                  "SELECT sum(max(calls, 0)), sum(input), sum(output), sum(spend), "
                                  "sum(fee), sum(given_back), sum(unnamed) FROM lines "
                                  "WHERE org = ? AND month = ?",
                                  USAGE_ORG(&p->book->org), USAGE_INT(p->name));
    if (!usage_db_row(db, row))
        return is_sound(r);
    p->total = sum_at(row);
    return sqlite3_column_int64(row, 6) == 0 ||
           REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "no totals: calls of '%s' began before the start of the audit, so their "
                       "customers and models are not known. Give --from-backup an earlier backup, "
                       "or use --by team or --by key",
                       p->book->name);
}

/* The ledger takes a month's totals from the accounts, so they check the lines independently. */
static bool check_total(struct replay *r, const struct spend_period *p,
                        const struct proto_month_row *month)
{
    const struct spend_sum booked = {.charges = {month->spend, month->fee, month->given_back}};
    if (!month->booked || r->o->has_since || r->o->has_at ||
        spend_net(&booked) == spend_net(&p->total))
        return true;
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                       "no totals: the calls of '%s' in %s add up to $%s, but its accounts to $%s",
                       p->book->name, p->month, proto_dollars(spend_net(&p->total)).text,
                       proto_dollars(spend_net(&booked)).text);
}

static bool add_period(struct replay *r, const struct reach *reach, const struct replay_book *book)
{
    struct spend_period p = {.book = book};
    struct proto_month_row month = {.until_us = INT64_MAX};
    if (r->o->month != REPLAY_ANY_MONTH)
        month = choose_month(r, reach, &p);
    p.span = (struct proto_span){MAX(month.since_us, r->o->since_us), month.until_us};
    if (r->o->has_at && r->o->at_us < p.span.end_us)
        p.span.end_us = MAX(p.span.start_us, r->o->at_us + 1);
    if (!check_start(r, &p) || !check_end(r, reach, &p) || !add_up(r, &p) ||
        !check_total(r, &p, &month))
        return false;
    r->spend.notes.lost |= base_buf_add(&r->spend.periods, &p, sizeof p) != 0;
    return is_sound(r);
}

bool spend_finish(struct replay *r)
{
    const struct reach reach = reach_of(r);
    for (const struct replay_book *k = r->books.first; k; k = k->next)
        if (replay_options_choose(r->o, &k->org, k->name) && !add_period(r, &reach, k))
            return false;
    return is_sound(r);
}
