/* SPDX-License-Identifier: Apache-2.0
 * Where a batch runs: at the first target of its model that speaks its API. There is no translation,
 * no second target and no cheaper model. Of an alias, the first such model runs.
 */
#include "edge/batch/job.h"

#include "edge/cost/profile_table.h"
#include "edge/dialect/allowed.h"
#include "edge/mirror/factor.h"
#include "edge/money/floor_row.h"
#include "edge/target/request.h"
#include "edge/translate/betas.h"
#include "proto/base/bytes.h"
#include "proto/http/request.h"

#include <stdio.h>
#include <sys/param.h>

/* The ledger takes a standard price only where the class batch has none (proto/rules/price.h). */
static bool can_apply(const struct edge_price *price, const struct proto_point *p)
{
    if (p->class != PROTO_CLASS_standard)
        return p->class == PROTO_CLASS_batch;
    if (!proto_unit_is_input(p->unit) && !proto_unit_is_output(p->unit))
        return true; /* edge_call_bound looks for these in the standard class */
    for (const struct proto_point *o = price->points; o < price->points + price->n_points; o++)
        if (o->class == PROTO_CLASS_batch && o->unit == p->unit && o->above <= p->above)
            return false;
    return true;
}

static void add_number(struct proto_sha256 *h, uint64_t v)
{
    uint8_t bytes[sizeof v];
    base_put_le(bytes, v, sizeof v);
    proto_sha256_add(h, bytes, sizeof bytes);
}

/* Of all that the sum depends on. A new catalogue with the same row has the same mark. */
static uint64_t mark_of(const struct batch_target *t)
{
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, t->route->upstream_model, strlen(t->route->upstream_model) + 1);
    proto_sha256_add(&h, t->bound.price_model, strlen(t->bound.price_model) + 1);
    for (const struct proto_point *p = t->points; p < t->points + t->n_points; p++) {
        add_number(&h, (uint64_t)p->above << 16 | (unsigned)p->class << 8 | p->unit);
        add_number(&h, (uint64_t)p->price);
    }
    proto_sha256_out(&h, &hash);
    return base_get_le(hash.b, sizeof(uint64_t));
}

static bool find_prices(struct edge_prices *prices, const char *model, struct batch_target *t,
                        struct edge_error *error)
{
    const struct edge_price *price =
        edge_route_scaled(prices, t->route, model, edge_prices_row(prices, t->route, model));
    if (price == NULL || edge_prices_need_caps(prices, t->route, model)) {
        edge_prices_refresh(prices); /* for the next try: our copy may be out of date */
        edge_refuse_unpriced(error, model);
        edge_error_add(error, ", so it cannot run in a batch. The operator can add one: "
                              "holdfastctl price update, or holdfastctl price set with --like.");
        if (!edge_prices_loaded(prices))
            edge_error_of_ledger(error, LEDGER_UNAVAILABLE);
        return false;
    }
    const struct edge_price *named = edge_prices_named(prices, t->route, model);
    (void)snprintf(t->bound.price_model, sizeof t->bound.price_model, "%s", price->model);
    (void)snprintf(t->bound.known_as, sizeof t->bound.known_as, "%s",
                   named != NULL ? named->model : model);
    t->max_input = price->max_input;
    t->max_output = price->max_output;
    /* An account can have the region "us" as its default. The poller then charges that row. */
    const struct edge_price *us = edge_row_joined(prices, price->model, '@', "us");
    us = edge_route_scaled(prices, t->route, model, us);
    if (us != NULL && edge_price_blended(us) > edge_price_blended(price))
        price = us;
    for (uint32_t i = 0; i < price->n_points; i++)
        if (can_apply(price, &price->points[i]))
            t->points[t->n_points++] = price->points[i];
    return true;
}

/* AWS would need a signature of the whole body. With a file's id, only its provider will do. */
static bool suits(const struct batch_job *j, const struct edge_route *route, unsigned endpoint)
{
    return !route->provider->kind->own_batches && !edge_provider_signs(route->provider) &&
           edge_provider_speaks(route->provider, batch_endpoints[endpoint]->upstream_path) &&
           (j->id.provider == NULL || j->id.provider == route->provider);
}

static bool find_route(struct batch_job *j, const char *asked, struct batch_terms *terms,
                       struct batch_target *t, struct edge_error *error)
{
    struct edge_request *r = &j->request;
    const char *model;
    (void)snprintf(r->asked, sizeof r->asked, "%s", asked);
    r->alias = j->id.provider == NULL ? edge_targets_alias(r->targets, asked) : NULL;
    for (unsigned i = 0; (model = edge_request_model(r, i)) != NULL; i++)
        for (t->route = edge_targets_route(r->targets, model); t->route; t->route = t->route->next)
            if (suits(j, t->route, terms->endpoint)) {
                (void)snprintf(terms->model, sizeof terms->model, "%s", model);
                return true;
            }
    edge_error_set(error, 404, "invalid_request_error", "model_not_found",
                   "The model '%s' has no provider here that takes batches for %s. A batch is "
                   "not translated, and does not go to Bedrock or Vertex.",
                   asked, batch_endpoints[terms->endpoint]->path);
    error->param = "model";
    return false;
}

