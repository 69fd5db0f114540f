/* SPDX-License-Identifier: Apache-2.0
 * What a try shows about later calls (edge/cost).
 */
#include "edge/exchange/exchange_state.h"

#include "edge/base/novelty.h"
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

struct edge_amends exchange_amends(const struct edge_exchange *x)
{
    if (exchange_was_amended(x))
        return x->plan.amends;
    struct edge_amends amends =
        edge_habits_amends(&exchange_profile(x)->habits, uv_now(x->ctx->loop));
    amends.refused = recall_betas(x);
    exchange_recall_repairs(x, &amends);
    return amends;
}

/* Only calls that a provider has served are counted, so a stranger cannot use up the labels. */
static void tell_obstacle(const struct edge_exchange *x)
{
    const char *provider = x->request.route->provider->name;
    const char *field = x->bound.billed.obstacle;
    if (*field != '\0' && edge_novelty_count(EDGE_NOVELTY_PREFIX_OFF, provider, field))
        base_log(BASE_LOG_INFO, "prefix_off", BASE_S("provider", provider), BASE_S("field", field),
                 BASE_S("hint", "earlier turns are held at a token a byte"), NULL);
}

/* A report tells what to hold for the next calls, and how to estimate. Returns the answer's tokens. */
static int64_t learn_report(struct edge_exchange *x)
{
    struct proto_units units;
    const struct edge_meter *meter = &x->reply.meter;
    const struct edge_output *o = &x->reply.output;
    const uint64_t now_ms = exchange_reply_now_ms(x);
    edge_usage_units(&meter->usage, &units);
    const int64_t input = edge_units_input(&units);
    const struct edge_profile_answer answer = {
        .tokens = units.n[PROTO_UNIT_output] + units.n[PROTO_UNIT_reasoning] -
                  meter->usage.beside.completion,
        .hidden = units.n[PROTO_UNIT_reasoning],
        .text_bytes = meter->text_bytes,
        .ms = now_ms - o->sent_ms,
        .text_ms = o->text_ms - o->first_text_ms,
        .silent_ms = o->silent_ms,
    };
    const struct edge_usage *u = &meter->usage;
    if (u->fallback.ran || u->waived) /* it shows nothing about this model's answers */
        return answer.tokens;
    tell_obstacle(x);
    const bool hosted = u->searches + u->fetches + u->images + u->maps > 0;
    if (!hosted && !edge_billed_learn(x->ctx->billed, &x->bound.billed, input, now_ms))
        base_log_seldom(BASE_LOG_WARN, "input_above_bound", x->request.route->model,
                        BASE_I("tokens", input), BASE_I("bound", x->bound.billed.bound), NULL);
    /* Several choices are written at once, and a slow client delays an answer: neither shows the
     * model's pace. Nor does an answer from a cache in front of it. */
    if (x->request.call.bounds_output && x->request.call.choices == 1 && o->behind_ms == 0 &&
        input > 0)
        edge_profile_learn(exchange_own_profile(x), &answer);
    return answer.tokens;
}

static void check_tier(const struct edge_exchange *x)
{
    const struct edge_tier *told = &x->reply.meter.usage.tier;
    const char *unknown = told->named ? told->unknown : x->request.call.tier.unknown;
    if (*unknown != '\0' && exchange_row_with(x, unknown) == NULL)
        base_log_seldom(BASE_LOG_WARN, "unknown_service_tier", x->request.route->provider->name,
                        BASE_S("service_tier", unknown), BASE_S("model", x->request.call.model),
                        BASE_S("hint", "the model's dearest tier was charged"), NULL);
}

static void tell_uncounted(struct edge_exchange *x)
{
    struct edge_usage *u = &x->reply.meter.usage;
    const bool unasked_speed = u->speed[0] != '\0' && strcmp(u->speed, "standard") != 0 &&
                               !u->fallback.ran && x->request.call.speed_bytes == 0;
    if (unasked_speed && exchange_row_at_speed(x, x->bound.price_model) == NULL)
        edge_uncounted_add(&u->uncounted, "usage.speed.", u->speed);
    edge_uncounted_merge(&u->uncounted, &x->reply.unpriced);
    edge_uncounted_tell(&u->uncounted, x->request.route->provider->name, x->request.call.model);
}

/* All organisations share what is learnt, so a call without a bound teaches nothing. */
void exchange_learn(struct edge_exchange *x)
{
    check_tier(x);
    tell_uncounted(x);
    if (exchange_was_amended(x) && x->reply.status / 100 == 2) {
        remember_betas(x);
        exchange_remember_repairs(x);
    }
    if (x->reply.mode == RELAY_ERROR || x->request.call.unbounded != NULL)
        return;
    if (exchange_was_amended(x) && x->reply.status != 0 && !x->reply.meter.failed)
        edge_habits_served(&exchange_own_profile(x)->habits, &x->plan.amends, uv_now(x->ctx->loop));
    exchange_check_bound(x,
                         exchange_is_reported(x) ? learn_report(x) : exchange_output_at_least(x));
}
