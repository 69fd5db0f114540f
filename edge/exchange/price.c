/* SPDX-License-Identifier: Apache-2.0
 * The row of the catalogue that prices a call. Some options of a request have a row of their own,
 * MODEL@OPTION. Keys and budgets still go by MODEL. A service tier or a region that the answer names
 * has such a row, too. The hold covers it, and the settle chooses it.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/dialect/json.h"
#include "edge/hold/region.h"
#include "proto/base/log.h"
#include "proto/base/shell.h"

#include <stdio.h>
#include <sys/param.h>

/* False: the name is too long for a row. */
static bool name_option(const char *model, const char *option, char out[PROTO_NAME_MAX + 1])
{
    return snprintf(out, PROTO_NAME_MAX + 1, "%s@%s", model, option) <= PROTO_NAME_MAX;
}

static bool has_options(const struct edge_exchange *x, const struct edge_price *plain)
{
    const size_t n = strlen(plain->model);
    const struct edge_price *p;
    for (uint32_t i = 0; (p = edge_prices_at(x->ctx->prices, i)) != NULL; i++)
        if (strncmp(p->model, plain->model, n) == 0 && p->model[n] == '@')
            return true;
    return false;
}

static bool refuse(struct edge_exchange *x, const char *what)
{
    edge_refuse_unpriced(&x->error, x->request.call.model);
    edge_error_add(&x->error, " for '%s', so the call cannot be budgeted.", what);
    return false;
}

static bool refuse_option(struct edge_exchange *x, const struct edge_price *plain)
{
    const char *option = x->request.call.option;
    (void)refuse(x, option);
    edge_error_add(&x->error,
                   " Leave that out, or ask the operator to add it: holdfastctl price set %s@%s "
                   "--input DOLLARS --output DOLLARS",
                   base_shell_word(plain->model).text, base_shell_word(option).text);
    return false;
}

/* plain: the model's own row; NULL: it has none. */
static bool choose_row(struct edge_exchange *x, const struct edge_price *plain,
                       const struct edge_price **price)
{
    struct edge_call *call = &x->request.call;
    *price = plain;
    x->bound.by_option = call->by_piece = false;
    if (plain == NULL || call->dialect->free)
        return true;
    const struct edge_price *option =
        call->option[0] != '\0' ? edge_row_joined(x->ctx->prices, plain->model, '@', call->option)
                                : NULL;
    if (call->dialect->media == NULL) {
        if (call->bounds_output && edge_media_only(plain->points, plain->n_points))
            return refuse(x, call->dialect->path);
        if (option == NULL && call->option[0] != '\0')
            return refuse_option(x, plain);
    } else if (!edge_media_fit(call, x->request.route, plain->points, plain->n_points)) {
        return refuse(x, call->dialect->path);
    } else if (!call->by_piece) {
        return true; /* the tokens show what an option costs */
    } else if (option == NULL && strcmp(call->option, call->dialect->media->usual) != 0 &&
               has_options(x, plain)) {
        return refuse(x, call->option);
    }
    x->bound.by_option = option != NULL;
    *price = option != NULL ? option : plain;
    return true;
}

/* A provisional price has the names of the model's future rows. False: a name is too long. */
static bool name_lacking(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const char *price_model = x->request.route->price_model;
    struct edge_bound *b = &x->bound;
    char lacking[PROTO_NAME_MAX + 1];
    memcpy(lacking, b->lacking, sizeof lacking);
    const char *known_as = price_model[0] != '\0' ? price_model : call->model;
    memcpy(b->known_as, known_as, strlen(known_as) + 1);
    return !b->by_option || (name_option(lacking, call->option, b->lacking) &&
                             name_option(known_as, call->option, b->known_as));
}

