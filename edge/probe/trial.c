/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/trial.h"

#include "edge/mirror/listed.h"
#include "edge/probe/choice.h"

#include <stdio.h>

const struct edge_price *probe_trial_price(const struct probe_trial *t)
{
    return edge_prices_of(t->ctx->prices, t->route, t->model);
}

static void take_model(struct probe_trial *t, const char *model)
{
    (void)snprintf(t->model, sizeof t->model, "%s", model);
    t->api = t->asked = probe_choose_api(t->route, t->model, probe_trial_price(t));
}

static struct probe_call *prepare(struct probe_trial *t, struct probe_call *c,
                                  void (*on_end)(void *arg))
{
    probe_call_close(c);
    *c = (struct probe_call){.ctx = t->ctx, .route = t->route, .on_end = on_end, .arg = t};
    return c;
}

static void on_last(void *arg)
{
    struct probe_trial *t = arg;
    t->on_end(t->arg, t);
}

/* Such a refusal costs nothing. OpenAI serves some models only as responses, and says so. */
static bool lacks_api(const struct probe_call *c)
{
    return c->status == 404 || c->status == 405 ||
           (c->status == 400 && strstr(probe_call_text(c), "v1/responses") != NULL);
}

static void ask_stream(struct probe_trial *t)
{
    /* If chats become messages for this provider, the stream is one of them. */
    const bool translated = t->api->schema == EDGE_SCHEMA_MESSAGES &&
                            edge_dialect_upstream(&edge_dialect_chat, t->route) == t->api;
    probe_call_start(prepare(t, &t->stream, on_last), translated ? &edge_dialect_chat : t->api,
                     t->model, probe_trial_price(t), true);
}

static void on_whole(void *arg)
{
    struct probe_trial *t = arg;
    struct probe_call *c = t->api == t->asked ? &t->whole : &t->other;
    const bool is_text = probe_makes_text(t->api);
    const struct edge_dialect *next = is_text ? probe_next_api(t->route, t->api) : NULL;
    if (lacks_api(c) && next != NULL) {
        t->api = next;
        probe_call_start(prepare(t, &t->other, on_whole), next, t->model, probe_trial_price(t),
                         false);
        return;
    }
    const bool has_run = probe_call_served(c) || probe_call_ran_out(c);
    if (has_run)
        t->first = c;
    else
        t->api = t->asked;
    if (has_run && is_text)
        ask_stream(t);
    else
        on_last(t);
}

static void ask_whole(struct probe_trial *t)
{
    t->first = prepare(t, &t->whole, on_whole);
    probe_call_start(t->first, t->api, t->model, probe_trial_price(t), false);
}

static void on_list(void *arg)
{
    struct probe_trial *t = arg;
    const char *text = probe_call_text(&t->list);
    struct base_buf names = {0};
    t->listed = t->list.status == 200 && t->list.why[0] == '\0' &&
                edge_listed_read(t->route->provider, text, strlen(text), &names);
    const char *model = t->model[0] == '\0' ? probe_choose_model(t->ctx, t->route, &names) : NULL;
    if (model != NULL)
        take_model(t, model);
    t->all_elsewhere = probe_all_elsewhere(t->ctx, t->route, &names);
    base_buf_close(&names);
    if (t->api != NULL)
        ask_whole(t);
    else
        on_last(t);
}

void probe_trial_init(struct probe_trial *t, const struct probe_context *ctx,
                      const struct edge_route *route, const char *model)
{
    *t = (struct probe_trial){.ctx = ctx, .route = route};
    if (model == NULL)
        model = route->wild ? route->upstream_model : route->model;
    if (model[0] != '\0')
        take_model(t, model);
}

unsigned probe_trial_paid_calls(const struct probe_trial *t)
{
    if (t->model[0] == '\0')
        return 2;
    return t->api == NULL ? 0 : probe_makes_text(t->api) ? 2 : 1;
}

void probe_trial_start(struct probe_trial *t, void (*on_end)(void *arg, struct probe_trial *t),
                       void *arg)
{
    t->on_end = on_end;
    t->arg = arg;
    if (t->api != NULL)
        ask_whole(t);
    else
        probe_call_list(prepare(t, &t->list, on_list));
}

void probe_trial_close(struct probe_trial *t)
{
    probe_call_close(&t->list);
    probe_call_close(&t->whole);
    probe_call_close(&t->other);
    probe_call_close(&t->stream);
}
