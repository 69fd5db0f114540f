/* SPDX-License-Identifier: Apache-2.0
 * Numbers and times in exports, as programs write them and as spreadsheets save them. A text that
 * can be read in two ways is refused. No floating point is used.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H

#include "proto/plain.h"

/* Returns a number's decimal separator: '.' for "1,234.5", and ',' for "0,125". Returns 0 if the
 * text leaves it open, as "12" and "1,234" do. If `whole` is true, the number is an integer, so
 * "1,234" gives '.'. */
char cell_mark(struct proto_str text, bool whole);
/* Rewrites a number in JSON's syntax, without $, USD and thousands separators. `mark` is the
 * decimal separator, or 0 if that is unknown. Returns false if the text is empty, or if a separator
 * is misplaced or ambiguous. */
bool cell_number(struct proto_str text, char mark, char out[PROTO_PLAIN_MAX]);

/* These two functions parse a number in JSON's syntax. A count must be an integer from 0 to
 * BILL_TOKENS_MAX. Money is in dollars unless `cents` is true. */
bool cell_count(struct proto_str text, int64_t *n);
bool cell_money(struct proto_str text, bool cents, int64_t *nanos);
/* Tells whether the cell, up to the first of the characters in `ends`, is a word like "Total". */
bool cell_is_total(const char *cell, const char *ends);

/* Parses RFC 3339, seconds since 1970, or a date with an optional time of day in UTC. `first` says
 * whether a date such as 01/02/2027 begins with the day ('d') or the month ('m'). With 0, such a
 * date is refused. */
bool cell_time(struct proto_str text, char first, int64_t *us);

#endif
