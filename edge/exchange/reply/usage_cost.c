/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/usage_cost.h"

#include "edge/dialect/cost_field.h"
#include "edge/exchange/exchange_state.h"
#include "proto/http/response.h"

static size_t write_tail(struct edge_exchange *x)
{
    size_t queued = 0;
    const struct proto_str events = edge_buf_str(&x->tail.events);
    if (events.n > 0)
        queued = http_write(x->request.http, events.p, events.n);
    base_buf_close(&x->tail.events);
    return queued;
}

size_t exchange_keep_tail(struct edge_exchange *x, struct base_buf *out)
{
    struct exchange_tail *tail = &x->tail;
    const struct proto_str events = edge_buf_str(out);
    struct edge_cost_place place;
    size_t at = 0, queued = 0;
    if (!x->request.wants_cost || x->request.http == NULL || events.n == 0)
        return 0;
    if (edge_cost_place_in_events(events, &at, &place)) {
        queued = write_tail(x);
        base_buf_init(&tail->events, EDGE_SSE_EVENT_MAX);
        tail->text_bytes = x->reply.meter.text_bytes;
    } else if (base_buf_len(&tail->events) == 0) {
        return 0;
    }
    const bool goes_on = tail->text_bytes != x->reply.meter.text_bytes || x->reply.sse.passing;
    if (goes_on || base_buf_add(&tail->events, events.p + at, events.n - at) < 0)
        return write_tail(x);
    out->end = out->off + at;
    return queued;
}

void exchange_tell_cost(struct edge_exchange *x, const char *cost)
{
    struct edge_cost_place place;
    size_t at;
    if (!x->request.wants_cost)
        return;
    if (*cost == '\0')
        cost = "null";
    if (x->finish == FINISH_ANSWER && edge_cost_place_find(edge_buf_str(&x->reply.answer), &place))
        edge_cost_place_fill(&place, cost, &x->reply.answer);
    if (edge_cost_place_in_events(edge_buf_str(&x->tail.events), &at, &place))
        edge_cost_place_fill(&place, cost, &x->tail.events);
    write_tail(x);
}
