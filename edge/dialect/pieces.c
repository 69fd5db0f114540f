/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/pieces.h"

#include "proto/base/check.h"

#include <stdlib.h>

enum {
    BYTES_MIN = 64 << 10, /* libcurl sends a shorter body with its head, if it is one piece */
    EDITS_MAX = 4096,     /* the sender walks the list for each part that it sends */
};

static void add(struct edge_pieces *pieces, const char *bytes, size_t n)
{
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): an iovec has no const, but nobody writes there */
    pieces->list[pieces->n++] = (struct iovec){(void *)(uintptr_t)bytes, n};
    pieces->bytes += n;
}

/* False: no memory. */
static bool cut(const struct edge_edits *edits, const char *text, size_t n,
                struct edge_pieces *pieces)
{
    size_t at = 0;
    pieces->list = calloc(2 * edits->n + 1, sizeof *pieces->list);
    if (pieces->list == NULL)
        return false;
    for (size_t i = 0; i < edits->n; i++) {
        const struct edge_edit *e = &edits->list[i];
        CHECK(e->span.at >= at && e->span.end >= e->span.at && e->span.end <= n);
        add(pieces, text + at, e->span.at - at);
        if (e->n > 0)
            add(pieces, base_buf_at(edits->out) + e->at, e->n);
        at = e->span.end;
    }
    add(pieces, text + at, n - at);
    return true;
}

bool edge_call_edit_pieces(const struct edge_call *call, const struct edge_route *route,
                           int64_t max_output, struct base_buf *out, struct edge_pieces *pieces,
                           struct edge_error *error)
{
    struct edge_edits edits;
    if (call->body_len < BYTES_MIN || call->form != NULL || call->has_parameters ||
        edge_repairs_any(&call->amends.repairs))
        return edge_call_edit(call, route, max_output, out, error);
    edge_edits_init(&edits, out);
    if (!edge_call_find_edits(call, route, max_output, &edits, error))
        return false;
    const bool ok = edits.rc == 0 && edits.n > 0 && edits.n <= EDITS_MAX
                        ? cut(&edits, call->body, call->body_len, pieces)
                        : edge_edits_apply(&edits, call->body, call->body_len) == 0;
    edge_edits_close(&edits);
    return ok || edge_error_no_memory(error);
}
