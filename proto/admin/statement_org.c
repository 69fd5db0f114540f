/* SPDX-License-Identifier: Apache-2.0
 * The org's own statement: from the opening to the closing balance, then usage by team and model.
 * No amount is rounded, so every form of it adds up exactly.
 */
#include "proto/admin/statement.h"

#include "proto/money.h"

#include <stdio.h>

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
    admin_put_money(d->doc, d->out, "not_itemised", statement_spent(m) - s->usage);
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
    admin_put_money(d->doc, d->out, "total",
                    s->month.booked ? statement_spent(&s->month) : s->usage);
}

/* ---- rows ---- */

static yyjson_mut_val *row_of(const struct admin_document *d, const char *member, const char *text,
                              int64_t amount)
{
    yyjson_mut_val *row = yyjson_mut_obj(d->doc);
    yyjson_mut_obj_add_str(d->doc, row, member, text);
    admin_put_money(d->doc, row, "amount", amount);
    return row;
}

static int64_t nanos_at(yyjson_mut_val *v, const char *name)
{
    return yyjson_mut_get_sint(yyjson_mut_obj_get(v, name));
}

/* A copy of the lines, which adds up to the total. */
static yyjson_mut_val *usage_rows(const struct admin_document *d)
{
    yyjson_mut_val *rows = yyjson_mut_val_mut_copy(d->doc, yyjson_mut_obj_get(d->out, "lines"));
    const int64_t rest = nanos_at(d->out, "not_itemised_nanos");
    if (rest != 0)
        yyjson_mut_arr_append(rows, row_of(d, "team", "(not itemised)", rest));
    return rows;
}

/* ---- CSV ---- */

static void add_to_table(const struct admin_document *d, yyjson_mut_val *table, const char *part,
                         yyjson_mut_val *row)
{
    yyjson_mut_obj_add_str(d->doc, row, "month", admin_text_at(d->out, "/month"));
    yyjson_mut_obj_add_str(d->doc, row, "part", part);
    yyjson_mut_arr_append(table, row);
}

yyjson_mut_val *statement_org_table(const struct admin_document *d,
                                    const struct admin_field **columns)
{
    static const struct admin_field fields[] = {
        {.name = "month", .kind = ADMIN_TEXT}, {.name = "part"},     {.name = "item"},
        {.name = "team", .kind = ADMIN_TEXT},  STATEMENT_USE_IN_CSV, {0}};
    const struct proto_month_row *m = month_of(d);
    yyjson_mut_val *table = yyjson_mut_arr(d->doc), *usage = usage_rows(d);
    if (m->booked) {
        for (const struct item *item = items; item < items + ITEMS; item++)
            add_to_table(d, table, "balance",
                         row_of(d, "item", item->name, item->sign * amount_of(m, item)));
        add_to_table(d, table, "closing", row_of(d, "item", "closing_balance", m->closing));
        add_to_table(d, table, "closing", row_of(d, "item", "drawn", m->drawn));
    }
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_remove_first(usage)) != NULL;)
        add_to_table(d, table, "usage", row);
    *columns = fields;
    return table;
}

/* ---- for people ---- */

static void lay_out_balances(const struct admin_document *d, struct paper *p)
{
    static const struct paper_column moves[] = {{"Balance", "item", PAPER_NAME, NULL},
                                                {"Amount", "amount_nanos", PAPER_DOLLARS, NULL},
                                                {0}};
    static const struct paper_column parts[] = {
        {"In the closing balance", "item", PAPER_NAME, NULL},
        {"Amount", "amount_nanos", PAPER_DOLLARS, NULL},
        {0}};
    const struct proto_month_row *m = month_of(d);
    yyjson_mut_val *rows = yyjson_mut_arr(d->doc);
    for (const struct item *item = items; item < items + ITEMS; item++)
        if (!item->rare || amount_of(m, item) != 0)
            yyjson_mut_arr_append(rows,
                                  row_of(d, "item", item->title, item->sign * amount_of(m, item)));
    paper_table(p, moves, rows, row_of(d, "item", "Closing balance", m->closing));
    rows = yyjson_mut_arr(d->doc);
    if (m->promo != 0)
        yyjson_mut_arr_append(rows, row_of(d, "item", "Granted credit that is left", m->promo));
    if (m->held != 0)
        yyjson_mut_arr_append(rows, row_of(d, "item", "Held for running calls", m->held));
    if (m->drawn != 0)
        yyjson_mut_arr_append(rows, row_of(d, "item", "Drawn on the credit line", -m->drawn));
    if (yyjson_mut_arr_size(rows) > 0)
        paper_table(p, parts, rows, NULL);
}

static void fit_amounts(const struct admin_document *d, struct paper *p)
{
    const struct proto_month_row *m = month_of(d);
    size_t n;
    const struct statement_line *line = statement_lines(d, &n);
    for (size_t i = 0; i < n; i++)
        paper_fit(p, line[i].spent);
    for (const struct item *item = items; item < items + ITEMS; item++)
        paper_fit(p, amount_of(m, item));
    paper_fit(p, m->promo);
    paper_fit(p, m->held);
    paper_fit(p, m->drawn);
}

void statement_org_lay_out(const struct admin_document *d, struct paper *p)
{
    static const struct paper_column columns[] = {
        {"Team", "team", PAPER_NAME, "No team"}, STATEMENT_USE_ON_PAPER, {0}};
    char title[32], days[ADMIN_NOTICE_MAX];
    struct proto_text t = proto_text_over(days, sizeof days);
    statement_print_days(d, &t);
    (void)snprintf(title, sizeof title, "Statement %s", admin_text_at(d->out, "/month"));
    fit_amounts(d, p);
    paper_begin(p, title);
    paper_sheet(p, title);
    paper_facts(p, (struct paper_fact[]){{"Organisation", d->title, false},
                                         {"Period", days, false},
                                         {"Currency", "US dollars", false},
                                         {0}});
    paper_note(p, admin_text_at(d->out, "/notice"));
    if (month_of(d)->booked)
        lay_out_balances(d, p);
    paper_table(p, columns, usage_rows(d),
                row_of(d, "team", "Total", nanos_at(d->out, "total_nanos")));
    paper_note(p, "The amounts of teams include the fee, less what was given back.");
    paper_end(p);
}
