/* SPDX-License-Identifier: Apache-2.0
 * A stream uses its own hold first. Once its input is reported or counted, the money that the input
 * does not need covers output. Only the first reading of the input is concerned: the money for
 * hosted tools, compaction, other models and fees stays held.
 */
#include "edge/exchange/count.h"
#include "edge/exchange/others.h"

#include <sys/param.h>

/* Some relays begin a stream with a made-up report. So the input keeps the money for this part of
 * the fewest tokens that its text usually has. */
enum { LEAST_PART = 2 };

static int64_t spare_nanos(const struct edge_exchange *x)
{
    const struct edge_bound *b = &x->bound;
    const struct edge_parts *parts = &x->request.call.parts;
    struct proto_settle settle = {0};
    struct proto_units reported, input = {{0}};
    edge_usage_units(&x->reply.meter.usage, &reported);
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        if (proto_unit_is_input(unit))
            input.n[unit] = reported.n[unit];
    const int64_t told = edge_units_input(&input);
    if (told > 0)
        input.n[b->dearest.input] += MAX(exchange_least_input(x) / LEAST_PART - told, 0);
    else
        input.n[b->dearest.input] = exchange_counted(x);
    const int64_t tokens = edge_units_input(&input);
    const struct edge_price *price = exchange_billed_price(x, &settle);
    if (price == NULL || tokens == 0 || tokens > b->round_input)
        return 0;
    /* Further rounds can raise the price of the first one, so only its unused tokens are spare. */
    if (parts->hosted > 0 || parts->n_others > 0)
        return exchange_unit_cost(price, b->dearest.input, b->round_input - tokens);
    const int64_t held = MIN(exchange_unit_cost(price, b->dearest.input, b->round_input),
                             b->cover.input_nanos + x->hold.spared_nanos);
    return held - exchange_units_cost(price, PROTO_CLASS_standard, &input);
}

void exchange_spare_input(struct edge_exchange *x)
{
    struct edge_cover *c = &x->bound.cover;
    if (edge_prices_version(x->ctx->prices) != x->price_version) /* The hold has the old ones. */
        return;
    /* This is negative if a later report has more input. */
    const int64_t more = MIN(MAX(spare_nanos(x), 0) - x->hold.spared_nanos, c->input_nanos);
    c->input_nanos -= more;
    c->most_nanos -= more;
    x->hold.spared_nanos += more;
}
