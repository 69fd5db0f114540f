/* SPDX-License-Identifier: Apache-2.0
 * The operation `statement`. The ledger has a month's money, and the usage store has its lines:
 *
 *   [the present month] -> the month -> [the time that is added up] -> lines -> [the org's sum]
 *            -> [all calls of a doubtful name] -> the month again -> [payments or totals] -> compare
 *
 * Both count a charge, a correction and a rebate at the time when it is made. So they must agree to
 * the nano-dollar, unless calls have ended between the two readings of the month.
 */
#include "proto/admin/statement/statement.h"

#include "proto/admin/nouns.h"
#include "proto/args/args.h"
#include "proto/message/period.h"
#include "proto/message/providers_audit.h"
#include "proto/rules/money.h"

#include <stdlib.h>

/* What was asked last. */
enum { BEGUN, PRESENT, MONTH, TIME, LINES, SUM, EVER, AGAIN, PAYMENTS, TOTALS };
enum { SPELLINGS_AMONG = 10000 }; /* A name is compared with so many others that spent most. */

/* ---- the request ---- */

static bool is_word(yyjson_mut_val *v, const char *word)
{
    return proto_plain_word(word, admin_text(v)).n > 0;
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
    static const char *const subjects[] = {"customer", "team", "key", "each", "invoice"};
    yyjson_mut_val *month = admin_member(r, "month");
    const char *subject = NULL;
    (void)body;
    if (month && !is_word(month, "this|last") && statement_month_of(month, 0) == 0)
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

static void add_line(struct admin_document *d, struct statement *s,
                     const struct statement_line *line)
{
    if (line->spent == 0 && line->calls == 0 && line->input_tokens == 0 && line->output_tokens == 0)
        return;
    s->folded |= s->subject == PROTO_BY_customer && statement_is_folded(line);
    if (!proto_add(s->usage, line->spent, &s->usage))
        admin_document_fail(d, PROTO_AMOUNT_OVERFLOW, "the month's sums are too large");
    if (base_buf_add(&d->list, line, sizeof *line) != 0)
        admin_document_fail(d, PROTO_USAGE_BUSY, "out of memory");
}

/* The sums of earlier releases lack `given_back`. If one is negative, all of it is a rebate. */
static void take_line(struct admin_document *d, struct statement *s,
                      const struct proto_usage_row *row)
{
    const int64_t charged = (int64_t)((uint64_t)row->spent + (uint64_t)row->given_back);
    struct statement_line line = {.number = s->subject == PROTO_BY_key ? row->key : row->team,
                                  .name = admin_copy(d->doc, admin_name_in_sum(row, s->subject)).p,
                                  .model = admin_copy(d->doc, row->model).p,
                                  .spent = charged > 0 ? charged : 0,
                                  .calls = proto_usage_charged_calls(row),
                                  .input_tokens = row->input_tokens,
                                  .output_tokens = row->output_tokens,
                                  .estimated = row->estimated > 0};
    s->fee = (int64_t)((uint64_t)s->fee + (uint64_t)row->fee);
    add_line(d, s, &line);
    line = (struct statement_line){line.number, line.name, line.model, row->spent - line.spent,
                                   .rebate = true};
    add_line(d, s, &line);
}

/* If the invoice has no lines, the org's sum comes by names. A number tells equal names apart. */
static void take_sum(struct admin_document *d, struct statement *s,
                     const struct proto_usage_row *row)
{
    const struct proto_str asked = admin_text_of(d->request, proto_dimension_name(s->subject));
    const struct proto_str name = admin_name_in_sum(row, s->subject);
    const bool typo =
        s->subject == PROTO_BY_customer && !s->meant[0] && admin_names_one_typo(name, asked);
    char number[16] = "";
    s->usage = (int64_t)((uint64_t)(d->rows > 1 ? s->usage : 0) + (uint64_t)row->spent);
    if ((row->calls == 0 && row->spent == 0) || !(typo || admin_names_alike(name, asked)))
        return;
    if (s->subject != PROTO_BY_customer)
        (void)snprintf(number, sizeof number, " (#%u)",
                       s->subject == PROTO_BY_key ? row->key : row->team);
    (void)snprintf(s->meant, sizeof s->meant, "'%.*s'%s", (int)name.n, name.p, number);
}

static void take_row(struct admin_document *d, const union admin_row *row)
{
    struct statement *s = d->own;
    if (s->step == TIME)
        *(d->rows == 1 ? &s->added.start_us : &s->added.end_us) = row->usage.time_us;
    else if (s->step == LINES)
        take_line(d, s, &row->usage);
    else if (s->step == SUM)
        take_sum(d, s, &row->usage);
    else if (s->step == EVER)
        s->known |= row->usage.calls > 0;
    else if (s->step == PAYMENTS)
        statement_org_take_payment(d, &row->audit);
    else if (s->step == TOTALS)
        statement_totals_take(d, &row->usage);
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
        return admin_document_fail(
            d, PROTO_USAGE_INCOMPLETE,
            "the month's usage does not add up to what the ledger has "
            "charged (see docs/guides/statements.md): %spartial gives the rest",
            d->dashes);
    return true;
}

static int by_name(const void *first, const void *second)
{
    const struct statement_line *a = first, *b = second;
    const int names = strcmp(a->name, b->name);
    if (names != 0)
        return names;
    if (a->number != b->number)
        return a->number < b->number ? -1 : 1;
    return strcmp(a->model, b->model) != 0 ? strcmp(a->model, b->model) : a->rebate - b->rebate;
}

static bool is_invoice(const struct admin_document *d)
{
    const struct statement *s = d->own;
    return s->subject != 0 || s->bills_org;
}

static bool finish(struct admin_document *d, const struct statement *s)
{
    const struct proto_month_row *m = &s->month;
    size_t n;
    struct statement_line *lines = statement_lines(d, &n);
    if (!d->asked.usage.partial && !is_complete(d, s))
        return false;
    if (n > 0)
        qsort(lines, n, sizeof *lines, by_name);
    statement_write_month(d, is_invoice(d) ? "invoice" : "statement", m->month,
                          m->until_us <= s->earlier.now_us);
    admin_document_period(d, d->out, s->added);
    (is_invoice(d) ? invoice_write : statement_org_write)(d);
    return false;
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
        q->usage.by = (uint8_t)(s->subject ? s->subject : s->bills_org ? 0 : PROTO_BY_team);
        q->usage.also_by = PROTO_BY_model;
    } else if (step == SUM && d->list.end == 0 && d->asked.usage.by == 0) {
        q->usage.by = (uint8_t)s->subject;
        q->usage.top = SPELLINGS_AMONG;
    }
    q->usage.partial = d->asked.usage.partial;
    q->usage.since_us = s->month.since_us > 0 ? s->month.since_us : 0;
    q->usage.until_us = s->month.until_us;
    return true;
}

