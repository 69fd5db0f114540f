/* SPDX-License-Identifier: Apache-2.0
 * The rows of other models and parts, what they add to a hold, and whether the key may use them.
 */
#include "edge/dialect/allowed.h"
#include "edge/dialect/hosts.h"
#include "edge/dialect/identity.h"
#include "edge/exchange/others.h"

#include "edge/hold/region.h"
#include "edge/mirror/like.h"
#include "proto/provisional.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    IMAGE_PROMPT_TOKENS = 32000, /* an image model takes so many characters */
    IMAGE_INPUTS_MAX = 16,       /* ... and so many images, */
    IMAGE_INPUT_TOKENS = 8192,   /* each of at most so many tokens */
};

/* ---- rows ---- */

const struct edge_price *exchange_other_row(const struct edge_exchange *x, const char *model)
{
    const struct edge_price *row =
        edge_row_joined(x->ctx->prices, x->request.route->provider->name, '/', model);
    return row != NULL ? row : edge_prices_find(x->ctx->prices, model);
}

static const struct edge_price *at_speed(const struct edge_exchange *x,
                                         const struct edge_price *row, bool fast)
{
    const struct edge_price *faster =
        fast ? edge_row_joined(x->ctx->prices, row->model, '@', "fast") : NULL;
    return faster != NULL ? faster : row;
}

/* Anthropic does not promise which of its models "default" chooses. */
const char *exchange_choosable(const struct edge_exchange *x, const struct edge_price *row)
{
    const char *provider = x->request.route->provider->name, *model = row->model;
    const size_t n = strlen(provider);
    if (strncmp(model, provider, n) == 0 && model[n] == '/')
        model += n + 1;
    if (strncmp(model, "claude-", strlen("claude-")) != 0 || strchr(row->model, '@') != NULL)
        return NULL;
    return model;
}

static const struct edge_price *any_fallback(const struct edge_exchange *x, bool fast)
{
    const struct edge_price *p, *most = NULL;
    for (uint32_t i = 0; (p = edge_prices_at(x->ctx->prices, i)) != NULL; i++) {
        if (exchange_choosable(x, p) != NULL &&
            (most == NULL || edge_price_blended(at_speed(x, p, fast)) >
                                 edge_price_blended(at_speed(x, most, fast))))
            most = p;
    }
    return most;
}

/* The row that prices a new model provisionally. NULL: the model is not such a one. */
static const struct edge_price *row_like(const struct edge_exchange *x, const char *model)
{
    if (*model == '\0' || exchange_other_row(x, model) != NULL || x->plan.not_provisional ||
        ledger_client_level(x->ctx->ledger) < PROTO_LEVEL_PROVISIONAL)
        return NULL;
    const struct edge_like like =
        edge_like_of(x->ctx->prices, x->request.route->provider->name, model);
    return like.provisional ? like.row : NULL;
}

bool exchange_has_new_other(const struct edge_exchange *x, const struct edge_parts *parts)
{
    for (unsigned i = 0; i < parts->n_others; i++)
        if (row_like(x, parts->others[i].model) != NULL)
            return true;
    return false;
}

const struct edge_price *exchange_other_price(const struct edge_exchange *x, const char *model,
                                              bool fast, const char *region)
{
    uint32_t factor_ppm = x->request.route->factor_ppm;
    const struct edge_price *like = row_like(x, model), *plain = like;
    if (like == NULL)
        plain = *model != '\0' ? exchange_other_row(x, model) : any_fallback(x, fast);
    if (plain == NULL)
        return NULL;
    const struct edge_price *row = at_speed(x, plain, fast);
    const struct edge_price *local =
        edge_row_joined(x->ctx->prices, row->model, row != plain ? '+' : '@', region);
    if (local != NULL)
        row = local;
    else
        factor_ppm = edge_region_factor(region, factor_ppm);
    if (like == NULL)
        return edge_prices_scaled(x->ctx->prices, row, factor_ppm);
    factor_ppm = factor_ppm != 0 ? factor_ppm : PROTO_FACTOR_ONE;
    return edge_prices_provisional(x->ctx->prices, row, factor_ppm * PROTO_PROVISIONAL_FACTOR);
}

