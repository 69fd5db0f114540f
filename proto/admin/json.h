/* SPDX-License-Identifier: Apache-2.0
 * The requests and answers of admin operations are JSON objects. These functions read and write
 * their fields. Strings that the functions copy belong to the JSON document `doc`, and are freed
 * with it.
 */
#ifndef HOLDFAST_PROTO_ADMIN_JSON_H
#define HOLDFAST_PROTO_ADMIN_JSON_H

#include "proto/base/types.h"

#include <yyjson.h>

/* An answer's field `notice` has hints for the user, one on each line. Its whole text is shorter
 * than this many bytes. */
enum { ADMIN_NOTICES_MAX = 8192 };

/* Declares `v` and loops over the elements of `array`. The loop does nothing if `array` is NULL or
 * is not an array. The macro reaches the first element through the last, because yyjson links the
 * elements in a ring. */
#define JSON_EACH(v, array)                                                                        \
    for (yyjson_mut_val *v##_last = yyjson_mut_arr_get_last(array),                                \
                        *(v) = v##_last ? v##_last->next : NULL;                                   \
         (v); (v) = (v) == v##_last ? NULL : (v)->next)

/* Declares `key` and loops over the keys of `object`. JSON_VALUE gives the value of such a key. */
#define JSON_KEYS(key, object)                                                                     \
    for (yyjson_mut_val *key##_first = admin_first_key(object), *(key) = key##_first; (key);       \
         (key) = (key)->next->next == key##_first ? NULL : (key)->next->next)
#define JSON_VALUE(key) yyjson_mut_obj_iter_get_val(key)
yyjson_mut_val *admin_first_key(yyjson_mut_val *object);

/* Returns the string in `v`, or "" if `v` is not a string. If `v` is the value of an object's
 * field, the string is NUL-terminated. */
struct proto_str admin_text(yyjson_mut_val *v);
/* Returns the string in the field `name` of the object, or "" if there is none. */
struct proto_str admin_text_of(yyjson_mut_val *object, const char *name);
/* Returns whether the object has the field `name` with the value true. */
bool admin_is_true(yyjson_mut_val *object, const char *name);
/* Returns whether it is an object of plain values and lists of such. Check that before copying
 * outside input, because yyjson copies by recursion. */
bool admin_is_flat(yyjson_val *object);
/* Returns a NUL-terminated copy of `s`, or "" if memory runs out. */
struct proto_str admin_copy(yyjson_mut_doc *doc, struct proto_str s);

/* Sets the field `name` of the object `to`. All admin_put functions replace an earlier value. */
void admin_put(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, yyjson_mut_val *v);
/* Sets the field `name` of the object `to` to the string `s`. */
void admin_put_text(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, struct proto_str s);
/* Writes a time in RFC 3339 format. The time 0 is written as null. */
void admin_put_time(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t us);
/* Writes an amount of money to two fields. If `name` is "spent", then `spent` gets decimal dollars,
 * and `spent_nanos` gets nano-dollars as an integer. */
void admin_put_money(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t nanos);
/* Appends a line to the field `notice`. The line is dropped if the field would become too long for
 * ADMIN_NOTICES_MAX. */
void admin_add_notice(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *line);

#endif
