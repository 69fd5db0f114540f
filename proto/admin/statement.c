/* SPDX-License-Identifier: Apache-2.0
 * The operation `statement`. The ledger has a month's money, and the usage store has its lines:
 *
 *   [the present month] -> the month -> [the time that is added up] -> lines -> [the org's sum]
 *                                                                   -> the month again -> compare
 *
 * Both count a charge, a correction and a rebate at the time when it is made. So they must agree to
 * the nano-dollar, unless calls have ended between the two readings of the month.
 */
#include "proto/admin/statement.h"

#include "proto/admin/nouns.h"
#include "proto/args/args.h"
#include "proto/money.h"
#include "proto/period.h"

#include <stdio.h>
#include <stdlib.h>

enum { BEGUN, PRESENT, MONTH, TIME, LINES, SUM, AGAIN }; /* what was asked last */

/* ---- the request ---- */

static bool is_word(yyjson_mut_val *v, const char *word)
{
    return proto_plain_word(word, admin_text(v)).n > 0;
}

/* "2027-01" as 202701. 0: it is no month. */
static uint32_t month_of(yyjson_mut_val *v)
{
    struct proto_span span;
    char text[ADMIN_LOCAL_TEXT];
    struct proto_text t = proto_text_over(text, sizeof text);
    if (!admin_period_month(v, &span))
        return 0;
    proto_text_time(&t, span.start_us);
    return (uint32_t)(strtoul(text, NULL, 10) * 100 + strtoul(text + strlen("2027-"), NULL, 10));
}

static unsigned subject_of(yyjson_mut_val *request, const struct proto_usage_query *q)
{
    if (yyjson_mut_obj_get(request, "team"))
        return PROTO_BY_team;
    if (yyjson_mut_obj_get(request, "key"))
        return PROTO_BY_key;
    return q->customer.n > 0 ? PROTO_BY_customer : q->by;
}

static bool complete(struct admin_reader *r, void *body)
{
    static const char *const subjects[] = {"customer", "team", "key", "each"};
    yyjson_mut_val *month = admin_member(r, "month");
    const char *subject = NULL;
    (void)body;
    if (month && !is_word(month, "this|last") && month_of(month) == 0)
        return admin_refuse(r, "month",
                            ": expected a year and a month, as 2026-11, or this or last");
    for (unsigned i = 0; i < sizeof subjects / sizeof *subjects; i++) {
        if (admin_member(r, subjects[i]) && subject)
            return admin_refuse(r, subject, " and %s%s exclude each other", r->options ? "--" : "",
                                subjects[i]);
        subject = admin_member(r, subjects[i]) ? subjects[i] : subject;
    }
    return invoice_check(r, subject != NULL);
}

/* ---- rows ---- */

static void take_line(struct admin_document *d, struct statement *s,
                      const struct proto_usage_row *row)
{
    const struct statement_line line = {
        .number = s->subject == PROTO_BY_key ? row->key : row->team,
        .name = admin_copy(d->doc, admin_name_in_sum(row, s->subject)).p,
        .model = admin_copy(d->doc, row->model).p,
        .spent = row->spent,
        .calls = row->calls,
        .input_tokens = row->input_tokens,
        .output_tokens = row->output_tokens};
    if (line.spent == 0 && line.calls == 0) /* only refusals */
        return;
    s->folded |= s->subject == PROTO_BY_customer && statement_is_folded(&line);
    if (!proto_add(s->usage, line.spent, &s->usage))
        admin_document_fail(d, PROTO_AMOUNT_OVERFLOW, "the month's sums are too large");
    if (base_buf_add(&d->list, &line, sizeof line) != 0)
        admin_document_fail(d, PROTO_USAGE_BUSY, "out of memory");
}

static void take_row(struct admin_document *d, const union admin_row *row)
{
    struct statement *s = d->own;
    if (s->step == TIME)
        *(d->rows == 1 ? &s->added.start_us : &s->added.end_us) = row->usage.time_us;
    else if (s->step == LINES)
        take_line(d, s, &row->usage);
    else if (s->step == SUM)
        s->usage = row->usage.spent;
    else
        s->month = row->month;
}

/* ---- when all is read ---- */

/* Each figure only rises. So the store's sum lies between these bounds, whenever it was read. */
static bool usage_agrees(const struct statement *s)
{
    struct proto_month_row least = s->earlier, most = s->month;
    least.given_back = s->month.given_back;
    most.given_back = s->earlier.given_back;
    return statement_spent(&least) <= s->usage && s->usage <= statement_spent(&most);
}

