/* SPDX-License-Identifier: Apache-2.0
 * The org's own statement: from the opening to the closing balance, then usage by team and model.
 * For people, totals (totals.c) can take the place of the balance.
 * JSON and CSV have exact amounts. Text and HTML have cents, which add up, too.
 */
#include "proto/admin/statement/statement.h"

#include "proto/rules/money.h"

/* sign: how it moves the balance. rare: people see it only if it is not 0. */
static const struct item {
    const char *name, *title;
    size_t at;
    int sign;
    bool rare;
} items[] = {
#define AT(member) offsetof(struct proto_month_row, member)
    {"opening_balance", "Opening balance", AT(opening), 1, false},
    {"payments", "Payments", AT(payments), 1, false},
    {"grants", "Granted credit", AT(grants), 1, false},
    {"refunds", "Refunds", AT(refunds), -1, false},
    {"chargebacks", "Chargebacks and refunds to a card", AT(chargebacks), -1, true},
    {"reversed", "Chargebacks reversed", AT(reversed), 1, true},
    {"written_off", "Chargebacks written off", AT(written_off), 1, true},
    {"spend", "Spend on calls", AT(spend), -1, false},
    {"fee", "Fee", AT(fee), -1, false},
    {"given_back", "Given back for calls", AT(given_back), 1, true},
#undef AT
};
enum { ITEMS = sizeof items / sizeof *items };

static const struct proto_month_row *month_of(const struct admin_document *d)
{
    return &((const struct statement *)d->own)->month;
}

static int64_t amount_of(const struct proto_month_row *m, const struct item *item)
{
    const int64_t *amount = (const void *)((const char *)m + item->at);
    return *amount;
}

/* ---- JSON ---- */

/* Only the audit trail has single deposits. Its text is "available=5 promo=0 amount=5" for a
 * deposit, and "... payment=3 [automatic] paid=5 [plan=NAME]" for a payment by card. */
void statement_org_take_payment(struct admin_document *d, const struct proto_audit_row *row)
{
    struct statement *s = d->own;
    const bool card = row->kind == PROTO_CMD_payment_report;
    char text[PROTO_REASON_MAX + 1], number[32];
    int64_t amount;
    (void)snprintf(text, sizeof text, "%.*s", (int)row->after.n, row->after.p);
    *strchrnul(text, '"') = '\0'; /* A plan's name is quoted. */
    const char *at = strstr(text, card ? " paid=" : " amount=");
    if ((card || row->kind == PROTO_CMD_deposit) && row->time_us >= s->month.since_us &&
        row->time_us < s->month.until_us && at && sscanf(at, "%*[^=]=%31s", number) == 1 &&
        proto_money_parse(proto_str_of(number), &amount) == 0 &&
        amount <= s->month.payments - s->listed) {
        yyjson_mut_val *to = statement_item(d, NULL, card ? "card" : "deposit", amount);
        admin_period_local(&d->period, row->time_us, text);
        yyjson_mut_obj_add_strncpy(d->doc, to, "date", text, strcspn(text, "T"));
        admin_put_text(d->doc, to, "note", row->reason);
        yyjson_mut_arr_prepend(s->payments, to);
        s->listed += amount;
    }
    d->enough = s->listed == s->month.payments || d->rows == ADMIN_DOCUMENT_ROWS;
}

/* The ledger takes the balances from the accounts, and the items from the transfers. */
static bool adds_up(const struct proto_month_row *m)
{
    int64_t sum = 0;
    for (const struct item *item = items; item < items + ITEMS; item++)
        if (!(item->sign > 0 ? proto_add : proto_sub)(sum, amount_of(m, item), &sum))
            return false;
    return sum == m->closing;
}

