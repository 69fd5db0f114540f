/* SPDX-License-Identifier: Apache-2.0
 * A reseller's invoices. A line is what the org has spent on one model, plus the markup, rounded to
 * cents. The recipient may get any form of an invoice. So neither what the org has spent nor the
 * markup goes into d->out, from which all forms are made.
 * The operator's invoice to an org has no markup, and the cents of the org's printed statement.
 */
#include "proto/admin/statement/statement.h"

#include "proto/admin/nouns.h"
#include "proto/args/args.h"
#include "proto/rules/money.h"

#include <ctype.h>
#include <stdlib.h>
#include <sys/param.h>

#define PERCENT INT64_C(1000000000) /* a markup is read as if it were dollars */

enum { DATE = 10 }; /* bytes of "2027-01-31" */

/* ---- the request ---- */

/* "20%", "12.5 %". Without the sign, 0.2 could mean either. */
static bool read_markup(yyjson_mut_val *v, int64_t *markup)
{
    struct proto_str s = proto_plain_trim(admin_text(v));
    *markup = 0;
    if (!v)
        return true;
    if (s.n < 2 || s.p[s.n - 1] != '%' || !isdigit((unsigned char)s.p[0]))
        return false;
    s.n--;
    return proto_money_parse(proto_plain_trim(s), markup) == 0 &&
           *markup <= INVOICE_MARKUP_MAX * PERCENT;
}

static bool check_date(struct admin_reader *r, const char *name)
{
    const struct proto_str s = admin_text(admin_member(r, name));
    int64_t unused;
    return !admin_member(r, name) || (s.n == DATE && args_date_parse(s.p, &unused)) ||
           admin_refuse(r, name, ": expected a date, as 2026-12-01");
}

static bool check_text(struct admin_reader *r, const char *name, int64_t most)
{
    struct proto_str unused;
    return admin_read_member(
        r, &(struct admin_field){.name = name, .kind = ADMIN_TEXT, .min = 1, .max = most}, &unused);
}

bool invoice_check(struct admin_reader *r, bool is_invoice)
{
    static const char *const only[] = {"markup", "number", "to", "date", "due", "note"};
    const char *dashes = r->options ? "--" : "";
    int64_t markup;
    for (unsigned i = 0; !is_invoice && i < sizeof only / sizeof *only; i++)
        if (admin_member(r, only[i]))
            return admin_refuse(r, only[i],
                                " is for invoices: add %scustomer, %steam, %skey or %seach", dashes,
                                dashes, dashes, dashes);
    if (admin_member(r, "invoice") && admin_member(r, "markup"))
        return admin_refuse(r, "markup", " and %sinvoice exclude each other", dashes);
    if (!read_markup(admin_member(r, "markup"), &markup))
        return admin_refuse(r, "markup",
                            ": expected 0%% to %d%% with the sign, as 20%% or 12.5%%%s",
                            INVOICE_MARKUP_MAX, r->options ? "" : " (in a URL, write % as %25)");
    if (!check_text(r, "number", INVOICE_NUMBER_MAX) || !check_text(r, "from", INVOICE_TEXT_MAX) ||
        !check_text(r, "to", INVOICE_TEXT_MAX) || !check_text(r, "note", INVOICE_TEXT_MAX))
        return false;
    const struct proto_str number = admin_text(admin_member(r, "number"));
    if (admin_member(r, "each") && admin_member(r, "to"))
        return admin_refuse(r, "to", " and %seach exclude each other", dashes);
    if (admin_member(r, "each") && number.n > 0 && !isdigit((unsigned char)number.p[number.n - 1]))
        return admin_refuse(r, "number", " must end with a digit, so that %seach can count it up",
                            dashes);
    if (!check_date(r, "date") || !check_date(r, "due"))
        return false;
    const struct proto_str date = admin_text(admin_member(r, "date"));
    const struct proto_str due = admin_text(admin_member(r, "due"));
    if (date.n > 0 && due.n > 0 && strcmp(due.p, date.p) < 0)
        return admin_refuse(r, "due", ": expected %s, the date of the invoice, or later", date.p);
    return true;
}

/* ---- JSON ---- */

