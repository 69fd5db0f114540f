/* SPDX-License-Identifier: Apache-2.0
 * These functions compare NUL-terminated strings. All of them are case-sensitive.
 */
#ifndef HOLDFAST_PROTO_BASE_STR_H
#define HOLDFAST_PROTO_BASE_STR_H

#include <stdbool.h>
#include <string.h>

static inline bool base_starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static inline bool base_ends_with(const char *text, const char *suffix)
{
    const size_t n = strlen(text), m = strlen(suffix);
    return n >= m && strcmp(text + n - m, suffix) == 0;
}

#endif
