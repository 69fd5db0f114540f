/* SPDX-License-Identifier: Apache-2.0
 * The errors for a call that its model has no price for.
 */
#include "edge/exchange/price.h"

#include "edge/exchange/exchange_state.h"
#include "edge/money/price.h"
#include "proto/base/log.h"
#include "proto/base/shell.h"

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
    const struct edge_try t = exchange_try(x);
    switch (edge_price_find(&t, &x->request.call, &x->bound, price)) {
    case EDGE_PRICE_FOUND:
        return true;
    case EDGE_PRICE_LACKS_API:
        return refuse(x, t.call->dialect->path);
    case EDGE_PRICE_LACKS_OPTION:
        return refuse_option(x, *price);
    case EDGE_PRICE_LACKS_VARIANT:
        return refuse(x, t.call->option);
    case EDGE_PRICE_NEEDS_LEVEL:
        return refuse_factor(x);
    default:
        edge_error_of_code(&x->error, PROTO_AMOUNT_OVERFLOW);
        return false;
    }
}
