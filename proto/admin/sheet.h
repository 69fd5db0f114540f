/* SPDX-License-Identifier: Apache-2.0
 * Reads a list of people from CSV, as spreadsheets and HR systems save it. It marks the rows of people
 * who have left. import.c judges all others.
 *
 * - The separator is the one that a first line "sep=;" names. Otherwise it is that of , ; tab and |
 *   which gives the most addresses.
 * - A head line names the columns (sheet_words.h). What is above it is skipped. Without one, role and
 *   team follow the column of the first address.
 * - If it is not clear which column has the people's own addresses, the file is refused.
 * - Blank rows, repeated head lines and other columns are skipped.
 */
#ifndef HOLDFAST_PROTO_ADMIN_SHEET_H
#define HOLDFAST_PROTO_ADMIN_SHEET_H

#include "proto/base/typed.h"
#include "proto/wire.h"

#include <yyjson.h>

enum {
    ADMIN_SHEET_ROWS_MAX = 1000,
    ADMIN_SHEET_FILE_MAX = 1024 * 1024,
    ADMIN_SHEET_WHY = 512,
    ADMIN_SHEET_COLUMNS = 4, /* email, role, team and status */
};

struct admin_sheet {
    /* The caller's choice of each column: a name, a number from 1, or "none". NULL: it is found. */
    const char *chosen[ADMIN_SHEET_COLUMNS];
    int64_t now_us;
    /* Set by reading: {email, role, team, status}, the names of those columns that have one. */
    yyjson_mut_val *columns;
    char why[ADMIN_SHEET_WHY];
};

/* A file's text as UTF-8. If it is neither that nor UTF-16, it is read as Windows-1252. To be freed.
 * NULL: see why. Blocks. */
char *admin_sheet_file(const char *path, char why[BASE_TYPED_WHY]);

/* [{line, email, role, team}]. The texts have no blanks at their ends and no control characters. A row
 * that is to be skipped also has `why`.
 * NULL: the text is malformed or unclear, or has no row or too many; sheet->why says which. */
yyjson_mut_val *admin_sheet_read(yyjson_mut_doc *doc, struct proto_str text,
                                 struct admin_sheet *sheet);

#endif