const struct edge_price *exchange_part_price(const struct edge_exchange *x,
                                             const struct edge_price *price, const char *part)
{
    return edge_prices_scaled(x->ctx->prices,
                              edge_row_joined(x->ctx->prices, x->bound.price_model, '@', part),
                              price->factor_ppm);
}

bool exchange_runs_fast(const struct edge_call *call, const struct edge_other *other)
{
    return other->fast || (call->speed_bytes > 0 && !other->standard);
}

/* ---- bounds ---- */

static int64_t lack_price(struct edge_exchange *x, const char *model, const char *part)
{
    (void)snprintf(x->bound.unpriced, sizeof x->bound.unpriced,
                   "'%.*s%s' has no price; the operator can add one with holdfastctl price set",
                   PROTO_NAME_MAX, model, part);
    x->request.call.unbounded = x->bound.unpriced;
    return 0;
}

/* An image may be made from those of the request, from a mask, and from earlier ones. */
int64_t exchange_images_bound(const struct edge_exchange *x, const struct edge_other *tool,
                              const struct edge_price *price, int64_t images)
{
    const struct edge_call *call = &x->request.call;
    const bool unseen = call->parts.windows > 0 || call->previous[0] != '\0';
    struct proto_units most = {{0}};
    for (int64_t i = 0; i < images; i++)
        most.n[PROTO_UNIT_image_input] +=
            IMAGE_INPUT_TOKENS *
            (unseen ? IMAGE_INPUTS_MAX
                    : MIN(call->parts.images + tool->masks + i, IMAGE_INPUTS_MAX));
    most.n[PROTO_UNIT_input] = images * MIN(x->bound.max_output, IMAGE_PROMPT_TOKENS);
    most.n[PROTO_UNIT_image_output] = images * tool->size * x->request.route->image_tokens;
    if (edge_unit_price(price, PROTO_UNIT_image_output) <= 0)
        most.n[PROTO_UNIT_image] = images;
    return exchange_units_cost(price, PROTO_CLASS_standard, &most);
}

static int64_t bound_images(struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    int64_t most = 0;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++) {
        const struct edge_price *price = exchange_other_price(x, o->model, false, "");
        if (price == NULL || (edge_unit_price(price, PROTO_UNIT_image_output) < 0 &&
                              edge_unit_price(price, PROTO_UNIT_image) < 0))
            return lack_price(x, o->model, "");
        const int64_t nanos = exchange_images_bound(x, o, price, parts->image_calls);
        x->bound.other_nanos[o - parts->others] = nanos;
        most = MAX(most, nanos);
    }
    x->bound.others_bounded = true;
    return most;
}

/* Each attempt may be billed in full. It reads the request, and what the earlier ones have written. */
static int64_t bound_fallbacks(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    const struct edge_parts *parts = &call->parts;
    const char *asked = call->option + call->speed_bytes + (call->option[call->speed_bytes] == '+');
    int64_t sum = 0, nanos, written = x->bound.max_output + call->extra_output;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++) {
        const struct edge_price *price = exchange_other_price(
            x, o->model, exchange_runs_fast(call, o), *asked != '\0' ? asked : "us");
        if (price == NULL)
            return lack_price(x, o->model[0] != '\0' ? o->model : "the default fallback", "");
        if (o->fast && !exchange_is_fast_row(price))
            return lack_price(x, o->model, "@fast");
        if (price->max_input == 0 && (parts->windows > 0 || parts->found == EDGE_FOUND_ANY)) {
            call->unbounded = "a fallback whose context window is not known";
            return 0;
        }
        const int64_t each = o->size > 0 ? o->size : x->bound.max_output;
        const int64_t output = each + parts->hosted * MAX(each - x->bound.max_output, 0);
        const uint32_t window = MAX(price->max_input, x->betas.window);
        const int64_t wider = MAX((int64_t)window - x->estimate.window, 0);
        const int64_t once = (int64_t)exchange_body_bytes(x) + call->input_tokens + written +
                             x->request.route->input_overhead_tokens + parts->windows * wider;
        if (edge_call_bound(call, edge_call_hosted_input(call, once, each, window), output,
                            price->points, price->n_points, &nanos) < 0)
            return INT64_MAX;
        x->bound.other_nanos[o - parts->others] = nanos;
        sum = exchange_sum(sum, nanos);
        written += output + call->extra_output;
    }
    x->bound.others_bounded = true;
    return sum;
}