static bool is_complete(struct admin_document *d, const struct statement *s)
{
    if (s->folded)
        return admin_document_fail(d, PROTO_USAGE_INCOMPLETE,
                                   "a day of that month had too many names, so some calls have "
                                   "lost their customer: %spartial gives the rest",
                                   d->dashes);
    if (s->month.booked && !usage_agrees(s))
        return admin_document_fail(d, PROTO_USAGE_INCOMPLETE,
                                   "the month's usage does not add up to what the ledger has "
                                   "charged (see docs/statements.md): %spartial gives the rest",
                                   d->dashes);
    return true;
}

static int by_name(const void *first, const void *second)
{
    const struct statement_line *a = first, *b = second;
    const int names = strcmp(a->name, b->name);
    if (names != 0)
        return names;
    return a->number != b->number ? (a->number < b->number ? -1 : 1) : strcmp(a->model, b->model);
}

static void finish(struct admin_document *d, const struct statement *s)
{
    const struct proto_month_row *m = &s->month;
    char month[16];
    size_t n;
    struct statement_line *lines = statement_lines(d, &n);
    if (!d->asked.usage.partial && !is_complete(d, s))
        return;
    if (n > 0)
        qsort(lines, n, sizeof *lines, by_name);
    (void)snprintf(month, sizeof month, "%u-%02u", m->month / 100, m->month % 100);
    (void)snprintf(d->subject, sizeof d->subject, "%s-%s", s->subject ? "invoice" : "statement",
                   month);
    yyjson_mut_obj_add_strcpy(d->doc, d->out, "month", month);
    admin_document_period(d, d->out, s->added);
    yyjson_mut_obj_add_bool(d->doc, d->out, "final", m->until_us <= s->earlier.now_us);
    yyjson_mut_obj_add_str(d->doc, d->out, "currency", "USD");
    if (m->until_us > s->earlier.now_us)
        admin_add_notice(d->doc, d->out, "The month is not over. These are its figures so far.");
    (s->subject ? invoice_write : statement_org_write)(d);
}

/* ---- queries ---- */

static bool ask_month(struct statement *s, unsigned step, uint32_t month, struct proto_query *q)
{
    s->step = step;
    q->head = (struct proto_query_head){.kind = PROTO_QUERY_month, .of = month};
    return true;
}

static bool ask_usage(struct admin_document *d, unsigned step, struct proto_query *q)
{
    struct statement *s = d->own;
    s->step = step;
    q->head.kind = PROTO_QUERY_usage;
    q->head.of = step == TIME ? PROTO_USAGE_PERIOD : 0;
    if (step == LINES) {
        q->usage = d->asked.usage;
        q->usage.by = (uint8_t)(s->subject ? s->subject : PROTO_BY_team);
        q->usage.also_by = PROTO_BY_model;
    }
    q->usage.partial = d->asked.usage.partial;
    q->usage.since_us = s->month.since_us > 0 ? s->month.since_us : 0;
    q->usage.until_us = s->month.until_us;
    return true;
}

/* After cluster set-time, a month to come can have transfers. */
static bool has_begun(const struct proto_month_row *m)
{
    return m->since_us <= m->now_us || m->opening != m->closing || m->spend != 0;
}

static bool after_month(struct admin_document *d, struct statement *s, struct proto_query *q)
{
    s->earlier = s->month;
    s->added = (struct proto_span){s->month.since_us, s->month.until_us};
    if (!has_begun(&s->month))
        return admin_document_fail(d, PROTO_NOT_FOUND, "that month has not begun");
    return ask_usage(d, s->month.booked ? LINES : TIME, q);
}

static bool next(struct admin_document *d, struct proto_query *q)
{
    struct statement *s = d->own;
    yyjson_mut_val *asked = yyjson_mut_obj_get(d->request, "month");
    const uint32_t month = s->month.month;
    switch (s->step) {
    case BEGUN:
        s->subject = subject_of(d->request, &d->asked.usage);
        return ask_month(s, is_word(asked, "last") ? PRESENT : MONTH, month_of(asked), q);
    case PRESENT:
        return ask_month(s, MONTH, month % 100 > 1 ? month - 1 : month - 100 + 11, q);
    case MONTH:
        return after_month(d, s, q);
    case TIME:
        return ask_usage(d, LINES, q);
    case LINES:
        return s->subject ? ask_usage(d, SUM, q) : ask_month(s, AGAIN, month, q);
    case SUM:
        return ask_month(s, AGAIN, month, q);
    default:
        finish(d, s);
        return false;
    }
}

