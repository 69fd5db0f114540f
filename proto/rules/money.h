/* SPDX-License-Identifier: Apache-2.0
 * Money is int64 nano-dollars: 1 dollar is 1,000,000,000. Every operation reports an overflow
 * (false, or a negative code). Text is exact decimals; no floating point is used.
 */
#ifndef HOLDFAST_PROTO_RULES_MONEY_H
#define HOLDFAST_PROTO_RULES_MONEY_H

#include "proto/base/types.h"

#define PROTO_NANOS_PER_DOLLAR INT64_C(1000000000)

/* Room for "-9223372036.854775808" and its NUL. */
enum { PROTO_MONEY_TEXT_MAX = 24 };

static inline bool proto_add(int64_t a, int64_t b, int64_t *sum)
{
    return !__builtin_add_overflow(a, b, sum);
}
static inline bool proto_sub(int64_t a, int64_t b, int64_t *difference)
{
    return !__builtin_sub_overflow(a, b, difference);
}

/* Reads dollars as people type them (plain.h): "12.5", "-0.000000001", "$5", "5 USD", "+5", ".5",
 * "5.". At most nine decimals; no exponent, no comma. 0, -EINVAL (not such a text) or -ERANGE (does
 * not fit). */
__attribute__((warn_unused_result)) int proto_money_parse(struct proto_str text, int64_t *nanos);
/* The same for a cost that a program has printed, often as a float: "1e-05", "0.30000000000000004 USD".
 * It is rounded up. A negative one gives -ERANGE. */
__attribute__((warn_unused_result)) int proto_money_parse_printed(struct proto_str text,
                                                                  int64_t *nanos);

/* For an error: what a text that is no amount from 0 on should be, as "dollars without a comma".
 * Static text. */
const char *proto_money_expected(struct proto_str text);

/* Writes dollars with at least two decimals, and more only if needed: "12.50", "0.000000001".
 * Returns the length. */
size_t proto_money_print(int64_t nanos, char out[PROTO_MONEY_TEXT_MAX]);

/* A decimal number, which may have an exponent ("1.5e-07", "+.9"), times 10^shift, rounded up to a whole
 * number. For prices: dollars per token times 10^18 is nano-dollars per 10^9 tokens. 0, -EINVAL, or
 * -ERANGE (negative, or does not fit). */
__attribute__((warn_unused_result)) int proto_decimal_scale(struct proto_str text, int shift,
                                                            int64_t *out);

#endif
