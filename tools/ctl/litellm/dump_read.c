/* SPDX-License-Identifier: Apache-2.0
 * Reads the JSON of LiteLLM's list routes, and hands any other text to the reader of CSV.
 */
#include "proto/base/typed.h"
#include "proto/text/plain.h"
#include "tools/ctl/litellm/dump.h"

static bool add_object(struct dump *d, yyjson_mut_val *row, const char *where)
{
    if (yyjson_mut_is_str(row))
        return dump_fail(d, "%s is only a name: ask /key/list with return_full_object=true", where);
    const enum dump_table table = dump_table_of(row);
    if (table == DUMP_TABLES)
        return dump_fail(d, "%s is no key, team, budget, customer or user of LiteLLM%s", where,
                         yyjson_mut_obj_get(row, "error") || yyjson_mut_obj_get(row, "detail")
                             ? ": it is an error answer"
                             : "");
    d->has[table] = true;
    /* The routes put these rows inside the row that names them. */
    yyjson_mut_val *budget = yyjson_mut_obj_get(row, "litellm_budget_table");
    if (yyjson_mut_is_obj(budget)) {
        if (!tree_text(budget, "budget_id"))
            tree_put(d->doc, budget, "budget_id",
                     yyjson_mut_str(d->doc, tree_print(d->doc, "\n%zu", d->n)));
        tree_put(d->doc, row, "budget_id", yyjson_mut_obj_get(budget, "budget_id"));
        if (!dump_add(d, DUMP_BUDGET, budget, where, '.'))
            return false;
        d->rows[d->n - 1].order = 0; /* the row of /budget/list has more members, so it wins */
    }
    yyjson_mut_val *memberships = yyjson_mut_obj_get(row, "team_memberships");
    d->has[DUMP_MEMBERSHIP] |= yyjson_mut_is_arr(memberships);
    JSON_EACH (each, memberships)
        if (!add_object(d, each, where))
            return false;
    return dump_add(d, table, row, where, '.');
}

/* The rows of a page, as /key/list, /v2/team/list and /user/list answer. NULL: it is none. */
static yyjson_mut_val *rows_of_page(struct dump *d, yyjson_mut_val *page)
{
    static const struct {
        const char *rows, *total;
        enum dump_table table;
    } pages[] = {{"keys", "total_count", DUMP_KEY},
                 {"teams", "total", DUMP_TEAM},
                 {"users", "total", DUMP_USER}};
    for (size_t i = 0; dump_table_of(page) == DUMP_TABLES && i < sizeof pages / sizeof *pages;
         i++) {
        yyjson_mut_val *rows = yyjson_mut_obj_get(page, pages[i].rows);
        const char *total = yyjson_mut_get_raw(yyjson_mut_obj_get(page, pages[i].total));
        if (!yyjson_mut_is_arr(rows))
            continue;
        d->has[pages[i].table] = true;
        if (total)
            (void)proto_plain_integer(proto_str_of(total), &d->total[pages[i].table]);
        return rows;
    }
    return NULL;
}

static bool add_value(struct dump *d, yyjson_mut_val *v, size_t *nth)
{
    yyjson_mut_val *rows = yyjson_mut_is_arr(v) ? v : rows_of_page(d, v);
    if (!rows)
        return add_object(d, v, tree_print(d->doc, "row %zu", ++*nth));
    JSON_EACH (each, rows)
        if (!add_value(d, each, nth))
            return false;
    return true;
}

/* Several answers may follow each other in one file. */
static bool read_json(struct dump *d, const char *text)
{
    size_t nth = 0;
    for (struct proto_str rest = proto_str_of(text); (rest = proto_plain_trim(rest)).n > 0;) {
        yyjson_mut_val *v = tree_read_json(d->doc, &rest, true);
        if (!v)
            return dump_fail(d, "line %zu: this is not JSON, or it is cut off",
                             base_typed_line(text, (size_t)(rest.p - text)));
        if (!add_value(d, v, &nth))
            return false;
    }
    return true;
}

bool dump_read(struct dump *d, const char *text)
{
    const struct proto_str start = proto_plain_trim(proto_str_of(text));
    if (start.n == 0)
        return dump_fail(d, "the file is empty");
    return start.p[0] == '{' || start.p[0] == '[' ? read_json(d, text) : dump_read_csv(d, text);
}
