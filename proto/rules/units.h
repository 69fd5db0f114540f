/* SPDX-License-Identifier: Apache-2.0
 * What a provider bills: units of several kinds, and service classes. The log holds the numbers:
 * never reuse one.
 *
 * Each unit of a call is counted once: `input` is only the text input that is not cached. A unit
 * that has no price costs as much as its `fallback`, or the fallback's fallback. A unit without a
 * price that is its own fallback costs nothing.
 */
#ifndef HOLDFAST_PROTO_RULES_UNITS_H
#define HOLDFAST_PROTO_RULES_UNITS_H

/* X(number, name, fallback, is_input). is_input: counts as input where a price depends on the
 * input. */
#define PROTO_UNITS(X)                                                                             \
    X(0, input, input, 1)                                                                          \
    X(1, output, output, 0)                                                                        \
    X(2, cache_read, input, 1)                                                                     \
    X(3, cache_write, input, 1)                                                                    \
    X(4, cache_write_1h, cache_write, 1)                                                           \
    X(5, audio_input, input, 1)                                                                    \
    X(6, audio_output, output, 0)                                                                  \
    X(7, audio_cache_read, cache_read, 1)                                                          \
    X(8, image_input, input, 1)                                                                    \
    X(9, image_output, output, 0)                                                                  \
    X(10, reasoning, output, 0)                                                                    \
    X(11, request, request, 0)                                                                     \
    X(12, web_search, web_search, 0)                                                               \
    X(13, image, image, 0)                                                                         \
    X(14, second, second, 0)                                                                       \
    X(15, character, character, 0)

enum proto_unit {
#define X(number, name, fallback, is_input) PROTO_UNIT_##name = number,
    PROTO_UNITS(X)
#undef X
        PROTO_UNIT_COUNT = 16
};

/* A model has a price for each service class. Providers call it the service tier. */
enum proto_class {
    PROTO_CLASS_standard = 0,
    PROTO_CLASS_priority = 1,
    PROTO_CLASS_flex = 2,
    PROTO_CLASS_batch = 3,
    PROTO_CLASS_COUNT = 4
};

#endif
