/* SPDX-License-Identifier: Apache-2.0
 * These functions compare a string view (struct proto_str) with a NUL-terminated string.
 */
#ifndef HOLDFAST_PROTO_STR_H
#define HOLDFAST_PROTO_STR_H

#include "proto/types.h"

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

#endif
