/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/afford.h"

#include <sys/param.h>

int64_t edge_refusal_left(const struct edge_error *e, const struct proto_result *r)
{
    const struct proto_short_of *s = &r->body.short_of;
    if (e->has_credit)
        return s->available + s->promo + s->credit_left - s->set_aside;
    return edge_error_left(e);
}

int64_t edge_refusal_needed(const struct edge_error *e)
{
    return e->has_credit ? e->needed_nanos : e->budget.needed;
}

int64_t edge_afford_nanos(const struct edge_bound *b, int64_t needed_nanos, int64_t nanos)
{
    if (nanos <= 0 || needed_nanos <= 0)
        return 0;
    return (int64_t)((__int128)nanos * b->amount_nanos / needed_nanos);
}

int64_t edge_afford_cover(const struct edge_bound *b, int64_t needed_nanos, int64_t nanos)
{
    if (nanos <= 0 || needed_nanos <= 0 || b->cover.most == 0 ||
        (b->flags & PROTO_RESERVE_UNPRICED) != 0)
        return 0;
    return edge_cover_tokens(&b->cover, edge_afford_nanos(b, needed_nanos, nanos));
}

int64_t edge_bound_beyond(const struct edge_bound *b, const struct edge_call *call)
{
    return MAX(b->most_output - MAX(b->max_output, call->lifted_output), 0);
}

int64_t edge_afford_bound(const struct edge_bound *b, const struct edge_call *call, int64_t cover)
{
    if (cover == 0)
        return 0;
    const int64_t each = (int64_t)((__int128)cover * b->most_output / b->cover.most);
    return MAX(each - edge_bound_beyond(b, call), 0);
}
