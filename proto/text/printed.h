/* SPDX-License-Identifier: Apache-2.0
 * These functions format a value and return the text in a struct, so the caller needs no buffer:
 *
 *     printf("$%s\n", proto_dollars(nanos).text);
 *
 * The text is valid until the end of the full expression. To use it later, keep the struct.
 */
#ifndef HOLDFAST_PROTO_TEXT_PRINTED_H
#define HOLDFAST_PROTO_TEXT_PRINTED_H

#include "proto/rules/money.h"
#include "proto/text/text.h"

#include <stdarg.h>
#include <stdio.h>

struct proto_printed {
    char text[40];
};

/* Formats nano-dollars as dollars without a currency sign, such as "12.50". */
static inline struct proto_printed proto_dollars(int64_t nanos)
{
    struct proto_printed p;
    (void)proto_money_print(nanos, p.text);
    return p;
}

/* Formats microseconds since 1970 as an RFC 3339 time in UTC. */
static inline struct proto_printed proto_timestamp(int64_t us)
{
    struct proto_printed p;
    struct proto_text t = proto_text_over(p.text, sizeof p.text);
    proto_text_time(&t, us);
    return p;
}

static inline struct proto_printed proto_uuid_string(const struct proto_uuid *u)
{
    struct proto_printed p;
    proto_uuid_print(u, p.text);
    return p;
}

/* Appends to `t` as printf would. As with proto_text_put, a text that does not fit is left out, and
 * sets `full`. */
__attribute__((format(printf, 2, 3))) static inline void proto_text_printf(struct proto_text *t,
                                                                           const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const int n = t->full ? -1 : vsnprintf(t->base + t->n, t->cap - t->n, format, arguments);
    va_end(arguments);
    t->full = n < 0 || (size_t)n >= t->cap - t->n;
    t->n += t->full ? 0 : (size_t)n;
    t->base[t->n] = '\0';
}

#endif
