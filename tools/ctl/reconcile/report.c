/* SPDX-License-Identifier: Apache-2.0
 * Shows the books: a row for each day, and one for each model of a day. All formats have the same
 * members. People see only the models whose tokens differ.
 */
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/books.h"

#include <stdio.h>

/* ---- rows ---- */

static void put_causes(const struct books *k, yyjson_mut_val *row, unsigned causes)
{
#define X(name, text) text,
    static const char *const texts[] = {BOOKS_CAUSES(X)};
#undef X
    struct ctl *c = k->c;
    char room[256];
    struct proto_text all = proto_text_over(room, sizeof room);
    yyjson_mut_val *list = yyjson_mut_arr(c->doc);
    for (unsigned i = 0; i < BOOKS_CAUSE_COUNT; i++) {
        if (!(causes & 1u << i))
            continue;
        yyjson_mut_arr_add_str(c->doc, list, texts[i]);
        proto_text_put(&all, all.n > 0 ? ", " : "");
        proto_text_put(&all, texts[i]);
    }
    if (c->json)
        yyjson_mut_obj_add_val(c->doc, row, "causes", list);
    else
        out_text(c, row, "causes", room);
}

/* People get four decimals, unless these would show 0. */
static void put_money(const struct books *k, yyjson_mut_val *row, const char *key, int64_t nanos)
{
    const int64_t step = 100000, half = nanos < 0 ? -step / 2 : step / 2;
    const int64_t rounded = (nanos + half) / step * step;
    out_money(k->c, row, key, k->c->json || k->c->format || rounded == 0 ? nanos : rounded);
}

static yyjson_mut_val *add_row(const struct books *k, yyjson_mut_val *list,
                               const struct books_day *day, const struct books_line *l)
{
    struct ctl *c = k->c;
    yyjson_mut_val *row = out_row(c, list);
    out_text(c, row, "day", bill_date(day->start_us).text);
    if (l->model[0])
        out_text(c, row, "model", l->model);
    out_int(c, row, "calls", l->calls);
    out_int(c, row, "uncertain", l->uncertain_calls);
    out_int(c, row, "input", l->counted.input);
    out_int(c, row, "output", l->counted.output);
    if (k->bill->has_tokens) {
        out_int(c, row, "billed_input", l->billed.input);
        out_int(c, row, "billed_output", l->billed.output);
    }
    put_money(k, row, "charged", l->charged - l->rebated);
    put_money(k, row, "rebated", l->rebated);
    put_money(k, row, "due", l->due);
    return row;
}

static void add_day(const struct books *k, yyjson_mut_val *list, const struct books_day *day)
{
    const struct books_line sum = books_sum(day);
    yyjson_mut_val *row = add_row(k, list, day, &sum);
    if (k->bill->has_cost) {
        put_money(k, row, "billed", day->billed);
        put_money(k, row, "difference", sum.charged - sum.rebated - day->billed);
    }
    out_bool(k->c, row, "within", !day->above);
    if (k->now_us >= day->ready_us)
        out_null(k->c, row, "ready_on");
    else
        out_text(k->c, row, "ready_on", bill_date(day->ready_us).text);
    put_causes(k, row, day->causes);
}

static void add_rows(const struct books *k, yyjson_mut_val *days, yyjson_mut_val *models, bool all)
{
    for (const struct books_day *day = k->days; day < k->days + k->n_days; day++) {
        add_day(k, days, day);
        for (const struct books_line *l = day->lines; l; l = l->next)
            if (all || l->causes)
                put_causes(k, add_row(k, models, day, l), l->causes);
    }
}

/* ---- formats ---- */

static const struct admin_field csv_columns[] = {
    {"day", .kind = ADMIN_TEXT},
    {"model", .kind = ADMIN_TEXT},
    {"calls", .kind = ADMIN_NUMBER},
    {"uncertain", .kind = ADMIN_NUMBER},
    {"input", .kind = ADMIN_NUMBER},
    {"billed_input", .kind = ADMIN_NUMBER},
    {"output", .kind = ADMIN_NUMBER},
    {"billed_output", .kind = ADMIN_NUMBER},
    {"charged", .kind = ADMIN_MONEY},
    {"billed", .kind = ADMIN_MONEY},
    {"difference", .kind = ADMIN_MONEY},
    {"rebated", .kind = ADMIN_MONEY},
    {"due", .kind = ADMIN_MONEY},
    {"within", .kind = ADMIN_SWITCH},
    {"ready_on", .kind = ADMIN_TEXT},
    {"causes", .kind = ADMIN_TEXT},
    {0},
};

