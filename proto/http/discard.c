/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/discard.h"

#include "proto/base/pages.h"

#include <stdlib.h>

struct discard {
    uv_idle_t idle;
    char *block;
    size_t left; /* So many bytes at the start of the block still have their pages. */
};

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void on_turn(uv_idle_t *idle)
{
    struct discard *d = idle->data;
    if (d->left > HTTP_DISCARD_SLICE) {
        d->left -= HTTP_DISCARD_SLICE;
        base_pages_release(d->block + d->left, HTTP_DISCARD_SLICE);
        return;
    }
    free(d->block);
    uv_close((uv_handle_t *)idle, on_closed);
}

void http_discard(uv_loop_t *loop, const struct http_memory *memory, struct base_buf *buf)
{
    struct discard *d = NULL;
    if (buf->cap >= HTTP_DISCARD_LONG && !memory->scarce)
        d = malloc(sizeof *d);
    if (d == NULL) {
        base_buf_close(buf);
        return;
    }
    d->block = buf->base;
    d->left = buf->cap;
    base_buf_init(buf, buf->limit);
    (void)uv_idle_init(loop, &d->idle); /* Neither call can fail. */
    (void)uv_idle_start(&d->idle, on_turn);
    d->idle.data = d;
}
