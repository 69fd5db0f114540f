/* SPDX-License-Identifier: Apache-2.0
 * Prints the answer of a command: as JSON, or for people as lines of "key  value" and a table.
 * Members named *_nanos are for machines only.
 */
#include "tools/ctl/ctl.h"

#include "proto/admin/statement/paper.h"
#include "tools/ctl/terminal/answer.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { COLUMNS_MAX = 24, CELL_MAX = 512 };

/* ---- a table ---- */

/* The text of a value into cell; cut where it does not fit. */
static void cell_text(yyjson_mut_val *v, char cell[CELL_MAX])
{
    cell[0] = '\0';
    if (yyjson_mut_is_str(v)) {
        snprintf(cell, CELL_MAX, "%s", yyjson_mut_get_str(v));
        for (char *p = cell; (p = strpbrk(p, "\t\r\n")) != NULL;)
            *p = ' ';
    } else if (yyjson_mut_is_bool(v)) {
        snprintf(cell, CELL_MAX, "%s", yyjson_mut_get_bool(v) ? "yes" : "no");
    } else if (yyjson_mut_is_uint(v)) {
        snprintf(cell, CELL_MAX, "%llu", (unsigned long long)yyjson_mut_get_uint(v));
    } else if (yyjson_mut_is_sint(v)) {
        snprintf(cell, CELL_MAX, "%lld", (long long)yyjson_mut_get_sint(v));
    } else if (yyjson_mut_is_arr(v)) {
        size_t n = 0;
        JSON_EACH (each, v) {
            char one[CELL_MAX];
            cell_text(each, one);
            if (n < CELL_MAX)
                n += (size_t)snprintf(cell + n, CELL_MAX - n, "%s%s", n ? "," : "", one);
        }
    } else {
        snprintf(cell, CELL_MAX, "-");
    }
    if (!cell[0])
        snprintf(cell, CELL_MAX, "-");
}

static void put_cell(const char *text, int width, bool last)
{
    (void)printf("%s%*s", text, last ? 0 : width + 2 - paper_width(text), "");
    if (last)
        (void)putchar('\n');
}

/* "level_known" as "LEVEL KNOWN" */
static void head_of(const char *column, char cell[CELL_MAX])
{
    size_t n = 0;
    for (; column[n] && n < CELL_MAX - 1; n++)
        cell[n] = column[n] == '_' ? ' ' : (char)toupper(column[n]);
    cell[n] = '\0';
}

void ctl_print_table(yyjson_mut_val *rows, const char *const *columns)
{
    int width[COLUMNS_MAX];
    unsigned n = 0;
    char cell[CELL_MAX];
    if (base_is_for_person(STDOUT_FILENO)) {
        terminal_print_table(rows, columns);
        return;
    }
    for (; n < COLUMNS_MAX && columns[n]; n++) {
        width[n] = paper_width(columns[n]);
        JSON_EACH (row, rows) {
            cell_text(yyjson_mut_obj_get(row, columns[n]), cell);
            width[n] = paper_width(cell) > width[n] ? paper_width(cell) : width[n];
        }
    }
    for (unsigned k = 0; k < n; k++) {
        head_of(columns[k], cell);
        put_cell(cell, width[k], k + 1 == n);
    }
    JSON_EACH (row, rows)
        for (unsigned k = 0; k < n; k++) {
            cell_text(yyjson_mut_obj_get(row, columns[k]), cell);
            put_cell(cell, width[k], k + 1 == n);
        }
}

/* ---- lines ---- */

static bool is_line(const struct ctl *c, const char *key, yyjson_mut_val *v)
{
    size_t n = strlen(key);
    bool nanos = n > 6 && strcmp(key + n - 6, "_nanos") == 0;
    bool nested = yyjson_mut_is_obj(v) || yyjson_mut_is_obj(yyjson_mut_arr_get_first(v));
    return !nanos && !nested && (!c->table || strcmp(key, c->table) != 0);
}

/* A list has a line for each element. */
static void print_line(const char *key, yyjson_mut_val *v, int width)
{
    char cell[CELL_MAX];
    const char *text = yyjson_mut_get_str(v);       /* not cut off, as in a cell */
    const bool notice = strcmp(key, "notice") == 0; /* each of its lines has the key */
    /* A script gets the lines of any other text as they are. */
    for (const char *end;
         text && (end = strchr(text, '\n')) && end[1] && (notice || isatty(STDOUT_FILENO));
         text = end + 1) {
        (void)printf("%-*s  %.*s\n", width, key, (int)(end - text), text);
        key = notice ? key : "";
    }
    if (yyjson_mut_arr_size(v) == 0) {
        cell_text(v, cell);
        (void)printf("%-*s  %s\n", width, key, text && *text ? text : cell);
    }
    JSON_EACH (each, v) {
        cell_text(each, cell);
        (void)printf("%-*s  %s\n", width, key, cell);
        key = "";
    }
}

static void print_people(const struct ctl *c)
{
    int width = 0;
    JSON_KEYS (key, c->out)
        if (is_line(c, yyjson_mut_get_str(key), JSON_VALUE(key)) &&
            paper_width(yyjson_mut_get_str(key)) > width)
            width = paper_width(yyjson_mut_get_str(key));
    JSON_KEYS (key, c->out)
        if (is_line(c, yyjson_mut_get_str(key), JSON_VALUE(key)))
            print_line(yyjson_mut_get_str(key), JSON_VALUE(key), width);
    if (c->table) {
        if (width > 0)
            (void)putchar('\n');
        ctl_print_table(yyjson_mut_obj_get(c->out, c->table), c->columns);
    }
}

/* ---- the end of a command ---- */

/* Adds the error to the object. */
static void error_object(struct ctl *c)
{
    yyjson_mut_val *error = yyjson_mut_obj(c->doc);
    out_text(c, error, "code", c->code);
    out_text(c, error, "message", c->error);
    if (c->detail.n > 0 && !c->detail.full) {
        yyjson_doc *doc = yyjson_read(c->detail.base, c->detail.n, 0);
        yyjson_mut_val *copy = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
        if (copy)
            yyjson_mut_obj_add_val(c->doc, error, "result", copy);
        yyjson_doc_free(doc);
    }
    yyjson_mut_obj_add_val(c->doc, c->out, "error", error);
}

int ctl_print(struct ctl *c, int status)
{
    bool failed = status != CTL_OK && c->error[0];
    char *text = NULL;
    if (failed) {
        if (c->table) /* part of a list must not look like the whole one */
            yyjson_mut_obj_remove_key(c->out, c->table);
        error_object(c);
        (void)fprintf(stderr, "holdfastctl: %s\n", c->error);
    }
    if (c->printed)
        return status;
    if (c->json) {
        text = yyjson_mut_write(c->doc, YYJSON_WRITE_PRETTY, NULL);
        if (!text || puts(text) < 0)
            status = status ? status : CTL_USAGE;
        free(text);
    } else if (!failed && !c->format) {
        print_people(c);
    }
    if (fflush(stdout) != 0 && status == CTL_OK)
        status = CTL_USAGE;
    return status;
}
