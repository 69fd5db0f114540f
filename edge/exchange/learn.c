/* SPDX-License-Identifier: Apache-2.0
 * What a try shows about later calls (edge/cost).
 */
#include "edge/exchange/learn.h"

#include "edge/base/novelty.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/bound_memory.h"
#include "edge/money/learn.h"
#include "edge/money/price.h"
#include "edge/money/reported.h"
#include "edge/translate/roles.h"
#include "edge/translate/search.h"
#include "proto/base/log.h"

bool exchange_was_amended(const struct edge_exchange *x)
{
    return x->plan.n_amended > 0 && x->plan.amended == exchange_target_mark(x);
}

/* A client can provoke the refusal of a beta. So the refusal counts only for that client's key. */
static uint64_t key_at_target(const struct edge_exchange *x)
{
    return exchange_caller(x) ^ exchange_target_mark(x);
}

static struct edge_refused recall_betas(const struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    const uint64_t of = now_ms < x->ctx->betas_until_ms ? key_at_target(x) : 0;
    const struct edge_beta_memory *m = &x->ctx->betas[of % EDGE_BETA_MEMORIES];
    return m->of == of && now_ms < m->until_ms ? m->refused : (struct edge_refused){0};
}

static void remember_betas(struct edge_exchange *x)
{
    if (x->plan.amends.refused.added <= recall_betas(x).added)
        return;
    const uint64_t of = key_at_target(x);
    x->ctx->betas_until_ms = uv_now(x->ctx->loop) + EDGE_HABITS_MS;
    x->ctx->betas[of % EDGE_BETA_MEMORIES] =
        (struct edge_beta_memory){of, x->ctx->betas_until_ms, x->plan.amends.refused};
}

/* Returns whether a document in these blocks of a message, or in a tool's result, is a URL. */
static bool has_document_url(yyjson_val *blocks, bool in_result)
{
    yyjson_arr_iter each = yyjson_arr_iter_with(blocks);
    for (yyjson_val *block; (block = yyjson_arr_iter_next(&each)) != NULL;) {
        yyjson_val *source = yyjson_obj_get(block, "source");
        if (yyjson_equals_str(yyjson_obj_get(block, "type"), "document") &&
            yyjson_equals_str(yyjson_obj_get(source, "type"), "url"))
            return true;
        if (!in_result && has_document_url(yyjson_obj_get(block, "content"), true))
            return true;
    }
    return false;
}

/* OpenAI takes a file by its URL in a response, but not in a chat. */
static bool needs_response_for_url(const struct edge_request *r)
{
    const struct edge_provider *provider = r->route->provider;
    const struct edge_dialect *upstream = edge_dialect_upstream(r->call.dialect, r->route);
    if (r->call.dialect->schema != EDGE_SCHEMA_MESSAGES || provider->kind->file_urls ||
        upstream == NULL || upstream->schema != EDGE_SCHEMA_CHAT ||
        !edge_provider_speaks(provider, edge_dialect_responses.upstream_path))
        return false;
    yyjson_arr_iter each = yyjson_arr_iter_with(yyjson_obj_get(r->call.root, "messages"));
    for (yyjson_val *message; (message = yyjson_arr_iter_next(&each)) != NULL;)
        if (has_document_url(yyjson_obj_get(message, "content"), false))
            return true;
    return false;
}

/* The same holds for its search. */
static bool needs_response_for_search(const struct edge_request *r)
{
    return edge_dialect_upstream(r->call.dialect, r->route) != r->call.dialect &&
           edge_search_to_map(&r->call, r->route->provider) != NULL;
}

struct edge_amends exchange_amends(const struct edge_exchange *x)
{
    if (exchange_was_amended(x))
        return x->plan.amends;
    struct edge_amends amends =
        edge_habits_amends(&exchange_profile(x)->habits, uv_now(x->ctx->loop));
    amends.refused = recall_betas(x);
    amends.lower_bound = exchange_recall_bound(x);
    exchange_recall_repairs(x, &amends);
    amends.repairs.history |= edge_roles_needed(&x->request.call, x->request.route);
    if (x->request.call.parts.outside && needs_response_for_url(&x->request))
        amends.as_response = true;
    if (x->request.call.parts.searches > 0 && needs_response_for_search(&x->request))
        amends.as_response = true;
    return amends;
}