/* A model stays unpriced if the one that it is like has no price for what is asked. */
static bool find_row(struct edge_exchange *x, const struct edge_price **price)
{
    const char *model = x->request.call.model;
    const struct edge_price *plain =
        model[0] != '\0' ? edge_prices_row(x->ctx->prices, x->request.route, model) : NULL;
    x->bound.lacking[0] = '\0';
    if (plain != NULL || model[0] == '\0' || !exchange_find_like(x, &plain))
        return choose_row(x, plain, price);
    if (choose_row(x, plain, price) && name_lacking(x))
        return true;
    x->error = (struct edge_error){0};
    x->bound.lacking[0] = '\0';
    return choose_row(x, NULL, price);
}

/* The row as it prices this call. NULL: row is NULL, or the product does not fit. */
static const struct edge_price *scaled(const struct edge_exchange *x, const struct edge_price *row,
                                       uint32_t factor_ppm)
{
    return exchange_is_provisional(x) ? edge_prices_provisional(x->ctx->prices, row, factor_ppm)
                                      : edge_prices_scaled(x->ctx->prices, row, factor_ppm);
}

static bool ledger_can_price(const struct edge_exchange *x)
{
    return ledger_client_level(x->ctx->ledger) >= PROTO_LEVEL_PRICING;
}

/* False: the name is too long. */
static bool name_row(struct edge_exchange *x, const struct edge_price *price)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_route *route = x->request.route;
    struct edge_bound *b = &x->bound;
    const char *name = price != NULL ? price->model : call->model;
    memcpy(b->price_model, name, strlen(name) + 1);
    const size_t plain = strcspn(name, "@");
    const bool splits = b->by_option && call->dialect->media == NULL && ledger_can_price(x) &&
                        strcmp(name + plain + 1, call->option) == 0 &&
                        strlen(name + plain) <= PROTO_OPTION_MAX &&
                        strchr(b->lacking, '@') == strrchr(b->lacking, '@');
    b->plain_bytes = splits ? (uint8_t)plain : 0;
    if (exchange_is_provisional(x))
        return true;
    if (price != NULL && route->upstream_model[0] != '\0') {
        const struct edge_price *named = edge_prices_named(x->ctx->prices, route, call->model);
        name = named != NULL ? named->model : call->model;
        if (b->by_option)
            return name_option(name, call->option, b->known_as);
    }
    memcpy(b->known_as, name, strlen(name) + 1);
    return true;
}

/* A call at the catalogue's price would pass budgets that its bill does not fit. */
static bool refuse_factor(struct edge_exchange *x)
{
    static const char hint[] =
        "price_factor needs feature level 2: run 'holdfastctl cluster upgrade'";
    base_log_seldom(BASE_LOG_ERROR, "feature_level_too_low", x->request.route->model,
                    BASE_S("hint", hint), NULL);
    edge_prices_refresh(x->ctx->prices); /* its answer tells the level */
    edge_error_of_code(&x->error, PROTO_LEVEL_TOO_LOW);
    edge_error_set(&x->error, 503, x->error.type, x->error.code,
                   "The model '%s' cannot be priced. For the operator: %s.", x->request.call.model,
                   hint);
    return false;
}

bool exchange_find_price(struct edge_exchange *x, const struct edge_price **price)
{
    if (!find_row(x, price))
        return false;
    const uint32_t factor_ppm = exchange_factor_ppm(x);
    if (!name_row(x, *price))
        return refuse(x, x->request.call.option);
    if (*price == NULL || factor_ppm == 0 || x->request.call.dialect->free)
        return true;
    if (!ledger_can_price(x))
        return refuse_factor(x);
    *price = scaled(x, *price, factor_ppm);
    if (*price == NULL)
        edge_error_of_code(&x->error, PROTO_AMOUNT_OVERFLOW);
    return *price != NULL;
}

/* ---- rows that the answer chooses ---- */

const struct edge_price *exchange_row_with(const struct edge_exchange *x, const char *option)
{
    if (*option == '\0' || strlen(option) >= PROTO_OPTION_MAX || !ledger_can_price(x))
        return NULL;
    return edge_row_joined(x->ctx->prices, x->bound.price_model, x->bound.by_option ? '+' : '@',
                           option);
}

