/* SPDX-License-Identifier: Apache-2.0
 * What the call can cost at most, and the body that keeps to it.
 */
#include "edge/exchange/estimate.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/failure.h"
#include "edge/exchange/forward.h"
#include "edge/exchange/learn.h"
#include "edge/exchange/price.h"
#include "edge/exchange/reserve/strict_limit.h"
#include "edge/exchange/stored_size.h"
#include "edge/exchange/translate.h"
#include "edge/money/body.h"
#include "edge/money/rounds.h"
#include "proto/text/each.h"

/* No provider caches a shorter request, so its headers cannot choose a cache. */
enum { CACHED_LEAST_BYTES = 1024 };

static struct edge_sizing sizing_of(struct edge_exchange *x)
{
    return (struct edge_sizing){.call = &x->request.call,
                                .bound = &x->money.bound,
                                .constraints = &x->money.constraints,
                                .body_bytes = exchange_body_bytes(x),
                                .beta_window = x->betas.window,
                                .has_hold = x->hold.open};
}

static void use_notes(struct edge_exchange *x, const struct edge_sizing *sizing)
{
    const struct edge_written written = {.route = x->request.route,
                                         .is_translated = x->upstream != x->request.call.dialect,
                                         .stand_in_bytes = x->losses.stand_in_bytes};
    x->money.bound.billed.cache.shared = &x->turns.cached;
    const struct edge_shared_bill *bill = exchange_turns_new_bill(x);
    if (bill != NULL)
        edge_body_adopt(sizing, &written, *bill);
}

static bool find_amount(struct edge_exchange *x, const struct edge_price *price)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_sizing sizing = sizing_of(x);
    if (x->money.bound.billed.is_shared)
        use_notes(x, &sizing);
    if (edge_hold(&t, &sizing, price) != EDGE_HOLDS_too_much)
        return true;
    struct edge_error error;
    edge_error_of_code(&error, PROTO_AMOUNT_OVERFLOW);
    return exchange_record_error(x, &error);
}

/* ---- the route's parameters ---- */

/* Each target has its own parameters, so the call keeps the client's body between these steps. */
bool exchange_with_parameters(struct edge_exchange *x, bool (*work)(struct edge_exchange *x))
{
    struct edge_call *call = &x->request.call;
    const struct edge_route *route = x->request.route;
    if (!call->has_parameters && !edge_call_takes_parameters(call, route))
        return work == NULL || exchange_with_repairs(x, work);
    const struct edge_call sent = *call;
    struct base_buf body = {0};
    struct edge_error error;
    bool ok = edge_call_add_parameters(call, route, "", &body, &error);
    call->body = base_buf_at(&body);
    call->body_len = base_buf_len(&body);
    call->doc = NULL;
    if (ok && work == NULL)
        ok = edge_call_read_again(call, edge_buf_str(&body), &error);
    if (!ok && work == NULL)
        edge_error_add(&error, " The parameters of the model's route are part of the request.");
    if (!ok)
        (void)exchange_record_error(x, &error);
    else if (work != NULL)
        ok = exchange_open_call(x) && exchange_with_repairs(x, work);
    edge_call_close(call);
    if (!ok && work == NULL) /* The next target may take the call. */
        *call = sent;
    call->body = sent.body;
    call->body_len = sent.body_len;
    call->doc = sent.doc;
    call->root = sent.root;
    call->has_parameters = true;
    if (work != NULL && base_buf_len(&x->forwarded) == 0) {
        exchange_drop_body(x);
        x->forwarded = body;
    } else {
        base_buf_close(&body);
    }
    JSON_EACH_FIELD (name, value, call->root) {
        if (!edge_list_has(route->drop_parameters, yyjson_get_str(name)))
            continue;
        edge_losses_add(&x->losses, "", edge_json_str(name));
        if (work != NULL && x->betas.any_out) /* That list then stands in for x->losses. */
            edge_losses_add(&x->betas.dropped, "", edge_json_str(name));
    }
    return ok;
}

static bool read_parameters(struct edge_exchange *x, struct edge_scanner *scanner)
{
    (void)scanner;
    return exchange_with_parameters(x, NULL);
}

/* ---- three parts: the second one reads the body, and may run on another thread ---- */

static bool begin(struct edge_exchange *x, const struct edge_price **found)
{
    struct edge_call *call = &x->request.call;
    struct edge_error error;
    edge_call_hold_as(call, NULL);
    if (!edge_check_token(x->request.route->provider, &error)) {
        (void)exchange_record_error(x, &error);
        exchange_count_missing_token(x);
        return false;
    }
    if (!exchange_find_price(x, found))
        return false;
    const struct edge_try t = exchange_try(x);
    const struct edge_sizing sizing = sizing_of(x);
    edge_hold_begin(&t, &sizing, *found);
    call->amends = exchange_amends(x);
    const bool may_raise = edge_limit_may_raise(&t) || edge_rounds_may_uncap(&t);
    const struct edge_recalled recalled = {
        .strict_limit = may_raise && exchange_knows_strict_limit(x->ctx, &x->request),
        .needs_bounds = exchange_knows_need_of_bounds(x->ctx, &x->request)};
    edge_hold_output(&t, &sizing, *found, recalled);
    x->estimate.raised |= x->money.bound.default_output > 0 || call->uncaps_tools;
    return true;
}

