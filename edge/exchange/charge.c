/* SPDX-License-Identifier: Apache-2.0
 * What a try is charged: the provider's report, and an estimate for each side of it, input or output,
 * that is missing or cannot be true. An estimate is rather too high than too low (F61). But it is never
 * above the hold or the output bound.
 */
#include "edge/exchange/others.h"

#include "edge/exchange/count.h"
#include "edge/exchange/output_bound.h"
#include "edge/target/errors.h"

#include <sys/param.h>

enum { TOKEN_BYTES = 4 }; /* of usual text */

/* ---- what the report leaves open ---- */

bool exchange_meter_error(struct edge_exchange *x, struct proto_str text)
{
    struct edge_meter *meter = &x->reply.meter;
    if ((x->reply.mode == RELAY_ERROR || meter->failed) &&
        edge_kind_bills_error(x->request.route->provider->kind, x->reply.status, text))
        meter->failed = meter->generated = meter->billed_error = true;
    return meter->billed_error;
}

int64_t exchange_error_fee(const struct edge_exchange *x)
{
    const bool applies = x->upstream->schema == EDGE_SCHEMA_RESPONSES;
    return applies ? x->request.route->provider->kind->error_fee_nanos : 0;
}

static bool shows_output(const struct edge_meter *meter)
{
    return meter->text_bytes > 0 || meter->generated;
}

static bool zeros_are_true(const struct edge_exchange *x)
{
    const struct edge_meter *meter = &x->reply.meter;
    const bool failed = meter->failed || x->reply.mode == RELAY_ERROR;
    if (!x->reply.whole || !meter->usage.seen)
        return false;
    return x->request.route->provider->trust_zeros || meter->by_program ||
           (failed && !shows_output(meter));
}

static bool lacks_input(const struct edge_exchange *x, const struct proto_units *units)
{
    return edge_units_input(units) == 0 && !zeros_are_true(x) && !x->reply.meter.usage.waived;
}

static bool lacks_output(const struct edge_exchange *x, const struct proto_units *units)
{
    if (!x->reply.whole || !x->reply.meter.usage.seen)
        return true;
    if (zeros_are_true(x) || x->reply.meter.usage.waived || x->reply.meter.usage.fallback.listed)
        return false;
    /* A stream's report may stand before most of its text. */
    const bool early = x->reply.mode == RELAY_STREAM &&
                       (x->upstream == x->request.call.dialect || exchange_becomes_chat(x)) &&
                       x->reply.meter.text_bytes > x->reply.reported_bytes;
    const int64_t output = edge_units_output(units);
    return output == 0 ? shows_output(&x->reply.meter)
                       : early && output < exchange_output_at_least(x);
}

bool exchange_is_reported(const struct edge_exchange *x)
{
    struct proto_units units;
    if (!x->reply.whole)
        return false;
    edge_usage_units(&x->reply.meter.usage, &units);
    return !lacks_input(x, &units) && !lacks_output(x, &units);
}

int64_t exchange_reported_input(const struct edge_exchange *x)
{
    struct proto_units units;
    edge_usage_units(&x->reply.meter.usage, &units);
    return edge_units_input(&units);
}

bool exchange_lacks_input(const struct edge_exchange *x)
{
    struct proto_units units;
    edge_usage_units(&x->reply.meter.usage, &units);
    return lacks_input(x, &units);
}

/* ---- estimates ---- */

/* By the key's bills for such text. An edge that ends may be too young to have any. No client can
 * make it end, so a guess is safe then. */
static int64_t usual_input(const struct edge_exchange *x)
{
    const struct edge_billed_call *billed = &x->bound.billed;
    int64_t text = edge_billed_estimate(x->ctx->billed, billed);
    if (x->plan.shut_down && billed->text_bytes > 0)
        text = MIN(text, edge_mix_tokens(&billed->mix, billed->text_bytes));
    if (text == INT64_MAX)
        return text;
    return text + x->request.call.input_tokens + x->request.route->input_overhead_tokens;
}

/* A client could make its text look cheaper than it is. So the bound counts wherever a client may have
 * caused the lack: it has left, was slow or was refused, or the provider answers without reports. */
static int64_t estimate_input(const struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    const int64_t counted = exchange_counted(x);
    if (counted > 0)
        return MIN(counted, x->bound.input_tokens);
    const bool was_slow = r->output.behind || r->output.behind_ms > 0;
    const bool broke =
        !r->whole || (r->mode == RELAY_STREAM && (r->meter.failed || !r->meter.done));
    const bool left = r->left && (!x->plan.shut_down || r->deserted);
    if (r->fetch != NULL || left || was_slow || r->meter.billed_error ||
        (!broke && !r->meter.usage.seen))
        return x->bound.input_tokens;
    return MIN(usual_input(x), x->bound.input_tokens);
}

/* A stream reports the input of its first round at once, and that of later rounds only at its end. Each
 * hosted tool that has begun causes one such round. */
