/* SPDX-License-Identifier: Apache-2.0
 * What is kept of an answer until its moderators have seen it (review.c).
 *
 * If a moderator may redact or block, the client gets no event of a stream before. It gets the head,
 * and comments that keep its connection alive. If they only flag, the stream flows and is copied.
 *
 * Bound: EDGE_GUARD_HELD_MAX bytes of events. A longer stream is refused.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/moderate.h"

static enum proto_action action_of(const struct edge_exchange *x)
{
    return exchange_guards_answer(x) ? x->guard->is.policy->moderates_answers : PROTO_ACTION_off;
}

bool exchange_holds_stream(const struct edge_exchange *x)
{
    return action_of(x) >= PROTO_ACTION_redact;
}

bool exchange_keep_answer(struct edge_exchange *x)
{
    if (action_of(x) == PROTO_ACTION_off)
        return false;
    x->reply.review.due = true;
    return true;
}

void exchange_keep_events(struct edge_exchange *x)
{
    struct base_buf *events = &x->reply.review.events;
    const struct proto_str out = edge_buf_str(&x->reply.out);
    if (out.n == 0 || !exchange_keep_answer(x))
        return;
    if (base_buf_len(events) + out.n > EDGE_GUARD_HELD_MAX)
        edge_guard_fail(&x->guard->is, 502,
                        "the stream is too long for its moderator: the limit is %d MiB",
                        EDGE_GUARD_HELD_MAX >> 20);
    else
        edge_guard_check(&x->guard->is, base_buf_add(events, out.p, out.n));
    if (exchange_holds_stream(x))
        base_buf_clear(&x->reply.out);
}

bool exchange_free_events(struct edge_exchange *x)
{
    if (base_buf_len(&x->reply.review.events) == 0 || !exchange_holds_stream(x) ||
        exchange_guard_refuses(x))
        return false;
    base_buf_close(&x->reply.out);
    x->reply.out = x->reply.review.events;
    x->reply.review.events = (struct base_buf){0};
    return true;
}