static bool measure_body(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    const bool names_stored = r->call.previous[0] != '\0' || r->call.kept_item[0] != '\0';
    struct edge_sizing sizing = sizing_of(x);
    edge_body_prepare(&sizing, r->route, names_stored ? exchange_stored_tokens(x) : 0);
    if (!exchange_write_body(x))
        return false;
    struct fetch_request sent = {0};
    struct exchange_header_lines lines;
    if (r->http != NULL && r->call.body_len >= CACHED_LEAST_BYTES)
        exchange_pass_headers(x, &sent, &lines);
    const struct edge_written written = {.route = r->route,
                                         .terms = &x->betas.terms,
                                         .cred = &r->cred,
                                         .headers = &sent.fields[1],
                                         .is_translated = x->upstream != r->call.dialect,
                                         .translation = edge_buf_str(&x->forwarded),
                                         .has_losses = edge_losses_any(&x->losses),
                                         .has_notes = x->losses.told,
                                         .stand_in_bytes = x->losses.stand_in_bytes};
    sizing = sizing_of(x);
    edge_body_measure(&sizing, &written, x->ctx->billed);
    return true;
}

static bool measure(struct edge_exchange *x, struct edge_scanner *scanner)
{
    (void)scanner;
    return exchange_with_parameters(x, measure_body);
}

/* The price is found again: the catalogue may have been replaced meanwhile. */
static enum exchange_state measured(struct edge_exchange *x, bool ok)
{
    const struct edge_price *price;
    ok = ok && edge_prices_version(x->ctx->prices) == x->estimate.price_version &&
         exchange_find_price(x, &price) && find_amount(x, price);
    return x->estimate.then(x, ok);
}

static bool bound_at_once(struct edge_exchange *x)
{
    const struct edge_price *price;
    return read_parameters(x, NULL) && begin(x, &price) && measure(x, NULL) &&
           find_amount(x, price);
}

static enum exchange_state bound_long(struct edge_exchange *x, bool ok)
{
    const struct edge_price *price;
    return ok && begin(x, &price) ? exchange_aside(x, exchange_call_bytes(x), measure, measured)
                                  : x->estimate.then(x, false);
}

enum exchange_state exchange_bound(struct edge_exchange *x, exchange_then *then)
{
    const struct edge_call *call = &x->request.call;
    const size_t bytes = exchange_call_bytes(x);
    if (bytes < EDGE_LONG_BYTES)
        return then(x, bound_at_once(x));
    x->estimate.then = then;
    const bool reads = call->has_parameters || edge_call_takes_parameters(call, x->request.route);
    return exchange_aside(x, reads ? bytes : 0, read_parameters, bound_long);
}

bool exchange_bound_again(struct edge_exchange *x)
{
    /* the hold has the old ones */
    if (edge_prices_version(x->ctx->prices) != x->price_version) {
        edge_guard_fail(&x->guard->is, 503, "the prices have changed meanwhile");
        return exchange_record_error(x, &x->guard->is.error);
    }
    const bool ok = exchange_open_call(x) && bound_at_once(x);
    edge_call_close(&x->request.call);
    return ok;
}

/* The call is usually still open. Otherwise it is parsed on the loop, as for a late count. */
int64_t exchange_narrow_bound(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    struct edge_bound *b = &x->money.bound;
    if (exchange_turns_new_bill(x) == NULL || b->for_count || x->request.http == NULL ||
        edge_prices_version(x->ctx->prices) != x->price_version)
        return 0;
    if (call->doc == NULL && call->body_len > EXCHANGE_COUNT_LATE_BYTES)
        return 0;
    const int64_t before_nanos = edge_cover_nanos(&b->cover, b->cover.tokens);
    const struct edge_price *price;
    struct edge_error unused;
    b->held_flags = b->flags;
    if (edge_call_reopen(call, &unused) && exchange_find_price(x, &price))
        (void)find_amount(x, price); /* A lower amount cannot overflow. */
    edge_call_close(call);
    return before_nanos - edge_cover_nanos(&b->cover, b->cover.tokens);
}

/* ---- another output bound under the same hold ---- */

static enum exchange_state report_under_hold(struct edge_exchange *x, struct edge_event event);

static enum exchange_state lowered(struct edge_exchange *x, bool ok)
{
    edge_call_close(&x->request.call);
    if (x->client_gone) {
        exchange_blame_client(x);
        return exchange_give_up(x);
    }
    return report_under_hold(x, (struct edge_event){.kind = EDGE_ON_sized, .sized.failed = !ok});
}

static enum exchange_state reopened(struct edge_exchange *x, bool ok)
{
    return ok ? exchange_bound(x, lowered) : lowered(x, false);
}

static enum exchange_state report_under_hold(struct edge_exchange *x, struct edge_event event)
{
    const enum edge_action_kind action = exchange_start_action(x, exchange_tell(x, &event));
    if (action == EDGE_DO_lower)
        return exchange_reopen(x, reopened);
    return exchange_state_for(x, action);
}

enum exchange_state exchange_cleared(struct edge_exchange *x)
{
    return report_under_hold(x, (struct edge_event){.kind = EDGE_ON_cleared});
}
