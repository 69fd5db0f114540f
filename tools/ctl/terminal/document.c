/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/document.h"

#include "proto/admin/statement/paper.h"
#include "proto/text/str.h"
#include "tools/ctl/terminal/table.h"

#include <limits.h>

#define GAP "  "

/* A block of fewer columns has labels with their values. */
enum { COLUMNS_MIN = 3 };

/* Returns the text between two screen columns, without the spaces around it. */
static const char *slice(const struct screen *s, const char *line, int from, int to)
{
    const char *start = screen_skip(line, from), *end = screen_skip(line, to);
    return admin_copy(s->doc, proto_name_trim((struct proto_str){start, (uint32_t)(end - start)}))
        .p;
}

static bool is_gap(yyjson_mut_val *lines, int column)
{
    JSON_EACH (line, lines) {
        const char *rest = screen_skip(admin_text(line).p, column);
        if (rest[0] != '\0' && strncmp(rest, GAP, strlen(GAP)) != 0)
            return false;
    }
    return true;
}

/* Finds the gap before each title, from the right. Returns the number of columns. */
static unsigned find_columns(yyjson_mut_val *lines, const char *head, int starts[PAPER_COLUMNS_MAX])
{
    unsigned n = 0;
    bool has_title = false;
    for (int at = (int)strlen(head) - 1; at > 0 && n + 1 < PAPER_COLUMNS_MAX; at--) {
        if (head[at] != ' ') {
            has_title = true;
        } else if (has_title && is_gap(lines, at)) {
            starts[n++] = at;
            has_title = false;
        }
    }
    starts[n] = 0;
    return n + 1;
}

/* Returns false, and prints nothing, if the lines are no table. */
static bool print_as_table(const struct screen *s, yyjson_mut_val *lines)
{
    const char *head = screen_escape(s, admin_text(yyjson_mut_arr_get_first(lines)).p);
    int bounds[PAPER_COLUMNS_MAX + 1] = {INT_MAX};
    const unsigned n = find_columns(lines, head, bounds + 1);
    struct table t = {0};
    for (unsigned i = n; i > 0; i--) {
        const char *title = slice(s, head, bounds[i], bounds[i - 1]);
        if (strlen(title) < TABLE_FIELD_MAX)
            table_add(&t, title, strstr(title, "tokens") != NULL);
    }
    if (t.n != n || n < COLUMNS_MIN || yyjson_mut_arr_size(lines) < 2)
        return false;
    yyjson_mut_val *rows = yyjson_mut_arr(s->doc);
    yyjson_mut_arr_remove_first(lines);
    JSON_EACH (line, lines) {
        yyjson_mut_val *row = yyjson_mut_arr_add_obj(s->doc, rows);
        for (unsigned i = 0; i < n; i++) {
            const char *cell = slice(s, admin_text(line).p, bounds[n - i], bounds[n - i - 1]);
            admin_put_text(s->doc, row, t.columns[i].field, proto_str_of(cell));
            if (cell[0] != '\0' && cell[strspn(cell, "0123456789+-$%,. ")] == '\0')
                t.columns[i].has_numbers = true;
        }
    }
    (void)table_fit(&t, s, rows);
    table_print_head(&t, s);
    table_print_rows(&t, s, rows);
    screen_wrap(s, "", table_legend(&t, s));
    return true;
}

static void print_block(const struct screen *s, yyjson_mut_val *lines)
{
    bool fits = true;
    JSON_EACH (line, lines)
        fits &= paper_width(screen_escape(s, admin_text(line).p)) <= s->width;
    if (!fits && print_as_table(s, lines))
        return;
    JSON_EACH (line, lines) {
        const char *text = screen_escape(s, admin_text(line).p);
        const char *value = strstr(text, GAP);
        if (value != NULL)
            value += strspn(value, " ");
        if (value == NULL || *value == '\0' || value - text > s->width / 2)
            value = text;
        screen_wrap(s, screen_format(s, "%.*s", (int)(value - text), text), value);
    }
}

void document_print(const struct screen *s, struct proto_str text)
{
    yyjson_mut_val *block = yyjson_mut_arr(s->doc);
    while (text.n > 0) {
        const struct proto_str line = proto_str_take(&text, '\n');
        if (line.n > 0) {
            yyjson_mut_arr_add_strncpy(s->doc, block, line.p, line.n);
            continue;
        }
        print_block(s, block);
        yyjson_mut_arr_clear(block);
        (void)fputc('\n', s->out);
    }
    print_block(s, block);
}