/* Only calls that a provider has served are counted, so a stranger cannot use up the labels. */
static void tell_obstacle(const struct edge_exchange *x)
{
    const char *provider = x->request.route->provider->name;
    const char *field = x->money.bound.billed.obstacle;
    if (*field != '\0' && edge_novelty_count(EDGE_NOVELTY_PREFIX_OFF, provider, field))
        base_log(BASE_LOG_INFO, "prefix_off", BASE_S("provider", provider), BASE_S("field", field),
                 BASE_S("hint", "earlier turns are held at a token a byte"), NULL);
}

static void check_tier(const struct edge_exchange *x, const struct edge_try *t)
{
    const struct edge_tier *told = &x->reply.meter.usage.tier;
    const char *unknown = told->named ? told->unknown : x->request.call.tier.unknown;
    if (*unknown != '\0' && edge_row_with(t, unknown) == NULL)
        base_log_seldom(BASE_LOG_WARN, "unknown_service_tier", x->request.route->provider->name,
                        BASE_S("service_tier", unknown), BASE_S("model", x->request.call.model),
                        BASE_S("hint", "the model's most expensive tier was charged"), NULL);
}

static void tell_uncounted(struct edge_exchange *x, const struct edge_try *t)
{
    struct edge_usage *u = &x->reply.meter.usage;
    const bool unasked_speed = u->speed[0] != '\0' && strcmp(u->speed, "standard") != 0 &&
                               !u->fallback.ran && x->request.call.speed_bytes == 0;
    if (unasked_speed && edge_row_at_speed(t, u, x->money.bound.price_model) == NULL)
        edge_uncounted_add(&u->uncounted, "usage.speed.", u->speed);
    edge_uncounted_merge(&u->uncounted, &x->reply.unpriced);
    edge_uncounted_tell(&u->uncounted, x->request.route->provider->name, x->request.call.model);
}

static void tell_input(const struct edge_exchange *x, const struct edge_findings *found)
{
    const struct edge_excess_tokens *billed = &found->above_billed, *count = &found->above_count;
    const char *model = x->request.route->model;
    if (billed->bound > 0)
        base_log_seldom(BASE_LOG_WARN, "input_above_bound", model, BASE_I("tokens", billed->tokens),
                        BASE_I("bound", billed->bound), NULL);
    if (count->bound > 0)
        base_log_seldom(BASE_LOG_WARN, "input_above_count", model, BASE_I("tokens", count->tokens),
                        BASE_I("bound", count->bound), NULL);
}

static void tell_output(const struct edge_exchange *x, const struct edge_excess_tokens *above)
{
    const struct edge_route *route = x->request.route;
    if (above->bound == 0)
        return;
    edge_metrics_above_bound(x->ctx->metrics, route);
    base_log_seldom(
        BASE_LOG_WARN, "output_above_bound", route->model,
        BASE_S("provider", route->provider->name), BASE_S("model", x->request.call.model),
        BASE_I("tokens", above->tokens), BASE_I("bound", above->bound),
        BASE_S("hint",
               "set the provider's kind or max_output_field, or the route's reasoning_allowance"),
        NULL);
}

/* All organisations share a model's habits, so a call without a bound teaches none. */
static void learn_amends(struct edge_exchange *x, const struct edge_try *t)
{
    const struct exchange_reply *r = &x->reply;
    if (r->status / 100 == 2) {
        remember_betas(x);
        exchange_remember_repairs(x);
    }
    if (r->mode == RELAY_ERROR || r->status == 0 || r->meter.failed || t->call->unbounded != NULL)
        return;
    exchange_remember_bound(x);
    edge_habits_served(&edge_try_lock_profile(t)->habits, &x->plan.amends, t->now_ms);
    edge_profiles_unlock(t->profiles);
}

void exchange_learn(struct edge_exchange *x, const struct proto_settle *charge)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    if (!edge_reported_is_known(&t, &a))
        check_tier(x, &t);
    tell_uncounted(x, &t);
    if (exchange_was_amended(x))
        learn_amends(x, &t);
    if (x->reply.status / 100 == 2) {
        exchange_remember_apis(x);
        edge_marks_learn(&x->marks);
    }
    const struct edge_findings found = edge_learn(&t, &a, charge);
    exchange_turns_publish(x, found.reported);
    if (found.reported)
        tell_obstacle(x);
    tell_input(x, &found);
    tell_output(x, &found.above_output);
}
