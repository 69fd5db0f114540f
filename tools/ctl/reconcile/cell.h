/* SPDX-License-Identifier: Apache-2.0
 * Parses the numbers and times in an LLM provider's usage and cost reports. A report may have been
 * saved from a spreadsheet, so local formats such as "1.234,5" are accepted. Ambiguous text is
 * refused. No floating point is used.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CELL_H

#include "proto/text/plain.h"

/* Returns a number's decimal separator: '.' for "1,234.5", and ',' for "0,125". Returns 0 if the
 * text is ambiguous, as "12" and "1,234" are. Set `whole` if the number is known to be an integer.
 * With `whole`, the comma in "1,234" can only be a thousands separator, which implies that the
 * decimal separator is '.'. */
char cell_mark(struct proto_str text, bool whole);
/* Converts a number to JSON's syntax: "$1,234.5" becomes "1234.5". It removes "$", "USD" and
 * thousands separators. `mark` is the decimal separator, or 0 if that is unknown. Returns false if
 * the text is empty, or if a separator is misplaced or ambiguous. */
bool cell_number(struct proto_str text, char mark, char out[PROTO_PLAIN_MAX]);

/* Parses a count in JSON's number syntax. It must be an integer from 0 to BILL_TOKENS_MAX. */
bool cell_count(struct proto_str text, int64_t *n);
/* Parses an amount in JSON's number syntax into nano-dollars. The text is in cents if `cents` is
 * true, and otherwise in dollars. */
bool cell_money(struct proto_str text, bool cents, int64_t *nanos);
/* Tells whether the cell has a label such as "Total" or "Sum". The label ends at the first
 * character that occurs in `ends`. */
bool cell_is_total(const char *cell, const char *ends);

/* Parses RFC 3339, seconds since 1970, Excel's day number, or a date with an optional time of day in
 * UTC. `first` says whether a date such as 01/02/2027 begins with the day ('d') or the month ('m'). If `first` is 0,
 * such a date is refused. */
bool cell_time(struct proto_str text, char first, int64_t *us);

#endif
