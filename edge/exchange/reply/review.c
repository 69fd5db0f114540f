/* SPDX-License-Identifier: Apache-2.0
 * EX_REVIEW: asks the moderators about the answer, one after the other. The provider's call has ended
 * by then, and the answer is charged whatever they say. They see it as the model wrote it. The other
 * rules act afterwards, in one pass with the moderators' ranges and with the restoring of values.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/moderate.h"
#include "edge/exchange/note.h"
#include "edge/guard/document.h"

#include <errno.h>

static void find_passages(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    if (x->reply.mode != RELAY_STREAM) {
        edge_guard_collect(&g->is, edge_buf_str(&x->reply.answer));
        return;
    }
    edge_guard_stream_free(g->stream); /* no event passes it any more, or none has */
    g->stream = edge_guard_stream_new(&g->is);
    if (g->stream == NULL)
        edge_guard_check(&g->is, -ENOMEM);
    else
        edge_guard_stream_collect(g->stream, edge_buf_str(&x->reply.review.events));
}

enum exchange_state exchange_review_next(struct edge_exchange *x, fetch_progress *on_reply)
{
    struct exchange_guard *g = x->guard;
    if (x->ctx->cuts) { /* The edge has no time to wait for a moderator. */
        x->plan.shut_down = true;
        edge_guard_fail(&g->is, 503, "the gateway is shutting down");
    }
    while (edge_guard_ok(&g->is) && x->reply.review.asked < g->is.policy->n) {
        const struct edge_guardrail *rail = &g->is.policy->rails[x->reply.review.asked++];
        if (edge_guardrail_action(rail, PROTO_DETECTOR_moderation, PROTO_PLACE_output) !=
                PROTO_ACTION_off &&
            exchange_ask(x, rail, on_reply))
            return EX_REVIEW;
    }
    if (x->reply.mode == RELAY_STREAM && !exchange_holds_stream(x))
        return EX_SETTLE; /* the client has it all, so a failure cannot end it */
    if (x->reply.mode == RELAY_STREAM && edge_guard_ok(&g->is))
        edge_guard_stream_mark(g->stream);
    return exchange_pass_reviewed(x);
}

enum exchange_state exchange_review(struct edge_exchange *x, fetch_progress *on_reply)
{
    const bool cut = x->plan.ended && x->client_gone; /* by a shutdown, while a thread read it */
    if (cut || x->request.http == NULL || x->finish == FINISH_ERROR || exchange_guard_refuses(x))
        return EX_SETTLE; /* nobody gets the answer */
    exchange_note_charge(x);
    find_passages(x);
    return exchange_review_next(x, on_reply);
}
