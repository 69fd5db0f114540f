/* SPDX-License-Identifier: Apache-2.0
 * Reads CSV as programs write it and spreadsheets save it. It finds the separator, and splits the
 * text into rows of cells. The caller decides what the columns mean.
 *
 * - The separator is a comma, a semicolon, a tab or "|". The caller rates the rows that each gives.
 * - A first line such as "sep=;" names the separator. It is used unless the caller rates it 0.
 * - Cells have no white space at their ends. Empty rows and Markdown's code fences are dropped.
 * - Lines are counted correctly if they end with LF, as admin_csv_file and typed.h return them.
 */
#ifndef HOLDFAST_PROTO_ADMIN_CSV_H
#define HOLDFAST_PROTO_ADMIN_CSV_H

#include "proto/base/typed.h"
#include "proto/plain.h"

enum { ADMIN_CSV_TOP_ROWS = 50 }; /* The header row is among this many first rows. */
/* This rating accepts a separator at once, so that no other one is tried. */
#define ADMIN_CSV_SURE SIZE_MAX

struct admin_csv_row {
    size_t line;          /* The row begins on this line of the text. The first line is 1. */
    size_t cells, filled; /* The row has `cells` cells, and `filled` cells that are not empty. */
    const char **cell;
};

struct admin_csv {
    /* The caller sets the next four fields, and zeroes the others. */
    size_t columns_max; /* A row keeps at most this many cells. */
    size_t rows_max;    /* Reading stops after this many rows. 0 means no limit. */
    /* Each cell is cut to this many bytes, and its control characters become spaces, so that a
     * message can quote it. With 0, cells stay as they are. */
    size_t cell_max;
    bool sql_nulls; /* If true, the cells NULL and \N count as empty. */

    /* The rows lie from `rows` up to `end`. Those before `top_end` may be the header row. */
    struct admin_csv_row *rows, *top_end, *end;
    /* Reading stopped at the row on this line, because its quotes are wrong. 0 means no error. */
    size_t broken_line;
    char separator;

    /* The reader keeps the cells here. `text` has `size` bytes, of which `used` are in use. */
    const char **cells;
    char *text;
    size_t size, used;
};

/* Returns the text of a file as UTF-8, with at most `max` bytes; the caller frees it. A file that is
 * neither UTF-8 nor UTF-16 is read as Windows-1252. On failure, it returns NULL and fills `why`. */
char *admin_csv_file(const char *path, size_t max, char why[BASE_TYPED_WHY]);

/* Splits the text at each separator in turn, and calls `rate`, which looks at the rows in *csv. The
 * first separator with the highest rating wins, and the last call of `rate` is for its rows.
 * Returns false if there is no memory. Call admin_csv_close in either case. */
__attribute__((warn_unused_result)) bool admin_csv_read(struct admin_csv *csv, const char *text,
                                                        size_t (*rate)(void *arg), void *arg);
/* Wipes the cells, because they may hold secrets, and frees the rows. */
void admin_csv_close(struct admin_csv *csv);

/* Returns a cell; the first column is 1. Returns "" if the row is NULL or has no such column. */
const char *admin_csv_cell(const struct admin_csv_row *row, size_t column);
/* Tells whether the row has a cell that is not empty to the right of the header's last column. */
bool admin_csv_is_wider(const struct admin_csv_row *row, const struct admin_csv_row *header);
/* Normalizes the name of a column: "Max Budget" becomes "max_budget". Returns `out`. */
const char *admin_csv_name(struct proto_str name, char out[PROTO_PLAIN_MAX]);

#endif
