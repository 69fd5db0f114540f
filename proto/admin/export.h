/* SPDX-License-Identifier: Apache-2.0
 * The rows of a query as lines of CSV (RFC 4180) or of JSON, for lists of any length.
 *
 * In CSV, money is one column of exact decimal dollars, and a list is its JSON. A spreadsheet runs a
 * cell that begins with = + - or @ as a formula, and anybody with a key can name a customer. So
 * such a text gets a ' before it, except in ADMIN_RAW_CSV, which is for databases.
 *
 * ADMIN_EXCEL is ADMIN_CSV with what Excel needs: the byte order mark, without which it reads a code
 * page; names such as 007 as text; and outside UTC a last column with a local time that it takes for one.
 */
#ifndef HOLDFAST_PROTO_ADMIN_EXPORT_H
#define HOLDFAST_PROTO_ADMIN_EXPORT_H

#include "proto/admin/time/period.h"
#include "proto/base/buf.h"

/* 0 is JSON. Only lists have NDJSON, and only documents have plain text and HTML. */
enum admin_format {
    ADMIN_CSV = 1,
    ADMIN_RAW_CSV,
    ADMIN_NDJSON,
    ADMIN_EXCEL,
    ADMIN_PLAIN,
    ADMIN_HTML,
    ADMIN_FORMATS
};
const char *admin_format_name(enum admin_format format); /* in a URL; of 0: "json" */
/* Whether it is CSV or NDJSON. */
static inline bool admin_is_export(enum admin_format format)
{
    return format >= ADMIN_CSV && format <= ADMIN_EXCEL;
}
static inline bool admin_has_format(const struct admin_operation *op, enum admin_format format)
{
    return op->author ? format != ADMIN_NDJSON : op->rows && format <= ADMIN_EXCEL;
}

struct admin_export {
    enum admin_format format;
    const struct admin_operation *op;
    const struct proto_query *query;
    const struct admin_period *period; /* of a report; NULL: none */
    const struct vault *vault;         /* opens addresses; NULL: there is none */
    yyjson_mut_val *request;           /* chooses rows and columns; NULL: the usual ones */
};

/* Each adds its line to `out`; NDJSON has no head, and a row that is not wanted no line.
 * False: no room. */
bool admin_export_head(const struct admin_export *e, struct base_buf *out);
bool admin_export_row(const struct admin_export *e, const union admin_row *row,
                      struct base_buf *out);
/* The same for a row as admin_write_row() gives it. */
bool admin_export_object(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out);

#endif
