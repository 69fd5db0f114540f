/* SPDX-License-Identifier: Apache-2.0
 * Reads the people to invite to an org from a *sheet*: a CSV file that a spreadsheet or an HR
 * system has saved. The reader marks the rows of people who have left the company. import.c
 * validates the other rows.
 *
 * - A first line such as "sep=;" sets the separator. Without that line, the reader tries comma,
 *   semicolon, tab and |, and uses the one that yields the most e-mail addresses.
 * - A header row names the columns (sheet_words.h). Rows above the header are skipped. Without a
 *   header, role and team are read from the two columns after the first e-mail address.
 * - The file is refused if it is unclear which column has each person's own work address (and not,
 *   for example, their manager's).
 * - Blank rows and repeated header rows are skipped. So are all columns except email, role, team
 *   and status.
 */
#ifndef HOLDFAST_PROTO_ADMIN_IMPORT_SHEET_H
#define HOLDFAST_PROTO_ADMIN_IMPORT_SHEET_H

#include "proto/base/typed.h"
#include "proto/wire/wire.h"

#include <yyjson.h>

enum {
    ADMIN_SHEET_ROWS_MAX = 1000,
    ADMIN_SHEET_FILE_MAX = 1024 * 1024,
    ADMIN_SHEET_WHY = 512,
    ADMIN_SHEET_COLUMNS = 4, /* The columns are email, role, team and status, in this order. */
};

struct admin_sheet {
    /* `chosen` lets the caller say which columns of the file hold email, role, team and status.
     * Each entry is a column's name, a column's position (the first is "1"), or "none". If an entry
     * is NULL, the reader detects that column. */
    const char *chosen[ADMIN_SHEET_COLUMNS];
    int64_t now_us;
    /* The reader sets this JSON object. It maps email, role, team and status to the names of the
     * columns that it has used. */
    yyjson_mut_val *columns;
    bool has_flags;          /* The reader sets this if it has skipped a column such as `lead`. */
    bool needs_email_column; /* The reader has failed, and choosing that column would help. */
    char why[ADMIN_SHEET_WHY];
};

/* Returns a file's text as UTF-8, as admin_csv_file does; the caller frees it. On failure, it
 * returns NULL and fills `why`. */
char *admin_sheet_file(const char *path, char why[BASE_TYPED_WHY]);

/* Returns the people as a JSON array of {line, email, role, team}. The strings are trimmed, and
 * have no control characters. A row that must be skipped also has the field `why`, with the reason.
 * Returns NULL and fills sheet->why if the text is malformed or ambiguous, or has no rows or too
 * many. */
yyjson_mut_val *admin_sheet_read(yyjson_mut_doc *doc, struct proto_str text,
                                 struct admin_sheet *sheet);

#endif
