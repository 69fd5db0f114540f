/* SPDX-License-Identifier: Apache-2.0
 * Collects a response for an owner that only needs it when it is complete.
 */
#include "edge/fetch/fetch_state.h"

#include <stdio.h>

static void on_progress(void *arg, struct fetch_call *call)
{
    call->too_large = base_buf_len(&call->in) > call->most_bytes;
    if (call->too_large)
        (void)snprintf(call->why, sizeof call->why, "the answer has more than %zu bytes",
                       call->most_bytes);
    if (call->too_large || (call->end == FETCH_RUNNING && call->timed_out)) {
        fetch_call_withdraw(call);
        call->end = FETCH_UNKNOWN;
    }
    if (call->end != FETCH_RUNNING)
        call->done(arg, call);
}

void fetch_collect(struct fetch_call *call, size_t most_bytes)
{
    call->most_bytes = most_bytes;
    call->done = call->on_progress;
    call->on_progress = on_progress;
}

int fetch_whole(struct fetcher *f, const struct fetch_request *request, size_t most_bytes,
                fetch_progress *done, void *arg, struct fetch_call **out)
{
    const int rc = fetch_start(f, request, done, arg, out);
    if (rc == 0)
        fetch_collect(*out, most_bytes);
    return rc;
}