/* A name that has ever had calls is not misspelt. */
static bool ask_ever(struct admin_document *d, struct statement *s, struct proto_query *q)
{
    s->step = EVER;
    *q = (struct proto_query){.head.kind = PROTO_QUERY_usage, .usage = d->asked.usage};
    q->usage.since_us = q->usage.until_us = 0;
    q->usage.partial = true;
    return true;
}

static bool ask_totals_or_finish(struct admin_document *d, struct statement *s,
                                 struct proto_query *q)
{
    q->usage.by = (uint8_t)statement_totals_next(d);
    if (q->usage.by == 0)
        return finish(d, s);
    return ask_usage(d, TOTALS, q);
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
    if (s->bills_org && !s->month.booked)
        return admin_document_fail(d, PROTO_NOT_FOUND, "that month began before feature level 6");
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
        s->bills_org = admin_is_true(d->request, "invoice");
        s->payments = yyjson_mut_arr(d->doc);
        return ask_month(s, is_word(asked, "last") ? PRESENT : MONTH, statement_month_of(asked, 0),
                         q);
    case PRESENT:
        return ask_month(s, MONTH, month % 100 > 1 ? month - 1 : month - 100 + 11, q);
    case MONTH:
        return after_month(d, s, q);
    case TIME:
        return ask_usage(d, LINES, q);
    case LINES:
        return s->subject ? ask_usage(d, SUM, q) : ask_month(s, AGAIN, month, q);
    case SUM:
        return s->meant[0] ? ask_ever(d, s, q) : ask_month(s, AGAIN, month, q);
    case EVER:
        if (s->known)
            return ask_month(s, AGAIN, month, q);
        return admin_document_fail(
            d, PROTO_NOT_FOUND,
            "that %s has no calls in that month, but %s has: no invoice was made",
            proto_dimension_name(s->subject), s->meant);
    default:
        if (s->step == PAYMENTS || is_invoice(d))
            return finish(d, s);
        if (s->month.payments == 0)
            return ask_totals_or_finish(d, s, q);
        s->step = PAYMENTS;
        q->head = (struct proto_query_head){.kind = PROTO_QUERY_audit, .of = PROTO_AUDIT_RECORDS};
        return true;
    }
}

