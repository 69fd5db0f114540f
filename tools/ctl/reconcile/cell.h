/* SPDX-License-Identifier: Apache-2.0
 * Numbers and times in exports, as programs write them and as spreadsheets save them. A text that
 * can be read in two ways is refused. No floating point is used.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H

#include "proto/plain.h"

/* The decimal mark that a number shows: '.' for "1,234.5", ',' for "0,125". 0: it shows none, as
 * "12" or "1,234". whole: it is known to be a whole number, so "1,234" shows '.'. */
char cell_mark(struct proto_str text, bool whole);
/* Writes a number as JSON does: without $, USD and marks of thousands, and with a decimal point.
 * mark: the decimal mark; 0: not known. False: it is no number, or `mark` is needed. */
bool cell_number(struct proto_str text, char mark, char out[PROTO_PLAIN_MAX]);

/* These two read a number as JSON writes it. A count is whole, from 0 to BILL_TOKENS_MAX. */
bool cell_count(struct proto_str text, int64_t *n);
bool cell_money(struct proto_str text, bool cents, int64_t *nanos);
/* Tells whether the cell, up to the first of the characters in `ends`, is a word like "Total". */
bool cell_is_total(const char *cell, const char *ends);

/* RFC 3339, seconds since 1970, or a date with or without a time of day, which is then UTC.
 * first: 'd' or 'm', which of them begins a date as 01/02/2027; 0: such a date is refused. */
bool cell_time(struct proto_str text, char first, int64_t *us);

#endif
