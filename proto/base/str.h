/* SPDX-License-Identifier: Apache-2.0
 * These functions compare NUL-terminated strings. All of them are case-sensitive.
 */
#ifndef HOLDFAST_PROTO_BASE_STR_H
#define HOLDFAST_PROTO_BASE_STR_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/param.h>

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

enum { BASE_DISTANCE_MAX = 40 };

/* Returns how many bytes must be added, removed or replaced to turn `a` into `b`. Returns SIZE_MAX
 * if one of them is longer than BASE_DISTANCE_MAX. */
static inline size_t base_distance(const char *a, const char *b)
{
    size_t row[BASE_DISTANCE_MAX + 1], n = strlen(b);
    if (n > BASE_DISTANCE_MAX || strlen(a) > BASE_DISTANCE_MAX)
        return SIZE_MAX;
    for (size_t k = 0; k <= n; k++)
        row[k] = k;
    for (size_t i = 0; a[i]; i++) {
        size_t diagonal = row[0];
        row[0] = i + 1;
        for (size_t k = 0; k < n; k++) {
            const size_t above = row[k + 1];
            row[k + 1] = MIN(MIN(above, row[k]) + 1, diagonal + (a[i] != b[k]));
            diagonal = above;
        }
    }
    return row[n];
}

#endif