/* Half a cent is rounded up. A credit is rounded like the charge that it undoes. */
static bool mark_up(int64_t spent, int64_t markup, int64_t *amount)
{
    __extension__ typedef __int128 wide;
    const wide unit = (wide)PAPER_CENT * 100 * PERCENT;
    const wide exact = (wide)spent * (100 * PERCENT + markup);
    const wide cents = (exact + (exact < 0 ? -unit : unit) / 2) / unit;
    return !__builtin_mul_overflow(cents, PAPER_CENT, amount);
}

/* "A-099" becomes "A-100", and "9" becomes "10". */
static void count_up(char *number)
{
    size_t i = strlen(number);
    for (; i > 0 && number[i - 1] == '9'; i--)
        number[i - 1] = '0';
    if (i > 0 && isdigit((unsigned char)number[i - 1])) {
        number[i - 1]++;
    } else if (number[i] == '0') {
        memmove(number + i + 1, number + i, strlen(number + i) + 1);
        number[i] = '1';
    }
}

static void add_given(const struct admin_document *d, yyjson_mut_val *to, const char *name,
                      const char *otherwise)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(d->request, name));
    if (text || otherwise)
        yyjson_mut_obj_add_strcpy(d->doc, to, name, text ? text : otherwise);
    else
        yyjson_mut_obj_add_null(d->doc, to, name);
}

static void write_head(const struct admin_document *d, yyjson_mut_val *to, const char *number,
                       const char *name)
{
    const struct statement *s = d->own;
    char today[ADMIN_LOCAL_TEXT];
    admin_period_local(&d->period, s->month.now_us, today);
    today[DATE] = '\0';
    yyjson_mut_obj_add_val(d->doc, to, "number",
                           number[0] ? yyjson_mut_strcpy(d->doc, number) : yyjson_mut_null(d->doc));
    add_given(d, to, "date", today);
    add_given(d, to, "due", NULL);
    add_given(d, to, "from", s->bills_org ? statement_issuer(d) : d->title);
    add_given(d, to, "to", name);
    add_given(d, to, "note", NULL);
    yyjson_mut_obj_add_strcpy(
        d->doc, to, s->bills_org ? "organisation" : proto_dimension_name(s->subject), name);
}

static void write_lines(struct admin_document *d, yyjson_mut_val *to,
                        const struct statement_line *line, size_t n)
{
    yyjson_mut_val *lines = yyjson_mut_obj_add_arr(d->doc, to, "lines");
    const struct statement *s = d->own;
    int64_t markup, amount = 0, total = 0, owed = statement_owed_before(&s->month);
    (void)read_markup(yyjson_mut_obj_get(d->request, "markup"), &markup);
    for (size_t i = 0; i < n; i++) {
        yyjson_mut_val *row = yyjson_mut_arr_add_obj(d->doc, lines);
        const int64_t spent = s->bills_org ? paper_cents(&owed, line[i].spent) : line[i].spent;
        /* A rebate is rounded together with its charge. So the total is the same from a node whose
         * sums do not keep them apart. */
        const bool follows = !s->bills_org && i > 0 && line[i].rebate && !line[i - 1].rebate &&
                             strcmp(line[i - 1].model, line[i].model) == 0;
        const int64_t billed = follows ? amount : 0;
        if (!mark_up(spent + (follows ? line[i - 1].spent : 0), markup, &amount) ||
            !proto_sub(amount, billed, &amount) || !proto_add(total, amount, &total))
            admin_document_fail(d, PROTO_AMOUNT_OVERFLOW, "an invoice's total is too large");
        statement_write_use(d, row, &line[i]);
        admin_put_money(d->doc, row, "amount", amount);
    }
    admin_put_money(d->doc, to, "total", total);
}

/* A key may have no label. */
static const char *name_of(const struct admin_document *d, const struct statement_line *line)
{
    char text[16];
    (void)snprintf(text, sizeof text, "#%u", (unsigned)line->number);
    return line->name[0] ? line->name : admin_copy(d->doc, proto_str_of(text)).p;
}