static void write_balances(struct admin_document *d, const struct statement *s)
{
    const struct proto_month_row *m = &s->month;
    for (const struct item *item = items; item < items + ITEMS; item++)
        admin_put_money(d->doc, d->out, item->name, amount_of(m, item));
    admin_put_money(d->doc, d->out, "closing_balance", m->closing);
    admin_put_money(d->doc, d->out, "promo", m->promo);
    admin_put_money(d->doc, d->out, "held", m->held);
    admin_put_money(d->doc, d->out, "drawn", m->drawn);
    admin_put_money(d->doc, d->out, "debt", m->debt);
    admin_put_money(d->doc, d->out, "not_itemised", statement_spent(m) - s->usage);
    if (s->listed != m->payments)
        yyjson_mut_arr_prepend(s->payments,
                               statement_item(d, NULL, "other", m->payments - s->listed));
    yyjson_mut_obj_add_val(d->doc, d->out, "payment_list", s->payments);
}

void statement_org_write(struct admin_document *d)
{
    const struct statement *s = d->own;
    size_t n;
    const struct statement_line *line = statement_lines(d, &n);
    if (!adds_up(&s->month)) {
        admin_document_fail(d, PROTO_AMOUNT_OVERFLOW, "the month's sums are too large to add up");
        return;
    }
    yyjson_mut_obj_add_str(d->doc, d->out, "organisation", d->title);
    yyjson_mut_obj_add_strcpy(d->doc, d->out, "from", statement_issuer(d));
    if (s->month.booked)
        write_balances(d, s);
    else
        admin_add_notice(d->doc, d->out,
                         "This month began before the cluster had feature level 6, so its "
                         "statement has only usage.");
    yyjson_mut_val *lines = yyjson_mut_obj_add_arr(d->doc, d->out, "lines");
    for (size_t i = 0; i < n; i++) {
        yyjson_mut_val *to = yyjson_mut_arr_add_obj(d->doc, lines);
        yyjson_mut_obj_add_str(d->doc, to, "team", line[i].name);
        yyjson_mut_obj_add_uint(d->doc, to, "team_number", line[i].number);
        statement_write_use(d, to, &line[i]);
        admin_put_money(d->doc, to, "amount", line[i].spent);
    }
    if (s->totals != NULL) {
        yyjson_mut_obj_add_val(d->doc, d->out, "totals", s->totals);
        yyjson_mut_obj_add_bool(d->doc, d->out, "totals_only", statement_totals_replace_balance(d));
    }
    admin_put_money(d->doc, d->out, "total",
                    s->month.booked ? statement_spent(&s->month) : s->usage);
}

/* ---- rows ---- */

/* A copy of the lines, which adds up to the total. */
static yyjson_mut_val *usage_rows(const struct admin_document *d)
{
    yyjson_mut_val *rows = yyjson_mut_val_mut_copy(d->doc, yyjson_mut_obj_get(d->out, "lines"));
    const int64_t rest = statement_number(d->out, "not_itemised_nanos");
    if (rest != 0)
        yyjson_mut_obj_rename_key(d->doc, statement_item(d, rows, "(not itemised)", rest), "item",
                                  "team");
    return rows;
}

/* ---- CSV ---- */

yyjson_mut_val *statement_org_table(const struct admin_document *d,
                                    const struct admin_field **columns)
{
    static const struct admin_field fields[] = {{.name = "month", .kind = ADMIN_TEXT},
                                                {.name = "part"},
                                                {.name = "item", .kind = ADMIN_TEXT},
                                                {.name = "team", .kind = ADMIN_TEXT},
                                                STATEMENT_USE_IN_CSV,
                                                {0}};
    const struct proto_month_row *m = month_of(d);
    yyjson_mut_val *table = yyjson_mut_arr(d->doc), *usage = usage_rows(d);
    if (m->booked) {
        for (const struct item *item = items; item < items + ITEMS; item++)
            statement_add_row(d, table, "balance",
                              statement_item(d, NULL, item->name, item->sign * amount_of(m, item)));
        statement_add_row(d, table, "closing",
                          statement_item(d, NULL, "closing_balance", m->closing));
        statement_add_row(d, table, "closing", statement_item(d, NULL, "drawn", m->drawn));
    }
    if (m->debt != 0)
        statement_add_row(d, table, "closing", statement_item(d, NULL, "debt", m->debt));
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_remove_first(usage)) != NULL;) {
        if (admin_is_true(row, "rebate"))
            yyjson_mut_obj_add_str(d->doc, row, "item", "rebate");
        statement_add_row(d, table, "usage", row);
    }
    statement_totals_add_to_table(d, table);
    *columns = fields;
    return table;
}

