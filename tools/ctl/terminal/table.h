/* SPDX-License-Identifier: Apache-2.0
 * Fits a table of JSON rows into the window. If the table is too wide, these steps are taken in order:
 *
 *   1. Columns of sentences or secrets move to a line below their row.
 *   2. Optional columns are left out, from the right.
 *   3. The longest names are shortened. Numbers, times and ids never are. Nor is the first column,
 *      which identifies the row: a cell that is too long for it gets a line of its own.
 *   4. Further columns move below their row, from the right.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_TABLE_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_TABLE_H

#include "tools/ctl/terminal/value.h"

enum { TABLE_COLUMNS_MAX = 32, TABLE_FIELD_MAX = 32 };

enum table_place { TABLE_EMPTY, TABLE_IN_ROW, TABLE_BELOW, TABLE_LEFT_OUT };

struct table_column {
    char field[TABLE_FIELD_MAX];
    bool optional;
    /* What the measured rows have in this column. */
    int widest;
    bool has_value, has_numbers, has_times, has_utc, has_secrets;
    /* The layout. */
    enum table_place place;
    int width;
};

/* A zeroed table has no columns. It keeps no pointers, so it may outlive its rows. */
struct table {
    struct table_column columns[TABLE_COLUMNS_MAX];
    unsigned n;
};

/* Adds a column, unless the table has it. An optional column of only zeros is not shown. */
void table_add(struct table *t, const char *field, bool optional);
/* Makes room for these rows, too. Returns whether that has changed the layout. */
bool table_fit(struct table *t, const struct screen *s, yyjson_mut_val *rows);
void table_print_head(const struct table *t, const struct screen *s);
void table_print_rows(const struct table *t, const struct screen *s, yyjson_mut_val *rows);
/* Returns sentences about the time zone and the columns that are left out, or "". */
const char *table_legend(const struct table *t, const struct screen *s);

#endif