/* The ledger decides this again. But a file goes to the provider before any hold. */
static bool is_allowed(const struct batch_job *j, const struct batch_target *t, const char *model,
                       struct edge_error *error)
{
    const unsigned owner = edge_allowed_lacks(&j->who, t->bound.known_as, t->bound.price_model);
    if (owner != 0)
        edge_refuse_unlisted(error, model, t->bound.known_as, owner, j->who.team_name);
    return owner == 0;
}

/* The lines are read on another thread, so they get a copy of what the edge has learnt. */
static void copy_habits(const struct batch_job *j, struct batch_target *t)
{
    const struct edge_profiles *profiles = &t->route->profiles[j->ctx->metrics->worker];
    const struct edge_habits *habits = &edge_profiles_read(profiles, t->bound.price_model)->habits;
    const uint64_t now_ms = uv_now(j->ctx->loop);
    t->amends = edge_habits_amends(habits, now_ms);
    t->learnt_output = edge_habits_allowance(habits, j->request.caller, now_ms);
}

/* A beta may let each line read more than the catalogue's window. */
static void widen_window(const struct batch_job *j, struct batch_target *t)
{
    const char *betas = edge_extras_value(&t->route->provider->extras, "anthropic-beta:");
    if (betas == NULL && j->request.http != NULL)
        betas = http_request_header(j->request.http, "anthropic-beta");
    if (t->max_input > 0)
        t->max_input = MAX(t->max_input, edge_betas_window(betas));
}

bool batch_find_target(struct batch_job *j, const char *asked, struct batch_terms *terms,
                       struct batch_target *target, struct edge_error *error)
{
    struct batch_target t = {0};
    if (!find_route(j, asked, terms, &t, error) || !edge_check_token(t.route->provider, error) ||
        !find_prices(j->ctx->prices, terms->model, &t, error) ||
        !is_allowed(j, &t, terms->model, error))
        return false;
    if (edge_provider_signer(t.route->provider, 0) == NULL)
        return edge_error_of_request(error, "model", "not_served",
                                     "The model's provider has no secret that can sign the ids of "
                                     "batches. For the operator: set id_secret_file.");
    copy_habits(j, &t);
    widen_window(j, &t);
    terms->price_mark = mark_of(&t);
    j->id.provider = t.route->provider;
    *target = t;
    return true;
}

/* Returns the ratio of floor and price for one unit, after so many tokens of input. */
static uint32_t ratio_at(const struct edge_price *price, const struct edge_price *floor,
                         unsigned unit, int64_t input)
{
    const unsigned class =
        edge_row_has_class(floor, PROTO_CLASS_batch) ? PROTO_CLASS_batch : PROTO_CLASS_standard;
    const int64_t due = proto_price_of(floor->points, floor->n_points, class, unit, input);
    return edge_floor_factor(0, proto_price_of(price->points, price->n_points, class, unit, input),
                             MAX(due, 0));
}

/* A batch's sum does not tell its kinds of tokens, so the highest ratio counts. */
static uint32_t highest_ratio(const struct edge_price *price, const struct edge_price *floor)
{
    uint32_t highest_ppm = PROTO_FACTOR_ONE;
    for (const struct proto_point *p = floor->points; p < floor->points + floor->n_points; p++) {
        const bool is_held =
            p->unit != PROTO_UNIT_cache_read && p->unit != PROTO_UNIT_audio_cache_read;
        const uint32_t ppm = ratio_at(price, floor, p->unit, (int64_t)p->above + 1);
        if (is_held && ppm > highest_ppm)
            highest_ppm = ppm;
    }
    return highest_ppm;
}

/* Edges expect different floors, so a file's terms leave the floor out. */
int64_t batch_amount_to_hold(const struct batch_job *j, const struct batch_terms *terms,
                             const struct edge_route *route)
{
    const struct edge_floor_calls calls = {.prices = j->ctx->prices,
                                           .redirects = edge_billed_redirects(j->ctx->billed),
                                           .route = route,
                                           .model = terms->model,
                                           .caller = j->request.caller,
                                           .now_ms = uv_now(j->ctx->loop)};
    const struct edge_price *price = edge_prices_row(calls.prices, route, terms->model);
    const struct edge_price *floor = edge_floor_row_expected(&calls);
    int64_t nanos;
    if (price == NULL || floor == NULL)
        return terms->amount_nanos;
    if (proto_fee(terms->amount_nanos, highest_ratio(price, floor), &nanos) != 0)
        return INT64_MAX;
    return nanos;
}
