/* SPDX-License-Identifier: Apache-2.0
 * Makes the operator's overview: one month of all orgs, also of deleted ones. An org's row covers
 * the same time as its statement. After the list of orgs, each org takes two queries. The ledger has
 * its payments. Only the usage store has its overruns, and tells which part of a rebate was a fee.
 */
#include "proto/admin/statement/statement.h"

#include "proto/base/clock.h"
#include "proto/rules/money.h"
#include "proto/rules/window.h"
#include "proto/text/plain.h"

enum { BEGUN, ORGS, MONTH, USAGE }; /* This was asked last. */
enum { AMOUNTS = 7 };

#define AMOUNT(json) {.name = (json), .kind = ADMIN_MONEY}
/* clang-format off */
const struct admin_field statement_all_fields[] = {
    ADMIN_COLUMN(org_row, org, UUID), ADMIN_COLUMN(org_row, name, TEXT),
    ADMIN_COLUMN(org_row, deleted, SWITCH), ADMIN(month_row, "since", since_us, TIME, NULL),
    ADMIN(month_row, "until", until_us, TIME, NULL),
    AMOUNT("paid_in"), AMOUNT("grants"), AMOUNT("paid_back"), AMOUNT("provider_cost"),
    AMOUNT("fees"), AMOUNT("written_off"), AMOUNT("closing_balance"), {0}};
/* clang-format on */

struct overview {
    unsigned step;
    size_t done; /* So many of the org rows in admin_document.list are done. */
    struct proto_month_row month;
    int64_t total[AMOUNTS];
    yyjson_mut_val *rows, *printed; /* The printed rows have cents. */
    bool running, unbooked;         /* Each is true if it holds for the month of any listed org. */
};

/* Rounds in the order of the org's own statement, so that both have the same cents. */
static void add_printed(struct admin_document *d, struct overview *o,
                        const struct proto_org_row *org, const struct proto_usage_row *u,
                        int64_t back)
{
    const struct proto_month_row *m = &o->month;
    yyjson_mut_val *row = yyjson_mut_arr_add_obj(d->doc, o->printed);
    char name[PROTO_NAME_MAX + 16];
    int64_t owed = 0;
    (void)snprintf(name, sizeof name, "%s%s", org->name.p, org->deleted ? " (deleted)" : "");
    admin_put_text(d->doc, row, "name", proto_str_of(name));
    admin_put_money(d->doc, row, "opening_balance", -paper_cents(&owed, -m->opening));
    admin_put_money(d->doc, row, "paid_in", -paper_cents(&owed, -m->payments));
    admin_put_money(d->doc, row, "grants", -paper_cents(&owed, -m->grants));
    admin_put_money(d->doc, row, "paid_back", paper_cents(&owed, back));
    const uint64_t overruns = (uint64_t)paper_cents(&(int64_t){0}, u->written_off);
    const uint64_t lost = overruns - (uint64_t)paper_cents(&owed, -m->written_off);
    const int64_t fee = statement_fee_cents(m, u->fee);
    const uint64_t cost = overruns + (uint64_t)paper_cents(&owed, u->spent) - (uint64_t)fee;
    admin_put_money(d->doc, row, "provider_cost", (int64_t)cost);
    admin_put_money(d->doc, row, "fees", fee);
    admin_put_money(d->doc, row, "written_off", (int64_t)lost);
    admin_put_money(d->doc, row, "closing_balance", -paper_cents(&(int64_t){0}, -m->closing));
}

static const struct proto_org_row *orgs_of(const struct admin_document *d)
{
    return (void *)d->list.base;
}

static void add_org(struct admin_document *d, struct overview *o, const struct proto_usage_row *u)
{
    const struct proto_org_row *org = orgs_of(d) + o->done++;
    const struct proto_month_row *m = &o->month;
    const int64_t back = (int64_t)((uint64_t)m->refunds + (uint64_t)(m->chargebacks - m->reversed));
    const int64_t lost = (int64_t)((uint64_t)m->written_off + (uint64_t)u->written_off);
    const int64_t amounts[] = {m->payments, m->grants, back, u->cost, u->fee, lost, m->closing};
    static const int64_t none[AMOUNTS];
    const bool final = m->until_us <= m->now_us;
    if (final && m->booked && u->spent != statement_spent(m) && !d->asked.usage.partial)
        admin_document_fail(d, PROTO_USAGE_INCOMPLETE,
                            "the usage of '%s' does not add up to its charges (see "
                            "docs/guides/statements.md): %spartial gives the rest",
                            org->name.p, d->dashes);
    if ((org->deleted || org->created_us >= m->until_us) && !memcmp(amounts, none, sizeof none))
        return;
    yyjson_mut_val *row = yyjson_mut_arr_add_obj(d->doc, o->rows);
    for (const struct admin_field *f = statement_all_fields; f < STATEMENT_ALL_TOTALS; f++)
        admin_write(d->doc, row, f, f->kind == ADMIN_TIME ? (const void *)m : org);
    for (unsigned i = 0; i < AMOUNTS; i++) {
        admin_put_money(d->doc, row, STATEMENT_ALL_TOTALS[i].name, amounts[i]);
        if (!proto_add(o->total[i], amounts[i], &o->total[i]))
            admin_document_fail(d, PROTO_AMOUNT_OVERFLOW, "the month's sums are too large");
    }
    add_printed(d, o, org, u, back);
    o->running |= !final;
    o->unbooked |= !m->booked;
}

