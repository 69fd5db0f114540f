/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/throttle.h"

#include "proto/base/check.h"
#include "proto/http/transport.h"

_Static_assert(offsetof(struct http_throttle, timer) == 0, "on_timer finds the throttle by a cast");

static void on_timer(uv_timer_t *timer)
{
    struct http_throttle *throttle = (struct http_throttle *)timer;
    struct http_throttled *next;
    for (struct http_throttled *one = LIST_FIRST(&throttle->waiting); one != NULL; one = next) {
        struct http_transport *transport = one->transport;
        next = LIST_NEXT(one, entry);
        http_throttle_forget(one);
        transport->calls->on_gave_way(transport);
    }
}

void http_throttle_count(struct http_throttle *throttle, struct http_throttled *one,
                         struct http_transport *transport, size_t n)
{
    const uint64_t now_ms = uv_now(throttle->timer.loop);
    if (one->ms != now_ms) {
        one->ms = now_ms;
        one->bytes = 0;
    }
    one->bytes += n;
    if (one->bytes < HTTP_THROTTLE_BYTES_PER_MS || one->transport != NULL)
        return;

    if (LIST_EMPTY(&throttle->waiting))
        (void)uv_timer_start(&throttle->timer, on_timer, 1, 0); /* It cannot fail. */
    LIST_INSERT_HEAD(&throttle->waiting, one, entry);
    one->transport = transport;
    transport->throttled = true;
    CHECK(http_transport_watch(transport) == 0); /* It only stops reading, which cannot fail. */
}

void http_throttle_forget(struct http_throttled *one)
{
    if (one->transport == NULL)
        return;
    one->transport->throttled = false;
    one->transport = NULL;
    LIST_REMOVE(one, entry);
}
