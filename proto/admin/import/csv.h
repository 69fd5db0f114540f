/* SPDX-License-Identifier: Apache-2.0
 * Parses CSV files that programs or spreadsheets have written. The parser detects the separator,
 * and splits the text into rows of cells. The caller decides what the columns mean.
 *
 * - The separator is a comma, a semicolon, a tab or "|". The parser tries each one, and the
 *   caller's callback `rate` gives a rating for how plausible the resulting rows are.
 * - A first line such as "sep=;" names the separator. That separator is used unless `rate`
 *   returns 0 for it.
 * - White space around a cell is removed. Empty rows and Markdown's code fences are dropped.
 * - Line numbers are correct only if lines end with LF. admin_csv_file and the functions of typed.h
 *   return such text.
 */
#ifndef HOLDFAST_PROTO_ADMIN_IMPORT_CSV_H
#define HOLDFAST_PROTO_ADMIN_IMPORT_CSV_H

#include "proto/base/typed.h"
#include "proto/text/plain.h"

/* The header row must be within the first ADMIN_CSV_TOP_ROWS rows. */
enum { ADMIN_CSV_TOP_ROWS = 50 };
/* If the callback `rate` returns this rating, the separator is accepted and no other one is
 * tried. */
#define ADMIN_CSV_SURE SIZE_MAX

struct admin_csv_row {
    size_t line; /* The row begins on this line of the text. The first line is 1. */
    /* `cells` counts all cells of the row, and `filled` counts the non-empty ones. */
    size_t cells, filled;
    const char **cell;
};

struct admin_csv {
    /* The caller sets columns_max, rows_max, cell_max and sql_nulls, and zeroes the rest. */
    size_t columns_max; /* A row keeps at most this many cells. */
    size_t rows_max;    /* Reading stops after this many rows. 0 means no limit. */
    /* Each cell is cut to `cell_max` bytes, and its control characters become spaces, so that an
     * error message can quote the cell. If `cell_max` is 0, cells stay as they are. */
    size_t cell_max;
    bool sql_nulls; /* If true, the cells NULL and \N count as empty. */

    /* `rows` is the array of parsed rows, and `end` points past its last row. Only a row before
     * `top_end` can be the header row. */
    struct admin_csv_row *rows, *top_end, *end;
    /* If parsing stopped at a row with malformed quotes, `broken_line` is that row's line number.
     * Otherwise it is 0. */
    size_t broken_line;
    char separator;

    /* The parser keeps the cells here. `text` has `size` bytes, of which `used` are in use. */
    const char **cells;
    char *text;
    size_t size, used;
};

/* Returns the text of a file as UTF-8, with at most `max` bytes; the caller frees it. A file that is
 * neither UTF-8 nor UTF-16 is read as Windows-1252. On failure, it returns NULL and fills `why`. */
char *admin_csv_file(const char *path, size_t max, char why[BASE_TYPED_WHY]);

/* Splits the text into rows. It tries each separator in turn, and calls `rate` to rate the
 * resulting rows in *csv. The separator with the highest rating wins; in a tie, the earlier one
 * wins. The last call of `rate` always sees the winner's rows. Returns false if memory runs out.
 * Call admin_csv_close afterwards, even after a failure. */
__attribute__((warn_unused_result)) bool admin_csv_read(struct admin_csv *csv, const char *text,
                                                        size_t (*rate)(void *arg), void *arg);
/* Wipes the cells, because they may hold secrets, and frees the rows. */
void admin_csv_close(struct admin_csv *csv);

/* Returns a cell; the first column is 1. Returns "" if the row is NULL or has no such column. */
const char *admin_csv_cell(const struct admin_csv_row *row, size_t column);
/* Returns whether the row has a non-empty cell beyond the header's last column. */
bool admin_csv_is_wider(const struct admin_csv_row *row, const struct admin_csv_row *header);
/* Normalizes the name of a column: "Max Budget" becomes "max_budget". Returns `out`. */
const char *admin_csv_name(struct proto_str name, char out[PROTO_PLAIN_MAX]);

#endif
