/* SPDX-License-Identifier: Apache-2.0
 * Brings memory into the processor's cache. This changes only the speed, never a result.
 */
#ifndef HOLDFAST_LEDGER_CORE_CACHE_LINES_H
#define HOLDFAST_LEDGER_CORE_CACHE_LINES_H

#include <stddef.h>
#include <stdint.h>

/* Prefetches all cache lines of p[0..n). The first and the last line may reach beyond the object, so
 * the addresses are computed as integers. */
static inline void core_prefetch_lines(const void *p, size_t n)
{
    enum { LINE = 64 };
    const uintptr_t from = (uintptr_t)p & ~(uintptr_t)(LINE - 1);
    for (uintptr_t at = from; at < (uintptr_t)p + n; at += LINE)
        __builtin_prefetch((const void *)at, 1); /* NOLINT(performance-no-int-to-ptr) */
}

#endif
