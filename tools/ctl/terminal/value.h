/* SPDX-License-Identifier: Apache-2.0
 * Turns the fields of a JSON answer into text for people. The results are not escaped.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_VALUE_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_VALUE_H

#include "tools/ctl/terminal/screen.h"

/* A list of fields is a string of names with spaces between them. NULL is an empty list. */
bool fields_have(const char *fields, const char *name);
/* Removes the first name from the list and returns it, or NULL at the end. */
const char *fields_next(const struct screen *s, const char **fields);
/* Returns "soft limit" for "soft_limit". */
const char *value_words(const struct screen *s, const char *name);

/* Rounds to cents, but keeps two significant digits: "$2,000", "$12.35", "$0.00042". */
const char *value_dollars(const struct screen *s, int64_t nanos);
/* Returns the exact amount of a field, or 0 if it is none. */
int64_t value_nanos(yyjson_mut_val *row, const char *field);

enum value_kind { VALUE_TEXT, VALUE_NUMBER, VALUE_MONEY, VALUE_UTC_TIME, VALUE_LOCAL_TIME };
enum value_kind value_kind(yyjson_mut_val *row, const char *field);
/* Returns false for a field that is missing, null, empty, false or zero. */
bool value_is_set(yyjson_mut_val *row, const char *field);
/* Returns "" if the field is missing, null or empty. A time has no zone. */
const char *value_cell(const struct screen *s, yyjson_mut_val *row, const char *field);
/* The same, but a time in UTC says so. */
const char *value_text(const struct screen *s, yyjson_mut_val *row, const char *field);
/* The same, with a word such as "none" or "never" for an empty field. */
const char *value_phrase(const struct screen *s, yyjson_mut_val *row, const char *field);
/* Makes the UTC times in a sentence readable. */
const char *value_with_times(const struct screen *s, const char *sentence);

#endif
