/* SPDX-License-Identifier: Apache-2.0
 * What the call can cost at most, and the body that keeps to it.
 */
#include "edge/dialect/hosts.h"
#include "edge/exchange/count.h"
#include "edge/exchange/failure.h"
#include "edge/exchange/others.h"

#include "edge/exchange/output_bound.h"
#include "proto/each.h"

#include <stdio.h>
#include <sys/param.h>

/* Other models and an error's fee are held in full from the start. False: too much for a number. */
static bool hold_others(struct edge_exchange *x, const struct edge_price *price)
{
    struct edge_cover *c = &x->bound.cover;
    const int64_t nanos = exchange_sum(exchange_others_bound(x, price), exchange_error_fee(x));
    x->bound.flags |= x->request.call.unbounded != NULL ? PROTO_RESERVE_UNBOUNDED : 0;
    c->input_nanos = exchange_sum(c->input_nanos, nanos);
    c->most_nanos = exchange_sum(c->most_nanos, nanos);
    return c->most_nanos < INT64_MAX;
}

static bool is_free(const struct edge_dialect *dialect, const struct edge_price *price)
{
    if (!dialect->unless_priced || price == NULL)
        return dialect->free;
    return edge_unit_price(price, PROTO_UNIT_input) <= 0;
}

/* bytes: of the request, as far as they can be tokens. */
static bool find_cover(struct edge_exchange *x, const struct edge_price *price, size_t bytes)
{
    struct edge_call *call = &x->request.call;
    const struct edge_route *route = x->request.route;
    x->bound.dearest = (struct edge_dearest){PROTO_UNIT_input, PROTO_UNIT_output};
    if (is_free(call->dialect, price)) {
        x->bound.flags = PROTO_RESERVE_FREE;
        x->bound.amount_nanos = 0;
        return true;
    }
    edge_bound_input(&x->bound, call, route, price, bytes, exchange_known_input(x, bytes));
    if (x->betas.window > 0) /* The catalogue's window is too small for the rounds of tools. */
        x->bound.input_tokens = edge_call_hosted_input(call, x->bound.round_input,
                                                       x->bound.max_output, x->estimate.window);
    if (price == NULL) {
        (void)hold_others(x, NULL);
        x->bound.flags |= PROTO_RESERVE_UNPRICED;
        x->bound.amount_nanos = route->unpriced_hold_nanos;
        return true;
    }
    price = exchange_price_to_hold(x, price);
    edge_call_dearest(call, x->bound.input_tokens, price->points, price->n_points,
                      &x->bound.dearest);
    const int64_t learnt = edge_habits_allowance(&exchange_profile(x)->habits, exchange_caller(x),
                                                 uv_now(x->ctx->loop));
    if (edge_bound_cover(&x->bound, call, route, price, x->estimate.window, learnt) &&
        hold_others(x, price)) {
        exchange_start_small(x);
        exchange_shrink_count_hold(x);
        x->bound.amount_nanos = edge_cover_nanos(&x->bound.cover, x->bound.cover.tokens);
        return true;
    }
    edge_error_of_code(&x->error, PROTO_AMOUNT_OVERFLOW);
    return false;
}

static size_t digits_of(int64_t n)
{
    return (size_t)snprintf(NULL, 0, "%lld", (long long)n);
}

static void set_max_output(struct edge_exchange *x, int64_t tokens)
{
    struct edge_call *call = &x->request.call;
    const int64_t rounds = call->bounds_round ? call->parts.hosted - call->parts.summaries : 0;
    call->extra_output += rounds * (tokens - x->bound.max_output);
    x->bound.max_output = tokens;
}

