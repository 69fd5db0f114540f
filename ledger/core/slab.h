/* SPDX-License-Identifier: Apache-2.0
 * Memory for the records of the cache: blocks of a few fixed sizes, cut from large chunks. A freed
 * block is used for the next record of its size. The chunks go back to malloc at close only.
 * All sizes share the chunks, so records that are made together lie on few pages.
 */
#ifndef HOLDFAST_LEDGER_CORE_SLAB_H
#define HOLDFAST_LEDGER_CORE_SLAB_H

#include <stddef.h>
#include <stdint.h>

enum {
    CORE_SLAB_CLASSES = 20,
    CORE_SLAB_BLOCK_MAX = 4416,    /* the largest block, bytes */
    CORE_SLAB_CHUNK = 128 * 1024,  /* the first chunk, bytes; each next one is */
    CORE_SLAB_CHUNK_MAX = 8 << 20, /* four times as large, up to this */
};

/* All zero: empty. A class is the number of a block size. */
struct core_slab {
    void *chunks; /* each begins with a pointer to the next one */
    uint8_t *next, *end; /* the unused rest of the newest chunk */
    size_t chunk;        /* its size */
    /* By class: blocks to use again, each beginning with a pointer to the next one. */
    void *freed[CORE_SLAB_CLASSES];
};

void core_slab_close(struct core_slab *s);
/* The smallest class whose blocks have n bytes; n <= CORE_SLAB_BLOCK_MAX. */
unsigned core_slab_class(size_t n);
size_t core_slab_size(unsigned class);
/* A block, aligned to 8 bytes, not cleared; NULL: no memory. */
void *core_slab_alloc(struct core_slab *s, unsigned class);
void core_slab_free(struct core_slab *s, unsigned class, void *block);

#endif
