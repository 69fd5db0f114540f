/* SPDX-License-Identifier: Apache-2.0
 * Reads a list of people from CSV, as spreadsheets save it. It judges no cell: import.c does.
 *
 * - The separator is the one that a first line "sep=;" names. Otherwise it is that of , ; tab and |
 *   which gives the most addresses.
 * - A head line comes before the first address, and names the columns. What is above it is skipped.
 *   Without one, role and team follow the column of the first address.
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
};

/* A file's text as UTF-8. If it is neither that nor UTF-16, it is read as Windows-1252. To be freed.
 * NULL: see why. Blocks. */
char *admin_sheet_file(const char *path, char why[BASE_TYPED_WHY]);
/* The same for a file of at most `max` bytes. */
char *admin_sheet_text(const char *path, size_t max, char why[BASE_TYPED_WHY]);

/* [{line, email, role, team}]. The texts have no blanks at their ends and no control characters.
 * NULL: the text is malformed, or has no row or too many; `why` says which, and the line. */
yyjson_mut_val *admin_sheet_read(yyjson_mut_doc *doc, struct proto_str text,
                                 char why[BASE_TYPED_WHY]);

#endif
