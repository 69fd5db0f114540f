/* SPDX-License-Identifier: Apache-2.0
 * Frees a long buffer without stalling the event loop. The kernel takes about 0.1 ms to unmap each
 * megabyte, so the pages are returned in slices, one in each turn of the loop.
 */
#ifndef HOLDFAST_PROTO_HTTP_DISCARD_H
#define HOLDFAST_PROTO_HTTP_DISCARD_H

#include "proto/base/buf.h"
#include "proto/http/memory.h"

#include <uv.h>

enum {
    HTTP_DISCARD_LONG =
        4 << 20, /* A smaller buffer lies in malloc's heap, which keeps its pages. */
    HTTP_DISCARD_SLICE = 1 << 20,
};

/* Works like base_buf_close. The loop stays alive until the last slice is freed. No claim counts
 * the remaining slices, so the whole buffer is freed at once while `memory` is scarce. Call this
 * function on the loop's thread. */
void http_discard(uv_loop_t *loop, const struct http_memory *memory, struct base_buf *buf);

#endif
