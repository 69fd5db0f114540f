/* SPDX-License-Identifier: Apache-2.0
 * Reads a table from CSV, as psql writes it and spreadsheets save it.
 *
 * - The head line is the first that has the columns of a table. The separator is the one of , ; tab
 *   and | that gives such a line. What is above it is skipped.
 * - Blank rows, repeated head lines, sums and psql's "(3 rows)" are skipped.
 * - With another separator than the comma, the dollars tell their decimal mark.
 */
#include "proto/admin/import/csv.h"
#include "tools/ctl/litellm/dump.h"
#include "tools/ctl/reconcile/cell.h"

#include <fnmatch.h>

struct sheet {
    struct dump *d;
    struct admin_csv csv;
    const struct admin_csv_row *head;
    const char *name[DUMP_COLUMNS_MAX]; /* of each column, as "max_budget" */
    enum dump_table table;
};

/* The row's cells by the names of their columns. */
static yyjson_mut_val *object_of(const struct sheet *s, const struct admin_csv_row *row)
{
    yyjson_mut_val *object = yyjson_mut_obj(s->d->doc);
    for (size_t i = 0; i < s->head->cells; i++)
        (void)yyjson_mut_obj_add_strcpy(s->d->doc, object, s->name[i], row->cell[i]);
    return object;
}

static size_t find_head(void *arg)
{
    struct sheet *s = arg;
    char name[PROTO_PLAIN_MAX];
    for (s->head = s->csv.rows; s->head < s->csv.top_end; s->head++) {
        for (size_t i = 0; i < s->head->cells; i++)
            s->name[i] =
                tree_print(s->d->doc, "%s", admin_csv_name(proto_str_of(s->head->cell[i]), name));
        s->table = dump_table_of(object_of(s, s->head));
        if (s->table != DUMP_TABLES)
            return ADMIN_CSV_SURE;
    }
    return 0;
}

static bool check_head(const struct sheet *s)
{
    if (s->head == s->csv.top_end)
        return dump_fail(s->d,
                         "this is neither JSON, nor CSV with the head line of a table of LiteLLM");
    const char *lacks = dump_lacks(s->table, object_of(s, s->head)), *twice = NULL;
    for (size_t i = 0; i < s->head->cells; i++)
        for (size_t k = 0; k < i; k++)
            if (*s->name[i] && strcmp(s->name[i], s->name[k]) == 0)
                twice = s->name[i];
    if (lacks || twice)
        return dump_fail(s->d, "line %zu: the column %s is %s: export the table with SELECT *",
                         s->head->line, lacks ? lacks : twice, lacks ? "missing" : "there twice");
    return true;
}

static bool is_skipped(const struct sheet *s, const struct admin_csv_row *row)
{
    char name[PROTO_PLAIN_MAX];
    const bool is_remark = row->filled == 1 && (fnmatch("([0-9]* row*)", row->cell[0], 0) == 0 ||
                                                row->cell[0][0] == '#');
    bool is_head = row->cells == s->head->cells;
    for (size_t i = 0; is_head && i < row->cells; i++)
        is_head = strcmp(admin_csv_name(proto_str_of(row->cell[i]), name), s->name[i]) == 0;
    return is_remark || is_head;
}

/* A team may have the id "Total". But LiteLLM gives each key, team and user its metadata. */
static bool is_total(const struct admin_csv_row *row, yyjson_mut_val *object)
{
    return cell_is_total(row->cell[0], ":") &&
           yyjson_mut_equals_str(yyjson_mut_obj_get(object, "metadata"), "") &&
           !tree_text(object, "models") && !tree_text(object, "blocked");
}

static char decimal_mark(yyjson_mut_val *rows)
{
    static const char *const columns[] = {"spend", "max_budget", "soft_budget"};
    char mark = 0;
    JSON_EACH (row, rows)
        for (size_t i = 0; !mark && i < sizeof columns / sizeof *columns; i++)
            if (tree_text(row, columns[i]))
                mark = cell_mark(proto_str_of(tree_text(row, columns[i])), false);
    return mark;
}

static bool add_rows(const struct sheet *s)
{
    struct dump *d = s->d;
    yyjson_mut_val *objects = yyjson_mut_arr(d->doc); /* each has its line under the key "" */
    for (const struct admin_csv_row *row = s->head + 1; row < s->csv.end; row++) {
        if (is_skipped(s, row))
            continue;
        /* A row with fewer cells may have been cut off, and a missing cell means "no limit". */
        if (row->cells < s->head->cells || admin_csv_is_wider(row, s->head))
            return dump_fail(d, "line %zu has %zu cells, but the head line has %zu", row->line,
                             row->cells, s->head->cells);
        yyjson_mut_val *object = object_of(s, row);
        tree_put(d->doc, object, "",
                 yyjson_mut_str(d->doc, tree_print(d->doc, "line %zu", row->line)));
        if (!is_total(row, object))
            (void)yyjson_mut_arr_append(objects, object);
    }
    if (s->csv.broken_line != 0)
        return dump_fail(d, "line %zu: a quotation mark is misplaced or open", s->csv.broken_line);
    char mark = decimal_mark(objects);
    if (!mark && s->csv.separator == ',')
        mark = '.';
    d->has[s->table] = true;
    JSON_EACH (object, objects)
        if (!dump_add(d, s->table, object, tree_text(object, ""), mark))
            return false;
    return true;
}

bool dump_read_csv(struct dump *d, const char *text)
{
    struct sheet s = {.d = d, .csv = {.columns_max = DUMP_COLUMNS_MAX, .sql_nulls = true}};
    const bool good = admin_csv_read(&s.csv, text, find_head, &s) ? check_head(&s) && add_rows(&s)
                                                                  : dump_fail(d, "out of memory");
    admin_csv_close(&s.csv);
    return good;
}
