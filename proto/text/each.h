/* SPDX-License-Identifier: Apache-2.0
 * These macros loop over a parsed JSON array or object. Unlike yyjson's loops, they declare their
 * own variables and evaluate the container once. They rely on the same layout as yyjson's loops: a
 * container's contents follow it in memory, and each key is followed by its value.
 */
#ifndef HOLDFAST_PROTO_TEXT_EACH_H
#define HOLDFAST_PROTO_TEXT_EACH_H

#include <yyjson.h>

/* Declares `v` and loops over the elements of `array`. NULL, or a value that is not an array, has
 * no elements. */
#define JSON_EACH_ITEM(v, array)                                                                   \
    for (yyjson_val *v##_in = (array), *(v) = yyjson_arr_get_first(v##_in),                        \
                    *v##_end = (v) ? unsafe_yyjson_get_next(v##_in) : NULL;                        \
         (v) != v##_end; (v) = unsafe_yyjson_get_next(v))

/* Declares `key` and `v` and loops over the fields of `object`. NULL, or a value that is not an
 * object, has no fields. */
#define JSON_EACH_FIELD(key, v, object)                                                            \
    for (yyjson_val *v##_in = (object), *(key) = yyjson_obj_size(v##_in) > 0 ? v##_in + 1 : NULL,  \
                    *v##_end = (key) ? unsafe_yyjson_get_next(v##_in) : NULL,                      \
                    *(v) = (key) ? (key) + 1 : NULL;                                               \
         (key) != v##_end; (key) = unsafe_yyjson_get_next(v), (v) = (key) + 1)

#endif
