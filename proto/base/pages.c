/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/pages.h"

#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

/* Gives the advice for the whole pages of that size inside p[0..n). */
static void advise(void *p, size_t n, uintptr_t size, int advice)
{
    const uintptr_t from = ((uintptr_t)p + size - 1) & ~(size - 1);
    const uintptr_t to = ((uintptr_t)p + n) & ~(size - 1);
    if (from < to)
        (void)madvise((uint8_t *)p + (from - (uintptr_t)p), to - from, advice);
}

void base_pages_large(void *p, size_t n)
{
    advise(p, n, BASE_PAGE_LARGE, MADV_HUGEPAGE);
}

void base_pages_prefault(void *p, size_t n)
{
#ifdef MADV_POPULATE_WRITE
    advise(p, n, (uintptr_t)getpagesize(), MADV_POPULATE_WRITE);
#else
    (void)p, (void)n;
#endif
}

void base_pages_release(void *p, size_t n)
{
    advise(p, n, (uintptr_t)getpagesize(), MADV_DONTNEED);
}