static void write_each(struct admin_document *d, char *number)
{
    yyjson_mut_val *invoices = yyjson_mut_obj_add_arr(d->doc, d->out, "invoices");
    size_t n;
    const struct statement_line *line = statement_lines(d, &n);
    int64_t rest = 0;
    char notice[ADMIN_NOTICE_MAX];
    for (size_t first = 0, end = 0; first < n; first = end) {
        while (end < n && line[end].number == line[first].number &&
               strcmp(line[end].name, line[first].name) == 0)
            end++;
        if ((line[first].number == 0 && !line[first].name[0]) ||
            statement_is_folded(&line[first])) {
            for (; first < end; first++) /* nobody can be billed for these */
                (void)paper_cents(&rest, line[first].spent);
            continue;
        }
        yyjson_mut_val *to = yyjson_mut_arr_add_obj(d->doc, invoices);
        write_head(d, to, number, name_of(d, &line[first]));
        write_lines(d, to, line + first, end - first);
        count_up(number);
    }
    admin_put_money(d->doc, d->out, "not_invoiced", rest);
    const long long cents = paper_cents(&(int64_t){0}, rest) / PAPER_CENT;
    (void)snprintf(notice, sizeof notice,
                   "Calls for %s$%lld.%02lld%s had no %s. They are on no invoice.",
                   cents < 0 ? "-" : "", llabs(cents) / 100, llabs(cents) % 100,
                   rest < 0 ? ", after rebates," : "", proto_dimension_name(d->asked.usage.by));
    if (rest != 0 || yyjson_mut_arr_size(invoices) == 0)
        admin_add_notice(d->doc, d->out, rest != 0 ? notice : "Nobody has calls in this month.");
}

/* An org is billed for what it owes at the month's end, less what earlier invoices have billed and
 * it has not paid. That is kept between 0 and the total. Its credit has covered the rest. */
static int64_t amount_due(const struct proto_month_row *m, int64_t total)
{
    int64_t owed = m->opening < -m->payments ? -m->payments - m->opening : 0;
    const int64_t due = paper_cents(&owed, (m->closing < 0 ? -m->closing : 0) - owed);
    return total < 0 ? MAX(total, MIN(due, 0)) : MIN(total, MAX(due, 0));
}

static void write_one(struct admin_document *d, const char *number)
{
    const struct statement *s = d->own;
    const char *subject = proto_dimension_name(s->subject);
    size_t n;
    const struct statement_line *line = statement_lines(d, &n);
    if (!s->bills_org)
        d->whose = n > 0 ? name_of(d, line) : admin_text_of(d->request, subject).p;
    write_head(d, d->out, number, s->bills_org ? d->title : d->whose);
    write_lines(d, d->out, line, n);
    if (s->bills_org) {
        const int64_t due = amount_due(&s->month, statement_number(d->out, "total_nanos"));
        admin_put_money(d->doc, d->out, "fee", s->fee);
        admin_put_money(d->doc, d->out, "amount_due", due);
    } else if (n == 0) {
        admin_add_notice(d->doc, d->out, "There are no calls under this name in this month.");
    }
}

void invoice_write(struct admin_document *d)
{
    char number[INVOICE_NUMBER_MAX + 8]; /* counting up may add digits */
    (void)snprintf(number, sizeof number, "%s", admin_text_of(d->request, "number").p);
    if (d->asked.usage.by != 0)
        write_each(d, number);
    else
        write_one(d, number);
}

/* ---- the other forms ---- */

/* As a list, also if there is only one. */
static yyjson_mut_val *all_invoices(const struct admin_document *d)
{
    yyjson_mut_val *list = yyjson_mut_obj_get(d->out, "invoices");
    if (!list) {
        list = yyjson_mut_arr(d->doc);
        yyjson_mut_arr_append(list, yyjson_mut_val_mut_copy(d->doc, d->out));
    }
    return list;
}

static void add_rows(const struct admin_document *d, yyjson_mut_val *table, yyjson_mut_val *invoice)
{
    static const char *const of_invoice[] = {"/number", "/date", "/due", "/from", "/to"};
    JSON_EACH (line, yyjson_mut_obj_get(invoice, "lines")) {
        yyjson_mut_val *row = yyjson_mut_val_mut_copy(d->doc, line);
        for (unsigned i = 0; i < sizeof of_invoice / sizeof *of_invoice; i++)
            if (admin_text_at(invoice, of_invoice[i]))
                yyjson_mut_obj_add_str(d->doc, row, of_invoice[i] + 1,
                                       admin_text_at(invoice, of_invoice[i]));
        yyjson_mut_obj_add_str(d->doc, row, "first_day",
                               admin_text_at(d->out, "/period/first_day"));
        yyjson_mut_obj_add_str(d->doc, row, "last_day", admin_text_at(d->out, "/period/last_day"));
        yyjson_mut_arr_append(table, row);
    }
}

