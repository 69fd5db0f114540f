/* SPDX-License-Identifier: Apache-2.0
 * What the journal knows of this exchange, should the edge die (edge/journal).
 */
#include "edge/exchange/note.h"

#include "edge/exchange/exchange_state.h"

enum { AGAIN_MS = 1000 }; /* the cost may grow while nothing comes: the model thinks unseen */

void exchange_note_sent(void *exchange)
{
    const struct edge_exchange *x = exchange;
    edge_note_sent(x->reserve.note);
}

void exchange_note_charge(struct edge_exchange *x)
{
    struct proto_settle settle;
    (void)exchange_cost(x, &settle, NULL);
    edge_note_cost(x->reserve.note, &settle);
}

/* As if the client left now. Without a report or a visible text nobody can tell what the call
 * costs. */
void exchange_note_cost(struct edge_exchange *x)
{
    if (x->reserve.note == NULL || (x->reply.meter.text_bytes == 0 && !x->reply.meter.usage.seen))
        return;
    x->reply.whole = x->reply.meter.done && !x->reply.meter.opens;
    exchange_note_charge(x);
    x->hold.noted_ms = uv_now(x->ctx->loop);
}

void exchange_note_time(struct edge_exchange *x)
{
    /* The pace of a young stream is known soon, and then its estimate falls. */
    uint64_t wait_ms = x->reply.output.pace == 0 ? OUTPUT_GLANCE_MS : AGAIN_MS;
    if (x->state == EX_RELAY && x->hold.noted_ms != 0 &&
        uv_now(x->ctx->loop) - x->hold.noted_ms >= wait_ms)
        exchange_note_cost(x);
}
