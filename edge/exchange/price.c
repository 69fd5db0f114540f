/* SPDX-License-Identifier: Apache-2.0
 * The errors for a call that its model has no price for.
 */
#include "edge/exchange/price.h"

#include "edge/exchange/exchange_state.h"
#include "edge/money/price.h"
#include "proto/base/log.h"
#include "proto/base/shell.h"

static void word_refusal(const struct edge_exchange *x, const char *what, struct edge_error *e)
{
    edge_refuse_unpriced(e, x->request.call.model);
    edge_error_add(e, " for '%s', so the call cannot be budgeted.", what);
}

static void word_option(const struct edge_exchange *x, const struct edge_price *plain,
                        struct edge_error *e)
{
    const char *option = x->request.call.option;
    word_refusal(x, option, e);
    edge_error_add(e,
                   " Leave that out, or ask the operator to add it: holdfastctl price set %s@%s "
                   "--input DOLLARS --output DOLLARS",
                   base_shell_word(plain->model).text, base_shell_word(option).text);
}

static void refuse_factor(const struct edge_exchange *x, struct edge_error *e)
{
    static const char hint[] =
        "price_factor needs feature level 2: run 'holdfastctl cluster upgrade'";
    base_log_seldom(BASE_LOG_ERROR, "feature_level_too_low", x->request.route->model,
                    BASE_S("hint", hint), NULL);
    edge_prices_refresh(x->ctx->prices); /* its answer tells the level */
    edge_error_of_code(e, PROTO_LEVEL_TOO_LOW);
    edge_error_set(e, 503, e->type, e->code,
                   "The model '%s' cannot be priced. For the operator: %s.", x->request.call.model,
                   hint);
}

bool exchange_find_price(struct edge_exchange *x, const struct edge_price **price)
{
    const struct edge_try t = exchange_try(x);
    struct edge_error error;
    switch (edge_price_find(&t, &x->request.call, &x->money.bound, price)) {
    case EDGE_PRICE_FOUND:
        return true;
    case EDGE_PRICE_LACKS_API:
        word_refusal(x, t.call->dialect->path, &error);
        break;
    case EDGE_PRICE_LACKS_OPTION:
        word_option(x, *price, &error);
        break;
    case EDGE_PRICE_LACKS_VARIANT:
        word_refusal(x, t.call->option, &error);
        break;
    case EDGE_PRICE_NEEDS_LEVEL:
        refuse_factor(x, &error);
        break;
    default:
        edge_error_of_code(&error, PROTO_AMOUNT_OVERFLOW);
    }
    return exchange_record_error(x, &error);
}