yyjson_mut_val *invoice_table(const struct admin_document *d, const struct admin_field **columns)
{
    static const struct admin_field fields[] = {{.name = "number", .kind = ADMIN_TEXT},
                                                {.name = "date"},
                                                {.name = "due"},
                                                {.name = "from", .kind = ADMIN_TEXT},
                                                {.name = "to", .kind = ADMIN_TEXT},
                                                {.name = "first_day"},
                                                {.name = "last_day"},
                                                STATEMENT_USE_IN_CSV,
                                                {0}};
    yyjson_mut_val *table = yyjson_mut_arr(d->doc);
    JSON_EACH (invoice, all_invoices(d))
        add_rows(d, table, invoice);
    *columns = fields;
    return table;
}

static void lay_out_due(const struct admin_document *d, struct paper *p)
{
    const int64_t total = statement_number(d->out, "total_nanos");
    const int64_t due = statement_number(d->out, "amount_due_nanos");
    const struct statement *s = d->own;
    const int64_t fee = statement_fee_cents(&s->month, s->fee);
    const char *rest =
        total < 0 ? "Kept as credit in the balance" : "Covered by payments and credit";
    const char *result = due < 0 ? "Credit on earlier invoices, not paid out" : "Amount due";
    yyjson_mut_val *rows = yyjson_mut_arr(d->doc);
    statement_item(d, rows, "Spend on calls, less rebates", total - fee);
    statement_item(d, rows, "Fee, less rebates", fee);
    if (due != total)
        statement_item(d, rows, rest, due - total);
    statement_lay_out_items(p, due < 0 ? "Credit" : "To pay", rows,
                            statement_item(d, NULL, result, due));
}

static void lay_out_one(const struct admin_document *d, struct paper *p, yyjson_mut_val *invoice)
{
    static const struct paper_column columns[] = {STATEMENT_USE_ON_PAPER, {0}};
    const struct statement *s = d->own;
    const char *notice = admin_text_at(invoice, "/notice");
    paper_sheet(p, "Invoice");
    paper_facts(p, (struct paper_fact[]){
                       {"From", admin_text_at(invoice, "/from"),
                        s->bills_org || admin_text_at(d->request, "/from")},
                       {"To", admin_text_at(invoice, "/to"), admin_text_at(d->request, "/to")},
                       {"Invoice number", admin_text_at(invoice, "/number"), false},
                       {"Date", admin_text_at(invoice, "/date"), false},
                       {"Due", admin_text_at(invoice, "/due"), false},
                       {"Period", statement_days(d), false},
                       {"Currency", "US dollars", false},
                       {0}});
    paper_note(p, notice || admin_is_true(d->out, "final") ? notice : STATEMENT_NOT_OVER);
    statement_lay_out_lines(d, p, columns, yyjson_mut_obj_get(invoice, "lines"), 0);
    if (s->bills_org)
        lay_out_due(d, p);
    paper_note(p, admin_text_at(invoice, "/note"));
}

void invoice_lay_out(const struct admin_document *d, struct paper *p)
{
    const char *number = admin_text_at(d->out, "/number");
    char title[INVOICE_NUMBER_MAX + 16];
    (void)snprintf(title, sizeof title, "Invoice %s",
                   number ? number : admin_text_at(d->out, "/month"));
    paper_begin(p, title);
    JSON_EACH (invoice, all_invoices(d))
        lay_out_one(d, p, invoice);
    const bool has_rest = statement_number(d->out, "not_invoiced_nanos") != 0;
    if (has_rest) /* No customer may see this, so it has a sheet of its own. */
        paper_sheet(p, "Not invoiced");
    if (has_rest || p->sheets == 0)
        paper_note(p, admin_text_at(d->out, "/notice"));
    paper_end(p);
}
