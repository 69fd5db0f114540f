/* SPDX-License-Identifier: Apache-2.0
 * Which target gets the call next (F29). Of those that suit it and have not had it, the best is
 * taken. These decide, in this order:
 *
 *   1. of an alias: the model has room for the call
 *   2. the target's breaker neither pauses nor rests it, it lacks no token, and its provider's budget
 *      has not just refused the call
 *   3. the target has not been found to lack the call's API (missing_api.h)
 *   4. the call need not become a response there, nor a response a message
 *   5. the target loses nothing of the call in a translation
 *   6. of an alias: the cheaper model, or the earlier one
 *   7. the lower priority
 *   8. the higher lot for the conversation
 *
 * A loss shows when the call is first translated. The target is then chosen once more.
 */
#include "edge/exchange/plan.h"

#include "edge/dialect/fallback.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/stored.h"
#include "edge/money/hold.h"
#include "edge/target/request.h"

#include <sys/param.h>

/* ---- targets that have had the call ---- */

uint64_t exchange_target_mark(const struct edge_exchange *x)
{
    return edge_target_mark(x->request.route, x->request.call.model);
}

static bool is_passed(const struct edge_exchange *x, const struct edge_route *route,
                      const char *model)
{
    const uint64_t mark = x->plan.n_passed > 0 ? edge_target_mark(route, model) : 0;
    for (unsigned i = 0; i < x->plan.n_passed; i++)
        if (x->plan.passed[i] == mark)
            return true;
    return false;
}

/* ---- of one model ---- */

static bool suits(const struct edge_exchange *x, const struct edge_route *route, const char *model)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    /* A translation refuses a call that names a stored response, and tells why. */
    const bool takes = (x->request.falls_back && edge_model_falls_back(dialect, route, model)) ||
                       (edge_dialect_reaches(dialect, route) && exchange_finds_previous(x, route));
    return takes && !is_passed(x, route, model);
}

uint64_t exchange_caller(const struct edge_exchange *x)
{
    return x->request.caller;
}

static bool breaker_objects(const struct edge_exchange *x, const struct edge_route *route)
{
    return edge_breaker_pauses(route->breaker, exchange_caller(x), uv_now(x->ctx->loop)) ||
           edge_breaker_rests(route->breaker, exchange_caller(x), uv_now(x->ctx->loop));
}

static bool pauses(const struct edge_exchange *x, const struct edge_route *route)
{
    return route->provider == x->plan.over_budget ||
           (!x->plan.ignores_breakers && breaker_objects(x, route)) ||
           edge_provider_lacks_token(route->provider, NULL);
}

enum loss { LOSES_NOTHING, LOSES_SOME, LOSES_ALL, LAST_RESORT, LACKS_API };

/* Targets that need the same translation lose the same. A strict one refuses. */
static enum loss loss_at(const struct edge_exchange *x, const struct edge_route *route,
                         const char *model)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    if (exchange_api_is_missing(x, route, model))
        return LACKS_API;
    if (edge_dialect_is_last_resort(dialect, route))
        return LAST_RESORT;
    if (!x->plan.lossy || edge_dialect_upstream(dialect, route) == dialect)
        return LOSES_NOTHING;
    return route->provider->translate_strict ? LOSES_ALL : LOSES_SOME;
}

static bool is_better_target(const struct edge_exchange *x, const char *model,
                             const struct edge_route *a, const struct edge_route *b)
{
    if (pauses(x, a) != pauses(x, b))
        return pauses(x, b);
    const enum loss at_a = loss_at(x, a, model), at_b = loss_at(x, b, model);
    if (at_a != at_b)
        return at_a < at_b;
    if (a->priority != b->priority)
        return a->priority < b->priority;
    return edge_route_lot(a, x->request.conversation) > edge_route_lot(b, x->request.conversation);
}