/* A call with a raised bound is priced twice, because it starts with the hold of the default one. */
static bool find_amount(struct edge_exchange *x, const struct edge_price *price)
{
    const struct edge_call *call = &x->request.call;
    /* A form's sound is no text. */
    size_t bytes = call->form == NULL ? exchange_body_bytes(x) : call->body_len;
    if (x->bound.default_output == 0 || exchange_is_unstoppable(x))
        return find_cover(x, price, bytes);
    const int64_t raised = x->bound.max_output;
    bytes -= digits_of(raised) - digits_of(x->bound.default_output);
    set_max_output(x, x->bound.default_output);
    const bool ok = find_cover(x, price, bytes);
    const struct edge_bound unraised = x->bound;
    set_max_output(x, raised);
    if (!ok || !exchange_find_price(x, &price) || !find_cover(x, price, bytes))
        return false;
    exchange_start_unraised(x, &unraised);
    return true;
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
    bool ok = edge_call_add_parameters(call, route, "", &body, &x->error);
    call->body = base_buf_at(&body);
    call->body_len = base_buf_len(&body);
    call->doc = NULL;
    ok = ok && (work != NULL ? edge_call_reopen(call, &x->error) && exchange_with_repairs(x, work)
                             : edge_call_read_again(call, edge_buf_str(&body), &x->error));
    edge_call_close(call);
    if (!ok && work == NULL) { /* The next target may take the call. */
        *call = sent;
        edge_error_add(&x->error, " The parameters of the model's route are part of the request.");
    }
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
    edge_call_hold_as(call, NULL);
    if (!edge_check_token(x->request.route->provider, &x->error)) {
        exchange_count_missing_token(x);
        return false;
    }
    if (!exchange_find_price(x, found))
        return false;
    const struct edge_price *price = *found;
    x->estimate.window = price != NULL ? price->max_input : 0;
    x->estimate.priced_as = price != NULL ? x->bound.price_model : NULL;
    x->estimate.free = is_free(call->dialect, price);
    call->host_prices.known = false;
    const bool caps_all = edge_hosts_caps_all(call, x->request.route);
    if ((call->parts.hosts.given || caps_all) && price != NULL)
        edge_hosts_set_prices(call, price->points, price->n_points, x->plan.caps_hosts || caps_all);
    x->estimate.now_ms = uv_now(x->ctx->loop);
    x->bound.flags = price != NULL ? 0 : PROTO_RESERVE_UNPRICED; /* these two choose the profile */
    call->amends = exchange_amends(x);
    x->bound.max_output =
        edge_call_max_output(call, x->request.route, x->ctx->config,
                             price != NULL ? price->max_output : 0, x->estimate.window);
    if (x->plan.fitted_output > 0 && (call->max_output == 0 || exchange_is_unstoppable(x)))
        x->bound.max_output = MIN(x->bound.max_output, x->plan.fitted_output);
    exchange_raise_bound(x, price);
    x->bound.tells_context =
        call->stores && ledger_client_level(x->ctx->ledger) >= PROTO_LEVEL_TOKENS;
    return true;
}

static bool may_lose_thinking(const struct edge_exchange *x)
{
    for (unsigned i = 0; i < x->betas.terms.n_removed; i++)
        if (strcmp(x->betas.terms.removed[i], "context_management") == 0)
            return true;
    return x->upstream != x->request.call.dialect || edge_losses_any(&x->losses);
}

static bool measure_body(struct edge_exchange *x)
{
    struct edge_request *r = &x->request;
    const bool names_stored = r->call.previous[0] != '\0' || r->call.kept_item[0] != '\0';
    x->bound.stored_tokens = names_stored ? exchange_stored_tokens(x) : 0;
    x->bound.truncates =
        r->call.stores && yyjson_equals_str(yyjson_obj_get(r->call.root, "truncation"), "auto");
    edge_call_fit(&r->call, r->route, x->estimate.priced_as, x->estimate.window,
                  x->bound.max_output);
    if (!exchange_write_body(x))
        return false;
    const bool widened = x->estimate.window > 0 && x->betas.window > x->estimate.window;
    if (widened)
        x->estimate.window = x->betas.window;
    if (widened || r->call.own.kept) /* own.kept: a translation or repair dropped something */
        edge_call_fit(&r->call, r->route, x->estimate.priced_as, x->estimate.window,
                      x->bound.max_output);
    if (r->call.parts.windows == 0) /* The window includes the stored context. */
        r->call.input_tokens += x->bound.stored_tokens;
    if (x->losses.told) { /* earlier bills go by the client's bytes */
        x->estimate.known_input = INT64_MAX;
        x->bound.billed = (struct edge_billed_call){.obstacle = "translation"};
    } else if (!x->estimate.free) {
        const struct edge_billed_target target = {r->route->serial, &x->betas.terms,
                                                  may_lose_thinking(x), r->caller};
        x->estimate.known_input = edge_billed_bound(x->ctx->billed, &r->call, &r->cred, &target,
                                                    x->estimate.now_ms, &x->bound.billed);
    }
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
    const struct edge_bound held = x->bound;
    struct edge_cover *c = &x->bound.cover;
    if (edge_prices_version(x->ctx->prices) != x->price_version) { /* the hold has the old ones */
        edge_guard_fail(&x->guard->is, 503, "the prices have changed meanwhile");
        x->error = x->guard->is.error;
        return false;
    }
    const bool ok = edge_call_reopen(&x->request.call, &x->error) && bound_at_once(x);
    edge_call_close(&x->request.call);
    x->bound.flags = held.flags;
    x->bound.amount_nanos = held.amount_nanos;
    c->first = held.cover.first;
    c->tokens = edge_cover_is_whole(&held.cover) ? c->most : MIN(held.cover.tokens, c->most);
    return ok;
}