static int print_csv(const struct books *k)
{
    const struct admin_export e = {.format = ADMIN_CSV,
                                   .op = &(const struct admin_operation){.row = csv_columns},
                                   .query = &(const struct proto_query){.head.kind = 0}};
    struct base_buf text = {0};
    yyjson_mut_val *rows = yyjson_mut_arr(k->c->doc);
    add_rows(k, rows, rows, true);
    bool ok = admin_export_head(&e, &text);
    JSON_EACH (row, rows)
        ok = ok && admin_export_object(&e, row, &text);
    if (ok)
        (void)fwrite(text.base, 1, text.end, stdout); /* ctl_print sees a failure */
    base_buf_close(&text);
    return ok ? CTL_OK : books_no_memory(k);
}

static void print_tables(const struct books *k)
{
    static const char *const of_models[] = {
        "day",          "model",  "calls",         "uncertain", "input",
        "billed_input", "output", "billed_output", "causes",    NULL};
    static const char *const of_days[] = {"day", "charged", "billed",   "difference", "rebated",
                                          "due", "within",  "ready_on", "causes",     NULL};
    yyjson_mut_val *days = yyjson_mut_arr(k->c->doc), *models = yyjson_mut_arr(k->c->doc);
    add_rows(k, days, models, false);
    if (yyjson_mut_arr_size(models) > 0) {
        ctl_print_table(models, of_models);
        (void)putchar('\n');
    }
    ctl_print_table(days, of_days);
    (void)putchar('\n');
}

/* ---- the sums ---- */

struct sums {
    int64_t charged, billed, rebated, due, due_later;
    unsigned above, waiting;
};

static struct sums sums_of(const struct books *k)
{
    struct sums s = {0};
    for (const struct books_day *day = k->days; day < k->days + k->n_days; day++) {
        const struct books_line sum = books_sum(day);
        books_add(&s.charged, sum.charged - sum.rebated);
        books_add(&s.billed, day->billed);
        books_add(&s.rebated, sum.rebated);
        books_add(books_ready(k, day) ? &s.due : &s.due_later, sum.due);
        s.above += day->above;
        s.waiting += !books_ready(k, day);
    }
    return s;
}

static void put_sums(const struct books *k, const struct sums *s)
{
    struct ctl *c = k->c;
    put_money(k, c->out, "charged", s->charged);
    if (k->bill->has_cost)
        put_money(k, c->out, "billed", s->billed);
    put_money(k, c->out, "rebated", s->rebated);
    put_money(k, c->out, "due", s->due);
    if (c->json || s->waiting > 0)
        put_money(k, c->out, "due_later", s->due_later);
    if (args_given(k->a, "apply")) {
        out_int(c, c->out, "rebates_sent", k->rebates);
        put_money(k, c->out, "given_back", k->given);
        put_money(k, c->out, "fees_given_back", k->given_fee);
    }
}

static void tell_people(const struct books *k, const struct sums *s)
{
    struct ctl *c = k->c;
    char text[160];
    (void)snprintf(text, sizeof text, "%u of %zu days %s by more than %s", s->above, k->n_days,
                   s->above == 1 ? "differs" : "differ", args_text(k->a, "tolerance"));
    out_text(c, c->out, "result", text);
    if (!k->bill->has_cost || !k->bill->has_tokens)
        out_text(c, c->out, "next",
                 k->bill->has_cost ? "add the usage export to compare tokens, and to find rebates"
                                   : "add the cost export to compare dollars, and to find rebates");
    else if (s->due > 0)
        out_text(c, c->out, "next", "--apply gives back what is due");
    else if (s->due_later > 0)
        out_text(c, c->out, "next", "run it with --apply on the day under READY ON");
}

int books_report(struct books *k)
{
    struct ctl *c = k->c;
    const struct sums s = sums_of(k);
    int rv = CTL_OK;
    put_sums(k, &s);
    if (c->json) {
        yyjson_mut_val *days = out_list(c, "days");
        add_rows(k, days, out_list(c, "models"), true);
    } else if (c->format) {
        rv = print_csv(k);
    } else {
        print_tables(k);
        tell_people(k, &s);
    }
    const bool failed = s.above > 0 || (k->withheld && args_given(k->a, "apply"));
    return rv == CTL_OK && failed ? CTL_REFUSED : rv;
}