/* ---- for people ---- */

static void lay_out_balances(const struct admin_document *d, struct paper *p)
{
    const struct proto_month_row *m = month_of(d);
    yyjson_mut_val *rows = yyjson_mut_arr(d->doc);
    int64_t owed = 0;
    for (const struct item *item = items; item < items + ITEMS; item++) {
        const int64_t exact = item->sign * amount_of(m, item);
        const int64_t cents = -paper_cents(&owed, -exact);
        if (!item->rare || amount_of(m, item) != 0)
            statement_item(d, rows, item->title, paper_amount(p, cents, exact));
    }
    const int64_t closing = paper_amount(p, -paper_cents(&(int64_t){0}, owed), m->closing);
    statement_lay_out_items(p, "Balance", rows,
                            statement_item(d, NULL, "Closing balance", closing));
    rows = yyjson_mut_arr(d->doc);
    if (m->promo != 0)
        statement_item(d, rows, "Granted credit that is left", m->promo);
    if (m->held != 0)
        statement_item(d, rows, "Held for running calls", m->held);
    if (m->debt != 0)
        statement_item(d, rows, "Of that, taken back by the payer", m->debt);
    if (m->drawn != 0)
        statement_item(d, rows, "Drawn on the credit line", -m->drawn);
    if (yyjson_mut_arr_size(rows) > 0)
        statement_lay_out_items(p, "In the closing balance", rows, NULL);
}

static const struct paper_column line_columns[] = {
    {"Team", "team", PAPER_NAME, "No team"}, STATEMENT_USE_ON_PAPER, {0}};

#define ROUNDED                                                                                    \
    "Amounts are rounded to cents so that they add up. CSV and JSON have the exact amounts."

static void lay_out_spend(const struct admin_document *d, struct paper *p)
{
    statement_totals_lay_out(d, p, 0);
    statement_lay_out_lines(d, p, line_columns, usage_rows(d), 0);
    paper_note(p, ROUNDED);
}

static void lay_out_account(const struct admin_document *d, struct paper *p)
{
    static const struct paper_column payments[] = {{"Paid on", "date", PAPER_NAME, NULL},
                                                   {"Kind", "item", PAPER_NAME, NULL},
                                                   {"Note", "note", PAPER_NAME, NULL},
                                                   {"Amount", "amount_nanos", PAPER_DOLLARS, NULL},
                                                   {0}};
    const struct statement *s = d->own;
    if (month_of(d)->booked)
        lay_out_balances(d, p);
    if (s->month.payments != 0) /* One less rounds half a cent down, as the balance does. */
        paper_table(p, payments, s->payments,
                    paper_round(d->doc, payments, s->payments, s->month.opening - 1));
    if (s->totals != NULL)
        statement_totals_lay_out(d, p, statement_owed_before(&s->month));
    statement_lay_out_lines(d, p, line_columns, usage_rows(d), statement_owed_before(&s->month));
    paper_note(p, "The amounts of teams include the fee. " ROUNDED);
}

void statement_org_lay_out(const struct admin_document *d, struct paper *p)
{
    const bool totals_only = statement_totals_replace_balance(d);
    const char *from = statement_issuer(d);
    if (totals_only && d->task->issuer[0] == '\0')
        from = admin_text_at(d->request, "/from"); /* A company is its own operator. */
    char title[32];
    (void)snprintf(title, sizeof title, "Statement %s", admin_text_at(d->out, "/month"));
    paper_begin(p, title);
    paper_sheet(p, title);
    paper_facts(p, (struct paper_fact[]){{"From", from, true},
                                         {"Organisation", d->title, false},
                                         {"Period", statement_days(d), false},
                                         {"Currency", "US dollars", false},
                                         {0}});
    paper_note(p, admin_text_at(d->out, "/notice"));
    if (totals_only)
        lay_out_spend(d, p);
    else
        lay_out_account(d, p);
    paper_end(p);
}