static bool is_translated(const struct edge_exchange *x)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    return edge_dialect_upstream(dialect, x->request.route) != dialect;
}

int64_t exchange_others_bound(struct edge_exchange *x, const struct edge_price *price)
{
    struct edge_call *call = &x->request.call;
    const struct edge_parts *parts = &call->parts;
    const bool others = parts->n_others > 0 && !is_translated(x);
    int64_t nanos = 0;
    x->bound.others_bounded = false;
    x->bound.excess_nanos = 0;
    if ((others || parts->by_maps) &&
        (price == NULL || edge_unit_price(price, PROTO_UNIT_output) <= 0))
        call->unbounded = "a part with its own price, beside a model without a price for output";
    if (price == NULL)
        return 0;
    if (others)
        nanos = parts->image_calls > 0 ? bound_images(x) : bound_fallbacks(x);
    if (parts->by_maps) {
        const struct edge_price *maps = exchange_part_price(x, price, "maps");
        if (maps == NULL || edge_unit_price(maps, PROTO_UNIT_web_search) < 0)
            return lack_price(x, x->bound.price_model, "@maps");
        nanos = exchange_unit_cost(maps, PROTO_UNIT_web_search, parts->queries);
    }
    if (parts->windows > 0) /* such a part may be a video */
        nanos = exchange_sum(nanos, exchange_unit_cost(exchange_part_price(x, price, "video"),
                                                       PROTO_UNIT_input, x->bound.input_tokens));
    if (exchange_has_open_cost(x)) {
        x->bound.excess_nanos = edge_excess_allowance(&exchange_profile(x)->excesses,
                                                      exchange_caller(x), uv_now(x->ctx->loop));
        nanos = exchange_sum(nanos, x->bound.excess_nanos);
    }
    return exchange_sum(nanos, edge_hosts_fees(call, x->request.route));
}

/* ---- the lists of models: the ledger checks only the model of a hold ---- */

/* model "": it is not known. param: the field that names it. */
static bool may_use(struct edge_exchange *x, const struct proto_identity *who, const char *model,
                    const char *param)
{
    struct edge_error *e = &x->error;
    const struct edge_price *row = *model != '\0' ? exchange_other_row(x, model) : NULL;
    const unsigned owner = edge_allowed_lacks(who, model, row != NULL ? row->model : "");
    if (owner == 0)
        return true;
    edge_refuse_unlisted(e, model, "", owner, who->team_name);
    if (*model == '\0') {
        edge_error_set(e, e->status, e->type, e->code, "The key may use only some models, so %s.",
                       strcmp(param, "tools") == 0 ? "its advisors must all name the same one"
                                                   : "'fallbacks' must name them");
        edge_allowed_tell(e, owner, who->team_name);
    }
    e->param = param;
    x->refusal = PROTO_MODEL_NOT_ALLOWED;
    return false;
}

static bool may_use_others(struct edge_exchange *x, const struct proto_identity *who)
{
    const struct edge_parts *parts = &x->request.call.parts;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++)
        if (!may_use(x, who, o->model, parts->image_calls > 0 ? "tools" : "fallbacks"))
            return false;
    return !parts->has_advisor || may_use(x, who, parts->advisor, "tools");
}

static void on_identity(void *arg, const struct ledger_answer *a)
{
    struct edge_exchange *x = arg;
    struct proto_identity who;
    x->aside.asks = false;
    x->aside.ok = edge_identity_read(a, &who, &x->error) && may_use_others(x, &who);
    x->aside.on_done(x);
}

enum exchange_state exchange_check_others(struct edge_exchange *x, exchange_then *then)
{
    edge_call_hold_as(&x->request.call, NULL); /* an earlier target may have left them out */
    const struct edge_parts *parts = &x->request.call.parts;
    if ((parts->n_others == 0 && !parts->has_advisor) || is_translated(x))
        return then(x, true);
    struct proto_query query = {.head = {.kind = PROTO_QUERY_whoami, .cred = x->request.cred}};
    if (ledger_client_query(x->ctx->ledger, &query, false,
                            (unsigned)x->ctx->config->reserve_timeout_ms, on_identity, x) < 0) {
        edge_error_of_ledger(&x->error, LEDGER_UNAVAILABLE);
        return then(x, false);
    }
    x->aside.then = then;
    x->aside.busy = x->aside.asks = true;
    return x->state;
}