static void take_row(struct admin_document *d, const union admin_row *row)
{
    struct overview *o = d->own;
    if (o->step == ORGS) {
        struct proto_org_row org = row->orgs;
        org.name = admin_copy(d->doc, org.name); /* Its other strings are not used. */
        if (base_buf_add(&d->list, &org, sizeof org) != 0)
            admin_document_fail(d, PROTO_USAGE_BUSY, "out of memory");
    } else if (o->step == MONTH) {
        o->month = row->month;
    } else {
        add_org(d, o, &row->usage);
    }
}

static bool next(struct admin_document *d, struct proto_query *q)
{
    struct overview *o = d->own;
    o->step = o->step == USAGE ? MONTH : o->step + 1;
    if (o->step == ORGS) {
        yyjson_mut_val *month = yyjson_mut_obj_get(d->request, "month");
        const int64_t start_us = proto_window_utc(PROTO_WINDOW_monthly, 1, base_wall_us()).start_us;
        const bool last = proto_plain_word("last", admin_text(month)).n > 0;
        o->month.month = statement_month_of(month, last ? start_us - 1 : start_us);
        o->rows = yyjson_mut_arr(d->doc);
        o->printed = yyjson_mut_arr(d->doc);
        q->head.kind = PROTO_QUERY_orgs;
    } else if (o->done == d->list.end / sizeof(struct proto_org_row)) {
        statement_write_month(d, "organisations", o->month.month, !o->running);
        for (unsigned i = 0; i < AMOUNTS; i++)
            admin_put_money(d->doc, d->out, STATEMENT_ALL_TOTALS[i].name, o->total[i]);
        yyjson_mut_obj_add_val(d->doc, d->out, "organisations", o->rows);
        if (o->unbooked)
            admin_add_notice(d->doc, d->out, "Months from before feature level 6 have only usage.");
        return false;
    } else if (o->step == MONTH) {
        d->task->org = orgs_of(d)[o->done].org;
        q->head = (struct proto_query_head){.kind = PROTO_QUERY_month, .of = o->month.month};
    } else {
        *q = (struct proto_query){.head.kind = PROTO_QUERY_usage, .usage = d->asked.usage};
        q->usage.since_us = o->month.since_us > 0 ? o->month.since_us : 0;
        q->usage.until_us = o->month.until_us;
    }
    return true;
}

static void lay_out(const struct admin_document *d, struct paper *p)
{
#define DOLLARS(title, json) {(title), json "_nanos", PAPER_DOLLARS, NULL}
    static const struct paper_column columns[] = {{"Organisation", "name", PAPER_NAME, NULL},
                                                  DOLLARS("Opening", "opening_balance"),
                                                  DOLLARS("Paid in", "paid_in"),
                                                  DOLLARS("Granted", "grants"),
                                                  DOLLARS("Paid back", "paid_back"),
                                                  DOLLARS("Provider cost", "provider_cost"),
                                                  DOLLARS("Fees", "fees"),
                                                  DOLLARS("Written off", "written_off"),
                                                  DOLLARS("Closing", "closing_balance"),
                                                  {0}};
    const struct overview *o = d->own;
    char text[32];
    (void)snprintf(text, sizeof text, "All organisations %s", admin_text_at(d->out, "/month"));
    paper_begin(p, text);
    paper_sheet(p, text);
    paper_note(p, "Each row has the organisation's billing month that begins in this month.");
    paper_note(p, admin_text_at(d->out, "/notice"));
    yyjson_mut_val *total = paper_round(d->doc, columns, o->printed, 0);
    paper_restore_small(p, columns, o->printed, o->rows);
    paper_restore_small(p, columns, total, d->out);
    paper_table(p, columns, o->printed, total);
    paper_end(p);
}

static yyjson_mut_val *table(const struct admin_document *d, const struct admin_field **columns)
{
    *columns = statement_all_fields;
    return ((const struct overview *)d->own)->rows;
}

const struct admin_author statement_all = {sizeof(struct overview), next, take_row, lay_out, table};