/* ---- the operation ---- */

static bool is_invoice(const struct admin_document *d)
{
    return ((const struct statement *)d->own)->subject != 0;
}

static void lay_out(const struct admin_document *d, struct paper *p)
{
    (is_invoice(d) ? invoice_lay_out : statement_org_lay_out)(d, p);
}

static yyjson_mut_val *table(const struct admin_document *d, const struct admin_field **columns)
{
    return (is_invoice(d) ? invoice_table : statement_org_table)(d, columns);
}

static const struct admin_author author = {sizeof(struct statement), next, take_row, lay_out,
                                           table};

static const struct admin_field fields[] = {
    ADMIN_ASIDE(
        "month", TEXT,
        "the billing month that begins in this one, as 2026-11; or this (the default), last"),
    ADMIN_ASK("customer", customer, TEXT, "an invoice for the calls of this customer", .min = 1),
    ADMIN_ASK("team", team, TEAM, "an invoice for the calls of this team"),
    ADMIN_ASK("key", key, KEY, "an invoice for the calls of this key"),
    ADMIN_ASK("each", by, NAMED, "an invoice for each one that has calls",
              .words = "customer|team|key", .name_of = proto_dimension_name),
    ADMIN_ASIDE("markup", TEXT, "is added to an invoice's amounts, and is not shown: as 20%"),
    ADMIN_ASIDE("number", TEXT, "the invoice's number; with each, its last digits count up"),
    ADMIN_ASIDE("from", TEXT, "your name and address; a | begins a new line"),
    ADMIN_ASIDE("to", TEXT, "the same of the recipient"),
    ADMIN_ASIDE("date", TEXT, "of the invoice, as 2026-12-01 (default: today)"),
    ADMIN_ASIDE("due", TEXT, "the date by which it must be paid"),
    ADMIN_ASIDE("note", TEXT, "stands under the total, such as how to pay"),
    ADMIN_ASK("partial", partial, FLAG, "answer also if a part of the month's usage is missing"),
    {0}};

#define NAME(json) {.name = (json), .kind = ADMIN_TEXT}
#define OR_NULL(json) {.name = (json), .kind = ADMIN_NAMED}
#define AMOUNT(json) {.name = (json), .kind = ADMIN_MONEY}
static const struct admin_field members[] = {{.name = "month", .kind = ADMIN_TEXT},
                                             {.name = "final", .kind = ADMIN_SWITCH},
                                             {.name = "currency", .kind = ADMIN_TEXT},
                                             NAME("organisation"),
                                             NAME("customer"),
                                             NAME("team"),
                                             NAME("key"),
                                             NAME("from"),
                                             NAME("to"),
                                             NAME("date"),
                                             OR_NULL("number"),
                                             OR_NULL("due"),
                                             OR_NULL("note"),
                                             AMOUNT("opening_balance"),
                                             AMOUNT("payments"),
                                             AMOUNT("grants"),
                                             AMOUNT("refunds"),
                                             AMOUNT("chargebacks"),
                                             AMOUNT("reversed"),
                                             AMOUNT("written_off"),
                                             AMOUNT("spend"),
                                             AMOUNT("fee"),
                                             AMOUNT("given_back"),
                                             AMOUNT("closing_balance"),
                                             AMOUNT("promo"),
                                             AMOUNT("held"),
                                             AMOUNT("drawn"),
                                             AMOUNT("not_itemised"),
                                             AMOUNT("total"),
                                             {0}};

static const struct admin_operation statement[] = {
    {.summary = "Makes the statement of a billing month, or invoices for your customers.",
     .query = PROTO_QUERY_month,
     .fields = fields,
     .complete = complete,
     .row = members,
     .author = &author,
     .notes = "With --customer, --team, --key or --each it makes invoices. They show neither your "
              "cost nor the markup, and nothing is stored. See docs/statements.md.",
     .example = "--month last --customer globex --markup 20% --number 2026-117 --html"},
    {0}};
const struct admin_noun admin_statement = {"statement", NULL, statement};