static bool serves(const struct edge_exchange *x, const struct edge_provider *provider,
                   const char *model)
{
    const struct edge_route *route = edge_targets_route(x->view->targets, model);
    while (route != NULL && route->provider != provider)
        route = route->next;
    return route != NULL;
}

/* Whether the provider may run a cheaper model in the place of this one. */
static bool stands_in(const struct edge_exchange *x, const struct edge_provider *provider,
                      const char *model)
{
    return serves(x, provider, model) ||
           (provider->translate == EDGE_TRANSLATE_ALWAYS && x->request.call.dialect->translatable);
}

/* instead_of: see exchange_target; NULL: the client has asked for this model. but: is left out. */
static const struct edge_route *best_target(const struct edge_exchange *x, const char *model,
                                            const char *instead_of, const struct edge_route *but)
{
    const bool anywhere = instead_of == NULL || x->request.call.dialect->swap == EDGE_SWAP_ANY;
    const struct edge_route *best = NULL;
    const struct edge_route *route = edge_targets_route(x->view->targets, model);
    for (; route != NULL; route = route->next)
        if (route != but && suits(x, route, model) &&
            (anywhere || stands_in(x, route->provider, instead_of)) &&
            (best == NULL || is_better_target(x, model, route, best)))
            best = route;
    return best;
}

const struct edge_route *exchange_target(const struct edge_exchange *x, const char *model,
                                         const char *instead_of)
{
    return best_target(x, model, instead_of, NULL);
}

/* ---- of an alias ---- */

struct choice {
    const char *model;
    const struct edge_route *route; /* NULL: there is none */
    bool too_small;
    int64_t price;
};

/* A token usually has four bytes. Three are assumed, because a provider refuses what is too long. */
static bool is_too_small(const struct edge_call *call, const struct edge_price *p)
{
    const int64_t input =
        ((int64_t)call->body_len + call->parts.tokens) / 3 + call->parts.sized_tokens;
    return p != NULL && ((p->max_input > 0 && input > (int64_t)p->max_input) ||
                         (p->max_output > 0 && call->max_output > (int64_t)p->max_output));
}

/* Returns whether a model is no larger than one that has refused the input. */
static bool is_full(const struct edge_exchange *x, const char *model, const struct edge_price *p)
{
    if (p != NULL && p->max_input > 0)
        return p->max_input <= x->plan.full.window;
    return strcmp(model, x->plan.full.model) == 0;
}

static bool is_better_model(const struct edge_exchange *x, const struct choice *a,
                            const struct choice *b)
{
    if (a->too_small != b->too_small)
        return b->too_small;
    if (pauses(x, a->route) != pauses(x, b->route))
        return pauses(x, b->route);
    const enum loss at_a = loss_at(x, a->route, a->model), at_b = loss_at(x, b->route, b->model);
    if (at_a != at_b)
        return at_a < at_b;
    return a->price < b->price;
}

/* other: the target that has the call now is left out. */
static struct choice choose(const struct edge_exchange *x, bool other)
{
    const struct edge_request *r = &x->request;
    struct choice best = {0}, c = {0};
    for (unsigned i = 0; (c.model = edge_request_model(r, i)) != NULL; i++) {
        const bool runs = other && strcmp(c.model, r->call.model) == 0;
        c.route = best_target(x, c.model, NULL, runs ? r->route : NULL);
        if (c.route == NULL)
            continue;
        if (r->alias != NULL) {
            const struct edge_price *price = edge_prices_of(x->ctx->prices, c.route, c.model);
            if (is_full(x, c.model, price))
                continue;
            c.too_small = is_too_small(&r->call, price);
            c.price = r->alias->by_cost ? edge_price_blended(price) : 0;
        }
        if (c.too_small && x->plan.failed && x->plan.full.model[0] == '\0')
            continue; /* its refusal would hide the provider's failure */
        if (best.route == NULL || is_better_model(x, &c, &best))
            best = c;
    }
    return best;
}

/* ---- the step ---- */

