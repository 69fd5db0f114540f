/* SPDX-License-Identifier: Apache-2.0
 * A queue of bytes that grows: bytes are added at the end and taken from the front. For one thread.
 *
 * It holds at most `limit` bytes; 0: any number. Adding more returns -ENOBUFS, and -ENOMEM if there
 * is no memory. Both change nothing.
 */
#ifndef HOLDFAST_PROTO_BASE_BUF_H
#define HOLDFAST_PROTO_BASE_BUF_H

#include <stddef.h>

struct base_buf {
    char *base;
    size_t off; /* of the first byte held */
    size_t end; /* one past the last byte held */
    size_t cap;
    size_t limit;
};

void base_buf_init(struct base_buf *b, size_t limit);
void base_buf_close(struct base_buf *b);
__attribute__((warn_unused_result)) int base_buf_add(struct base_buf *b, const void *p, size_t n);
/* Makes room for n more bytes at b->base + b->end. The caller writes them and raises b->end. */
__attribute__((warn_unused_result)) int base_buf_reserve(struct base_buf *b, size_t n);
/* Raises b->cap to exactly `cap`, unless it is higher. */
__attribute__((warn_unused_result)) int base_buf_grow(struct base_buf *b, size_t cap);
void base_buf_take(struct base_buf *b, size_t n); /* n <= held */
void base_buf_clear(struct base_buf *b);          /* keeps the memory */

static inline size_t base_buf_len(const struct base_buf *b)
{
    return b->end - b->off;
}
static inline char *base_buf_at(struct base_buf *b)
{
    return b->base ? b->base + b->off : NULL; /* adding to NULL is undefined, even 0 */
}

#endif