static int64_t unreported_rounds(const struct edge_exchange *x, const struct proto_units *units)
{
    const struct edge_usage *usage = &x->reply.meter.usage;
    if (x->reply.whole || usage->begun_tools == 0 || usage->searches + usage->fetches > 0)
        return 0;
    struct edge_call begun = x->request.call;
    const int64_t first = edge_units_input(units);
    begun.parts.hosted = MIN(usage->begun_tools, begun.parts.hosted);
    const int64_t written = MIN(exchange_estimate_output(x), x->bound.max_output);
    return MIN(edge_call_hosted_input(&begun, first, written, x->estimate.window) - first,
               EDGE_TOKENS_MAX);
}

/* Returns whether the provider may bill all the output that the edge has not read. For a stream that
 * is only assumed if its client can have made the edge give up. */
static bool runs_to_end(const struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    if (x->request.route->provider->bills_all)
        return true;
    if (exchange_is_unstoppable(x))
        return r->left && (r->deserted || r->client_is_slow || r->lacked_memory);
    return r->left && !x->request.call.stream && !r->cancelled;
}

int64_t exchange_estimate_output(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const struct exchange_reply *r = &x->reply;
    const struct edge_meter *meter = &r->meter;
    const uint64_t now_ms = exchange_reply_now_ms(x);
    if (!call->bounds_output) /* a summary, an image or speech: its bytes do not tell its tokens */
        return call->extra_output;
    if (meter->billed_error && r->status == 400) /* The provider has refused the prompt. */
        return 0;
    const int64_t allowed =
        exchange_is_past_bound(x) ? x->bound.most_output : x->bound.allowed_output;
    const int64_t most = call->choices * allowed + call->extra_output;
    if (r->past_bound || (!r->whole && runs_to_end(x)))
        return most;
    int64_t tokens =
        MAX(edge_profile_tokens_at_most(r->output.profile, meter->text_bytes, meter->plain_bytes),
            edge_output_least(meter->text_bytes, meter->plain_bytes, meter->words));
    if (r->whole)
        tokens += edge_output_beside_text(&r->output, now_ms);
    else if (r->mode == RELAY_STREAM) /* with the text of an event that did not end */
        tokens = edge_output_at_most(&r->output, now_ms) + meter->text_bytes - r->output.text_bytes;
    else
        tokens = MAX(tokens, edge_output_at_most(&r->output, now_ms));
    return MIN(tokens, most);
}

/* ---- prices ---- */

/* A provider that does not name the tier may have billed a dear one that was asked for. It may not
 * have granted a cheap one. */
static uint8_t class_of(const struct edge_exchange *x, const struct edge_price *price,
                        const struct proto_units *units)
{
    const struct edge_tier *told = &x->reply.meter.usage.tier;
    uint8_t dearest = PROTO_CLASS_priority;
    if (told->named && told->unknown[0] == '\0')
        return told->class;
    if (!told->named && !x->request.call.priority)
        return PROTO_CLASS_standard;
    for (unsigned other = 0; price != NULL && other < PROTO_CLASS_COUNT; other++)
        if (exchange_units_cost(price, other, units) > exchange_units_cost(price, dearest, units))
            dearest = (uint8_t)other;
    return dearest;
}

/* Takes back estimated tokens until the hold covers the cost. It may not: a report can have more
 * input than was held, or name a dearer tier. */
static void fit_hold(const struct edge_exchange *x, const struct edge_price *price, unsigned class,
                     unsigned unit, int64_t estimated, struct proto_units *units)
{
    const int64_t over_nanos = exchange_units_cost(price, class, units) - x->bound.amount_nanos;
    const int64_t each =
        proto_price_of(price->points, price->n_points, class, unit, edge_units_input(units));
    if (over_nanos <= 0 || each <= 0)
        return;
    const __int128 over = ((__int128)over_nanos * EDGE_PRICE_UNITS + each - 1) / each;
    units->n[unit] -= over < estimated ? (int64_t)over : estimated;
}

/* ---- the charge ---- */

static bool knows_pieces(const struct edge_exchange *x)
{
    return x->reply.whole &&
           (!x->request.call.dialect->media->reported || x->reply.meter.pieces > 0);
}

/* The price of an image or a character includes the output. */
static void fill_pieces(const struct edge_exchange *x, struct proto_settle *s)
{
    const struct edge_call *call = &x->request.call;
    struct proto_units units = {
        .n = {[PROTO_UNIT_input] = x->reply.meter.usage.prompt, [PROTO_UNIT_request] = 1}};
    units.n[call->dialect->media->piece] = edge_media_pieces(call, x->reply.meter.pieces);
    s->class = class_of(x, exchange_billed_price(x, s), &units);
    edge_usage_list(&units, s);
}

/* Nobody knows of which kind the estimated tokens are, so they are charged as the dearest. True:
 * the cost of another model or of a tool is an estimate. */