bool exchange_has_other_target(const struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    if (x->client_gone || x->plan.ended || x->plan.n_passed == EXCHANGE_PASSED_MAX)
        return false;
    if (x->hold.open &&
        x->hold.downgraded_from[0] != '\0') /* the budget does not want the dearer model */
        return best_target(x, r->call.model, x->hold.downgraded_from, r->route) != NULL;
    return choose(x, true).route != NULL;
}

bool exchange_seek_larger_model(struct edge_exchange *x)
{
    if (x->request.alias == NULL || x->hold.downgraded_from[0] != '\0')
        return false;
    memcpy(x->plan.full.model, x->request.call.model, sizeof x->plan.full.model);
    x->plan.full.window = MAX(x->plan.full.window, x->money.bound.window);
    return exchange_has_other_target(x);
}

bool exchange_seek_paused_target(struct edge_exchange *x)
{
    if (x->plan.ignores_breakers || x->hold.downgraded_from[0] != '\0' ||
        x->request.call.dialect->by_id)
        return false;
    x->plan.ignores_breakers = true;
    const struct edge_route *usual = choose(x, false).route;
    x->plan.ignores_breakers =
        usual != NULL && usual != x->request.route && breaker_objects(x, usual);
    return x->plan.ignores_breakers;
}

bool exchange_has_lossless_target(const struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    if (!edge_losses_any(&x->losses) || loss_at(x, r->route, r->call.model) == LOSES_NOTHING)
        return false;
    const struct choice best = choose(x, false);
    return best.route != NULL && loss_at(x, best.route, best.model) == LOSES_NOTHING;
}

void exchange_skip_target(struct edge_exchange *x)
{
    if (x->plan.tries == x->plan.tries_before && x->error.status != 0)
        exchange_skip(x, EDGE_SKIPPED_FAILOVER, exchange_skip_reason(&x->error),
                      x->request.call.model);
}

/* A target that suits the call is left only if its model has no room for it. */
static void skip_targets_of(struct edge_exchange *x, const char *model, bool downgraded)
{
    const struct edge_request *r = &x->request;
    const struct edge_route *route = edge_targets_route(x->view->targets, model);
    for (; route != NULL; route = route->next)
        if ((route != r->route || strcmp(model, r->call.model) != 0) && !is_passed(x, route, model))
            exchange_skip(x, EDGE_SKIPPED_FAILOVER,
                          !downgraded && suits(x, route, model) ? EDGE_SKIP_no_room
                                                                : EDGE_SKIP_no_target,
                          model);
}

void exchange_skip_unsuited(struct edge_exchange *x)
{
    const char *model;
    if (x->hold.downgraded_from[0] != '\0') {
        skip_targets_of(x, x->request.call.model, true);
        return;
    }
    for (unsigned i = 0; (model = edge_request_model(&x->request, i)) != NULL; i++)
        skip_targets_of(x, model, false);
}

enum exchange_state exchange_plan(struct edge_exchange *x)
{
    struct edge_request *r = &x->request;
    if (r->call.dialect->by_id)
        return exchange_plan_stored(x);
    if (x->plan.begun && !x->plan.again) {
        exchange_skip_target(x);
        x->plan.passed[x->plan.n_passed++] = exchange_target_mark(x);
        x->plan.moves = true;
    }
    if (x->plan.moves)
        (void)edge_money_step(&x->money, NULL, &(struct edge_event){.kind = EDGE_ON_moved});
    x->plan.begun = true;
    x->plan.again = x->plan.moves = false;
    const struct choice c = choose(x, false);
    if (c.route == NULL && x->plan.n_passed == 0) /* edge_model_find has checked all else */
        return exchange_miss_previous(x);
    if (c.route == NULL)
        return EX_DONE; /* with the error of the last target */
    r->route = c.route;
    x->plan.tries_before = x->plan.tries;
    memcpy(r->call.model, c.model, sizeof r->call.model);
    edge_hold_forget(&x->money.bound);
    exchange_forget_error(x);
    return EX_GUARD;
}
