/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/slab.h"

#include "proto/base/pages.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum { LINE = 64, AHEAD = 6 * LINE }; /* bytes */

static const uint16_t sizes[CORE_SLAB_CLASSES] = {
    64,  96,  128, 160, 192,  224,  256,  288,  320,  384,
    512, 640, 768, 896, 1024, 1280, 1536, 2048, 3072, CORE_SLAB_BLOCK_MAX};

void core_slab_close(struct core_slab *s)
{
    while (s->chunks) {
        void *next;
        memcpy(&next, s->chunks, sizeof next);
        free(s->chunks);
        s->chunks = next;
    }
    *s = (struct core_slab){0};
}

unsigned core_slab_class(size_t n)
{
    unsigned class = 0;
    while (sizes[class] < n)
        class ++;
    return class;
}

size_t core_slab_size(unsigned class)
{
    return sizes[class];
}

/* Most machines never fill a small chunk. Later ones lie on large pages. */
static bool add_chunk(struct core_slab *s)
{
    const size_t wanted = s->chunk ? s->chunk * 4 : CORE_SLAB_CHUNK;
    const size_t n = wanted < CORE_SLAB_CHUNK_MAX ? wanted : CORE_SLAB_CHUNK_MAX;
    const size_t align = n < BASE_PAGE_LARGE ? LINE : BASE_PAGE_LARGE;
    uint8_t *chunk = malloc(sizeof(void *) + align + n);
    if (!chunk)
        return false;
    memcpy(chunk, &s->chunks, sizeof(void *));
    s->chunks = chunk;
    s->next = chunk + sizeof(void *);
    s->next += -(uintptr_t)s->next % align;
    s->end = s->next + n;
    base_pages_large(s->next, n);
    s->chunk = n;
    return true;
}

/* The caller will soon want another block of this class. */
static void prefetch(const uint8_t *block, unsigned class)
{
    for (size_t at = 0; block && at < sizes[class] && at < AHEAD; at += LINE)
        __builtin_prefetch(block + at, 1);
}

void *core_slab_alloc(struct core_slab *s, unsigned class)
{
    uint8_t *block = s->freed[class];
    if (block) {
        memcpy(&s->freed[class], block, sizeof(void *));
        prefetch(s->freed[class], class);
        return block;
    }
    if ((size_t)(s->end - s->next) < (size_t)sizes[class] + AHEAD && !add_chunk(s))
        return NULL;
    block = s->next;
    s->next += sizes[class];
    prefetch(s->next, class);
    return block;
}

void core_slab_free(struct core_slab *s, unsigned class, void *block)
{
    memcpy(block, &s->freed[class], sizeof(void *));
    s->freed[class] = block;
}
