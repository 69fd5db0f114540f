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

/* Returns what follows `prefix`, or NULL if the text does not begin with it. */
static inline const char *base_after(const char *text, const char *prefix)
{
    return base_starts_with(text, prefix) ? text + strlen(prefix) : NULL;
}

static inline bool base_ends_with(const char *text, const char *suffix)
{
    const size_t n = strlen(text), m = strlen(suffix);
    return n >= m && strcmp(text + n - m, suffix) == 0;
}

#endif