/* ---- the operation ---- */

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
    ADMIN_ASIDE("month", TEXT,
                "the billing month: this, last, or the month in which it starts, such as 2026-11 "
                "(default: this)"),
    ADMIN_ASK("customer", customer, TEXT, "create an invoice for this customer", .min = 1),
    ADMIN_ASK("team", team, TEAM, "create an invoice for this team"),
    ADMIN_ASK("key", key, KEY, "create an invoice for this key"),
    ADMIN_ASK("each", by, NAMED, "create an invoice for each one that has calls",
              .words = "customer|team|key", .name_of = proto_dimension_name),
    ADMIN_ASIDE("invoice", FLAG,
                "create the operator's invoice to the organisation, for spending and fees"),
    ADMIN_ASIDE("markup", TEXT, "a hidden markup to add to invoice amounts, such as 20%"),
    ADMIN_ASIDE("number", TEXT,
                "the invoice number; with each, its last digits are incremented for every invoice"),
    ADMIN_ASIDE("from", TEXT, "the issuer's name and address; | starts a new line"),
    ADMIN_ASIDE("to", TEXT, "the recipient's name and address; | starts a new line"),
    ADMIN_ASIDE("date", TEXT, "the invoice date, such as 2026-12-01 (default: today)"),
    ADMIN_ASIDE("due", TEXT, "the payment due date"),
    ADMIN_ASIDE("note", TEXT, "text to print below the total, such as payment instructions"),
    ADMIN_ASK("partial", partial, FLAG,
              "return a result even if some of the month's usage is missing"),
    ADMIN_ASIDE("totals", FLAG,
                "if there are no deposits, include totals by team, member, model and provider, as "
                "on a terminal"),
    ADMIN_ASIDE("total_rows", FLAG, "like totals, but also append the totals to CSV output"),
    ADMIN_SMALL_AMOUNTS,
    {0}};

#define NAME(json) {.name = (json), .kind = ADMIN_TEXT}
#define OR_NULL(json) {.name = (json), .kind = ADMIN_NAMED}
#define AMOUNT(json) {.name = (json), .kind = ADMIN_MONEY}
/* clang-format off */
static const struct admin_field members[] = {
    NAME("month"), {.name = "final", .kind = ADMIN_SWITCH}, NAME("currency"), NAME("organisation"),
    NAME("customer"), NAME("team"), NAME("key"), NAME("from"), NAME("to"), NAME("date"),
    OR_NULL("number"), OR_NULL("due"), OR_NULL("note"),
    AMOUNT("opening_balance"), AMOUNT("payments"), AMOUNT("grants"), AMOUNT("refunds"),
    AMOUNT("chargebacks"), AMOUNT("reversed"), AMOUNT("written_off"), AMOUNT("spend"),
    AMOUNT("fee"), AMOUNT("given_back"), AMOUNT("closing_balance"),
    AMOUNT("promo"), AMOUNT("held"), AMOUNT("drawn"), AMOUNT("debt"),
    AMOUNT("not_itemised"), AMOUNT("not_invoiced"), AMOUNT("amount_due"), AMOUNT("total"), {0}};
/* clang-format on */

static const struct admin_field of_all[] = {
    ADMIN_ASIDE(
        "month", TEXT,
        "the month in which the billing months start: this, last, or a month such as 2026-11"),
    ADMIN_ASK("partial", partial, FLAG,
              "return a result even if some of the month's usage is missing"),
    ADMIN_SMALL_AMOUNTS,
    {0}};

static const struct admin_operation statement[] = {
    {.summary = "Generates the statement for a billing month, or invoices for your customers.",
     .query = PROTO_QUERY_month,
     .fields = fields,
     .complete = complete,
     .row = members,
     .author = &author,
     .notes = "Use --customer, --team, --key or --each to generate invoices. Invoices show neither "
              "your cost nor the markup, and are not stored. See docs/guides/statements.md.",
     .example = "--month last --customer globex --markup 20% --number 2026-117 --html"},
    {.verb = "all",
     .summary =
         "Shows monthly totals across all organisations: payments, cost, fees and write-offs.",
     .query = PROTO_QUERY_month,
     .org = ADMIN_ORG_NONE,
     .fields = of_all,
     .complete = complete,
     .row = STATEMENT_ALL_TOTALS,
     .author = &statement_all,
     .example = "--month last --csv"},
    {0}};
const struct admin_noun admin_statement = {"statement", NULL, statement};
