/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/large_blocks.h"

#include "tests/fuzz/wrap.h"

#include <stdlib.h>
#include <string.h>

enum { LARGE = 30000, BLOCKS_MAX = 32 }; /* Further blocks are not reused. */

/* The fuzzer must not trace the comparisons of every free. */
#ifdef __clang__
#pragma clang attribute push(__attribute__((no_sanitize("coverage"))), apply_to = function)
#endif

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *p, size_t size);
void __real_free(void *p);
/* NOLINTEND(bugprone-reserved-identifier) */

bool large_blocks_learn;

static struct block {
    void *p;
    size_t size;
    bool idle;
} blocks[BLOCKS_MAX];
static unsigned n_blocks;

static struct block *find(const void *p)
{
    for (unsigned i = 0; i < n_blocks; i++)
        if (blocks[i].p == p)
            return &blocks[i];
    return NULL;
}

WRAP(void *, malloc, size_t size)
{
    bool is_known = large_blocks_learn;
    if (size < LARGE)
        return __real_malloc(size);
    for (struct block *b = blocks; b < blocks + n_blocks; b++) {
        if (b->size != size)
            continue;
        is_known = true;
        if (b->idle) {
            b->idle = false;
            return b->p;
        }
    }
    void *p = __real_malloc(size);
    if (p != NULL && is_known && n_blocks < BLOCKS_MAX)
        blocks[n_blocks++] = (struct block){.p = p, .size = size};
    return p;
}

WRAP(void *, calloc, size_t count, size_t size)
{
    size_t bytes;
    if (__builtin_mul_overflow(count, size, &bytes) || bytes < LARGE)
        return __real_calloc(count, size);
    void *p = __wrap_malloc(bytes);
    if (p != NULL)
        memset(p, 0, bytes);
    return p;
}

WRAP(void *, realloc, void *p, size_t size)
{
    struct block *b = find(p);
    if (b != NULL)
        *b = blocks[--n_blocks];
    return __real_realloc(p, size);
}

WRAP(void, free, void *p)
{
    struct block *b = find(p);
    if (b != NULL)
        b->idle = true;
    else
        __real_free(p);
}

#ifdef __clang__
#pragma clang attribute pop
#endif