/* An account can have "us" as its default, so a request that names no region may be billed for it. */
const struct edge_price *exchange_price_to_hold(const struct edge_exchange *x,
                                                const struct edge_price *price)
{
    const struct edge_call *call = &x->request.call;
    const bool names_region = edge_json_given(yyjson_obj_get(call->root, "inference_geo"));
    const char *const options[] = {call->tier.unknown, names_region ? "" : "us"};
    for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
        const struct edge_price *other =
            scaled(x, exchange_row_with(x, options[i]), exchange_factor_ppm(x));
        if (other != NULL &&
            edge_bound_cost(&x->bound, call, other) > edge_bound_cost(&x->bound, call, price))
            price = other;
    }
    return price;
}

/* A provider that does not name the tier may have billed a dear one that was asked for. It may not
 * have granted a cheap one. */
static const struct edge_price *billed_tier(const struct edge_exchange *x,
                                            const struct edge_price *held)
{
    const struct edge_tier *told = &x->reply.meter.usage.tier;
    if (told->named)
        return exchange_row_with(x, told->unknown);
    const struct edge_price *asked = exchange_row_with(x, x->request.call.tier.unknown);
    return asked != NULL && edge_price_blended(asked) > edge_price_blended(held) ? asked : NULL;
}

/* The bytes of price_model that name the ledger's row of the hold. */
static size_t held_bytes(const struct edge_bound *b)
{
    return b->plain_bytes > 0 ? b->plain_bytes : strlen(b->price_model);
}

/* After a fallback, the answer's speed is that of another model. */
const struct edge_price *exchange_row_at_speed(const struct edge_exchange *x, const char *name)
{
    char other[2 * PROTO_NAME_MAX];
    const struct edge_usage *usage = &x->reply.meter.usage;
    if (usage->speed[0] == '\0' || usage->fallback.ran ||
        (x->bound.by_option && x->bound.plain_bytes == 0))
        return NULL;
    const size_t plain = held_bytes(&x->bound), asked = x->request.call.speed_bytes;
    const char *speed = strcmp(usage->speed, "standard") != 0 ? usage->speed : "";
    const char *rest = name + MIN(plain + (asked > 0 ? 1 + asked : 0), strlen(name));
    rest += *rest != '\0';
    (void)snprintf(other, sizeof other, "%.*s%s%s%s%s", (int)plain, name,
                   *speed != '\0' || *rest != '\0' ? "@" : "", speed,
                   *speed != '\0' && *rest != '\0' ? "+" : "", rest);
    return edge_prices_find(x->ctx->prices, other);
}

const struct edge_price *exchange_billed_price(const struct edge_exchange *x,
                                               struct proto_settle *s)
{
    const struct edge_price *held = edge_prices_find(x->ctx->prices, x->bound.price_model);
    const char *region = x->reply.meter.usage.region;
    if (!ledger_can_price(x))
        return held;
    if (*region != '\0' && edge_region_is_in(region, proto_str_of(x->bound.price_model)))
        region = "";
    const struct edge_price *row = billed_tier(x, held);
    if (row == NULL && (row = exchange_row_with(x, region)) != NULL)
        region = "";
    const struct edge_price *ran =
        exchange_row_at_speed(x, row != NULL ? row->model : x->bound.price_model);
    row = ran != NULL ? ran : row;
    if (row != NULL && strlen(row->model) - held_bytes(&x->bound) > PROTO_OPTION_MAX)
        row = NULL;
    s->option =
        proto_str_of((row != NULL ? row->model : x->bound.price_model) + held_bytes(&x->bound));
    s->factor_ppm = edge_region_factor(region, exchange_factor_ppm(x));
    return scaled(x, row != NULL ? row : held, s->factor_ppm);
}
