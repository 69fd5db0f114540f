/* SPDX-License-Identifier: Apache-2.0
 * Reads and writes single fields of the JSON objects that are the requests and answers of admin
 * operations. Every copy that these functions make is freed together with the document `doc`.
 */
#ifndef HOLDFAST_PROTO_ADMIN_JSON_H
#define HOLDFAST_PROTO_ADMIN_JSON_H

#include "proto/types.h"

#include <yyjson.h>

/* The total length of a notice, with all its lines, is less than this many bytes. */
enum { ADMIN_NOTICES_MAX = 8192 };

/* Declares `v` and loops over the elements of `array`. NULL, or a value that is not an array, has no
 * elements. yyjson links the last element of an array to the first. */
#define JSON_EACH(v, array)                                                                        \
    for (yyjson_mut_val *v##_last = yyjson_mut_arr_get_last(array),                                \
                        *(v) = v##_last ? v##_last->next : NULL;                                   \
         (v); (v) = (v) == v##_last ? NULL : (v)->next)

/* Returns the string in `v`, or "" if `v` is not a string. A field's string is NUL-terminated. */
struct proto_str admin_text(yyjson_mut_val *v);
/* Returns the string in the field `name` of the object, or "" if there is none. */
struct proto_str admin_text_of(yyjson_mut_val *object, const char *name);
/* Returns whether the object has the field `name` with the value true. */
bool admin_is_true(yyjson_mut_val *object, const char *name);
/* Returns a NUL-terminated copy of `s`, or "" if memory runs out. */
struct proto_str admin_copy(yyjson_mut_doc *doc, struct proto_str s);

/* Sets the field `name` of the object `to`. All admin_put functions replace an earlier value. */
void admin_put(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, yyjson_mut_val *v);
/* Sets the field `name` of the object `to` to the string `s`. */
void admin_put_text(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, struct proto_str s);
/* Writes a time in RFC 3339 format. The time 0 is written as null. */
void admin_put_time(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t us);
/* Writes an amount twice: as decimal dollars in `name`, and as an integer in `name`_nanos. */
void admin_put_money(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t nanos);
/* Appends a line to the field `notice`. A line that would exceed ADMIN_NOTICES_MAX is left out. */
void admin_add_notice(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *line);

#endif
