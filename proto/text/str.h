/* SPDX-License-Identifier: Apache-2.0
 * These functions compare, search and split a string view (struct proto_str).
 */
#ifndef HOLDFAST_PROTO_TEXT_STR_H
#define HOLDFAST_PROTO_TEXT_STR_H

#include "proto/base/types.h"

#include <strings.h>

static inline bool proto_str_is(struct proto_str s, const char *text)
{
    return proto_str_eq(s, proto_str_of(text));
}

static inline bool proto_str_is_nocase(struct proto_str s, const char *text)
{
    return s.n == strlen(text) && (s.n == 0 || strncasecmp(s.p, text, s.n) == 0);
}

static inline bool proto_str_starts_with(struct proto_str s, const char *prefix)
{
    const struct proto_str start = proto_str_of(prefix);
    return s.n >= start.n && proto_str_eq((struct proto_str){s.p, start.n}, start);
}

static inline bool proto_str_contains(struct proto_str s, const char *part)
{
    return s.p != NULL && memmem(s.p, s.n, part, strlen(part)) != NULL;
}

/* Removes the text up to the first `sign` from *s, and returns it. The sign is dropped. */
static inline struct proto_str proto_str_take(struct proto_str *s, char sign)
{
    const char *end = memchr(s->p, sign, s->n);
    const struct proto_str part = {s->p, end ? (uint32_t)(end - s->p) : s->n};
    const uint32_t taken = part.n + (end != NULL);
    *s = (struct proto_str){s->p + taken, s->n - taken};
    return part;
}

#endif
