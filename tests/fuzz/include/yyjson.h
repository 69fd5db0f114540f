/* SPDX-License-Identifier: Apache-2.0
 * Wraps yyjson.h for the builds of tests/fuzz/run. The library's macro yyjson_obj_foreach does
 * pointer arithmetic on NULL if the object is missing. That is harmless, but UBSan reports it. This
 * header redefines the macro without that arithmetic, so that UBSan's pointer check can stay
 * enabled for our own code.
 */
#ifndef HOLDFAST_TESTS_FUZZ_INCLUDE_YYJSON_H
#define HOLDFAST_TESTS_FUZZ_INCLUDE_YYJSON_H

#include_next <yyjson.h>

#undef yyjson_obj_foreach
#define yyjson_obj_foreach(object, i, n, key, value)                                               \
    for (yyjson_obj_iter each =                                                                    \
             ((i) = 0, (n) = yyjson_obj_size(object), yyjson_obj_iter_with(object));               \
         ((value) = yyjson_obj_iter_get_val((key) = yyjson_obj_iter_next(&each))) != NULL &&       \
         (i) < (n);                                                                                \
         (i)++)

#endif