static bool fill_units(const struct edge_exchange *x, struct proto_settle *s,
                       struct edge_uncounted *unpriced, struct proto_writer *others)
{
    const struct edge_dearest dearest = x->bound.dearest;
    const struct edge_price *price = exchange_billed_price(x, s);
    struct proto_units units;
    edge_usage_units(&x->reply.meter.usage, &units);
    const int64_t input = lacks_input(x, &units) ? estimate_input(x) : unreported_rounds(x, &units);
    const int64_t covered = x->bound.cover.tokens + x->bound.cover.beside;
    /* Output may have come after the last report. */
    const int64_t output =
        lacks_output(x, &units)
            ? MAX(MIN(exchange_estimate_output(x), covered) - edge_units_output(&units), 0)
            : 0;
    units.n[dearest.input] += input;
    units.n[dearest.output] += output;
    if (!x->reply.whole)
        units.n[PROTO_UNIT_web_search] =
            MAX(units.n[PROTO_UNIT_web_search], x->reply.meter.usage.begun_searches);
    s->class = class_of(x, price, &units);
    if (price != NULL && input + output > 0) {
        fit_hold(x, price, s->class, dearest.output, output, &units);
        fit_hold(x, price, s->class, dearest.input, input, &units);
    }
    if (price != NULL && x->reply.meter.billed_error) { /* The ledger gets a fee as output. */
        const int64_t missing =
            exchange_error_fee(x) - exchange_units_cost(price, s->class, &units);
        const int64_t each = exchange_unit_cost(price, PROTO_UNIT_output, 1);
        units.n[PROTO_UNIT_output] += missing > 0 && each > 0 ? (missing - 1) / each + 1 : 0;
    }
    const bool guessed = exchange_charge_others(x, price, s, &units, unpriced, others);
    edge_usage_list(&units, s);
    return guessed;
}

enum edge_hold_event exchange_cost(struct edge_exchange *x, struct proto_settle *s,
                                   struct proto_writer *others)
{
    const struct edge_usage *usage = &x->reply.meter.usage;
    const bool by_piece = x->request.call.by_piece;
    enum edge_hold_event event = EDGE_HOLD_SETTLED_ESTIMATE;
    *s = (struct proto_settle){
        .hold = x->reserve.id, .token = x->reserve.token, .source = PROTO_COST_ESTIMATE};
    if (x->reply.whole && usage->has_cost && x->request.route->provider->trust_cost) {
        event = EDGE_HOLD_SETTLED_PROVIDER;
        s->source = PROTO_COST_PROVIDER;
        s->cost = usage->cost_nanos;
    } else if (by_piece ? knows_pieces(x) : exchange_is_reported(x)) {
        event = EDGE_HOLD_SETTLED_USAGE;
        s->source = PROTO_COST_USAGE;
    }
    x->reply.unpriced.names[0] = '\0';
    if (by_piece) {
        fill_pieces(x, s);
    } else if (fill_units(x, s, &x->reply.unpriced, others) && s->source == PROTO_COST_USAGE) {
        event = EDGE_HOLD_SETTLED_ESTIMATE;
        s->source = PROTO_COST_ESTIMATE;
    }
    return event;
}

/* Returns the tokens of output that cost so much. */
static int64_t as_output(const struct edge_exchange *x, const struct edge_price *price,
                         int64_t nanos)
{
    const int64_t thousand = MAX(exchange_unit_cost(price, x->bound.dearest.output, 1000), 1);
    const __int128 tokens = (__int128)MAX(nanos, 0) * 1000 / thousand;
    return (int64_t)MIN(tokens, EDGE_TOKENS_MAX);
}

/* What an earlier call has sent is probably in the provider's cache. */
int64_t exchange_input_overcharge(const struct edge_exchange *x)
{
    const struct edge_bound *b = &x->bound;
    const struct edge_price *price = edge_prices_find(x->ctx->prices, b->price_model);
    struct proto_units reported, estimated = {{0}}, likely = {{0}};
    edge_usage_units(&x->reply.meter.usage, &reported);
    if (price == NULL || edge_units_input(&reported) > 0)
        return 0;
    const int64_t input = estimate_input(x);
    const int64_t cached = MIN(b->billed.known, input);
    estimated.n[b->dearest.input] = input;
    likely.n[PROTO_UNIT_cache_read] = cached;
    likely.n[PROTO_UNIT_input] = input - cached;
    if (exchange_counted(x) == 0)
        likely.n[PROTO_UNIT_input] /= TOKEN_BYTES;
    const int64_t over_nanos = exchange_units_cost(price, PROTO_CLASS_standard, &estimated) -
                               exchange_units_cost(price, PROTO_CLASS_standard, &likely);
    return as_output(x, price, over_nanos);
}

int64_t exchange_counted_as_output(const struct edge_exchange *x)
{
    const struct edge_price *price = edge_prices_find(x->ctx->prices, x->bound.price_model);
    return as_output(x, price, exchange_unit_cost(price, PROTO_UNIT_input, exchange_counted(x)));
}
