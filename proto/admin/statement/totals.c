/* SPDX-License-Identifier: Apache-2.0
 * The *totals* of a statement: the month's spend by team, member, model and provider. Only an org
 * without deposits has them. If it also has no fee and no limit on its credit, as after `setup`, it
 * pays its providers itself, and its balance only mirrors what it has spent. People then see the
 * totals in place of the balance.
 */
#include "proto/admin/statement/statement.h"

#include "proto/secret/vault.h"

static const struct dimension {
    uint8_t by;
    const char *title, *if_empty;
    const char *part; /* The name of its rows in CSV. */
} dimensions[] = {
    {PROTO_BY_team, "Team", "No team", "by_team"},
    {PROTO_BY_member, "Member", "Shared keys", "by_member"},
    {PROTO_BY_model, "Model", "Unknown", "by_model"},
    {PROTO_BY_provider, "Provider", "No provider", "by_provider"},
};
enum { DIMENSIONS = sizeof dimensions / sizeof *dimensions };

/* Money that came in and went out again shows in the month's own figures. */
static bool has_deposits(const struct admin_document *d, const struct proto_month_row *m)
{
    return d->has_deposits || m->opening > 0 || m->payments != 0 || m->grants != 0 ||
           m->refunds != 0 || m->chargebacks != 0 || m->reversed != 0 || m->written_off != 0;
}

static bool has_terms(const struct admin_document *d, const struct proto_month_row *m)
{
    return d->has_terms || m->fee != 0;
}

bool statement_totals_replace_balance(const struct admin_document *d)
{
    const struct statement *s = d->own;
    return s->totals != NULL && !has_terms(d, &s->month);
}

unsigned statement_totals_next(struct admin_document *d)
{
    struct statement *s = d->own;
    const bool is_wanted = admin_is_true(d->request, "totals") ||
                           admin_is_true(d->request, "total_rows") ||
                           (d->task->format == ADMIN_HTML && !has_terms(d, &s->month));
    if (!is_wanted || has_deposits(d, &s->month))
        return 0;
    if (s->totals == NULL)
        s->totals = yyjson_mut_obj(d->doc);
    const size_t done = yyjson_mut_obj_size(s->totals);
    if (done == DIMENSIONS)
        return 0;
    const unsigned by = dimensions[done].by;
    s->total_rows = yyjson_mut_obj_add_arr(d->doc, s->totals, proto_dimension_name(by));
    return by;
}

/* An erased member has only a number. */
static struct proto_str member_name(const struct admin_document *d,
                                    const struct proto_usage_row *row)
{
    char name[VAULT_TEXT_MAX + 1];
    const struct vault *vault = d->task->reader.vault;
    if (row->member == 0)
        return proto_str_of("");
    if (vault == NULL || !vault_open(vault, row->address, name))
        (void)snprintf(name, sizeof name, "Member #%u", row->member);
    return admin_copy(d->doc, proto_str_of(name));
}

void statement_totals_take(struct admin_document *d, const struct proto_usage_row *row)
{
    const struct statement *s = d->own;
    const unsigned by = d->task->query.usage.by;
    const int64_t calls = proto_usage_charged_calls(row);
    if (row->spent == 0 && calls == 0)
        return;
    yyjson_mut_val *to = yyjson_mut_arr_add_obj(d->doc, s->total_rows);
    if (by == PROTO_BY_member)
        admin_put_text(d->doc, to, "name", member_name(d, row));
    else
        admin_put_text(d->doc, to, "name", admin_name_in_sum(row, by));
    yyjson_mut_obj_add_sint(d->doc, to, "calls", calls);
    admin_put_money(d->doc, to, "amount", row->spent);
}

/* The name is in `item`, so that a sum over the column `team` or `model` counts nothing twice. */
void statement_totals_add_to_table(const struct admin_document *d, yyjson_mut_val *table)
{
    const struct statement *s = d->own;
    if (!admin_is_true(d->request, "total_rows"))
        return;
    for (const struct dimension *it = dimensions; it < dimensions + DIMENSIONS; it++) {
        JSON_EACH (total, yyjson_mut_obj_get(s->totals, proto_dimension_name(it->by))) {
            yyjson_mut_val *row = yyjson_mut_val_mut_copy(d->doc, total);
            yyjson_mut_obj_rename_key(d->doc, row, "name", "item");
            statement_add_row(d, table, it->part, row);
        }
    }
}

static bool has_a_name(yyjson_mut_val *rows)
{
    JSON_EACH (row, rows)
        if (admin_text_of(row, "name").n > 0)
            return true;
    return false;
}

/* A table without any name, such as that of an org without teams, would only repeat the total. */
void statement_totals_lay_out(const struct admin_document *d, struct paper *p, int64_t owed)
{
    const struct statement *s = d->own;
    for (const struct dimension *it = dimensions; it < dimensions + DIMENSIONS; it++) {
        const struct paper_column columns[] = {{it->title, "name", PAPER_NAME, it->if_empty},
                                               {"Calls", "calls", PAPER_COUNT, NULL},
                                               {"Amount", "amount_nanos", PAPER_DOLLARS, NULL},
                                               {0}};
        yyjson_mut_val *rows = yyjson_mut_obj_get(s->totals, proto_dimension_name(it->by));
        if (has_a_name(rows))
            statement_lay_out_lines(d, p, columns, rows, owed);
    }
}
