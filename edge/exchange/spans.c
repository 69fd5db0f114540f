/* SPDX-License-Identifier: Apache-2.0
 * What OpenTelemetry is told of a call (F73): one span for the call, and below it one for each try,
 * by the conventions for GenAI. Only tries have tokens, so that a sum counts them once. No span has
 * a text of the call, nor an error's message, which may quote one.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/report.h"
#include "edge/exchange/span_names.h"
#include "proto/base/clock.h"
#include "proto/base/random.h"
#include "proto/http/request.h"

#include <stdio.h>
#include <stdlib.h>

struct exchange_trace {
    struct trace_parent parent; /* of the call's span */
    uint8_t id[TRACE_SPAN_ID_BYTES];
    const char *method; /* static text */
    uint64_t started_us;
    int64_t utc_us; /* added to a time of exchange_now_us */
    struct trace_names *names;
    struct {
        uint64_t sent_us, ended_us; /* 0: no try waits for its span */
        uint16_t status;
        bool settles;
        uint8_t source; /* enum proto_cost_source */
        struct proto_units units;
        int64_t held_nanos; /* The exchange sets its own figure to 0 when the ledger decides. */
        struct edge_summary summary;
    } try;
};

static bool is_sampled(const struct edge_otel_config *config, const struct trace_parent *parent)
{
    uint32_t lot; /* the end of a trace's id is random, and all edges see the same */
    if (parent->has_span && config->obey_client)
        return parent->sampled;
    memcpy(&lot, parent->trace + TRACE_ID_BYTES - sizeof lot, sizeof lot);
    return lot % 100 < config->sample_percent;
}

void exchange_trace_begin(struct edge_exchange *x)
{
    const struct http_request *req = x->request.http;
    struct trace_parent parent;
    if (x->ctx->exporter == NULL)
        return;
    if (!trace_parent_read(http_request_header(req, "traceparent"),
                           http_request_header(req, "tracestate"), &parent))
        base_random(parent.trace, sizeof parent.trace);
    x->trace = is_sampled(&x->ctx->config->otel, &parent) ? malloc(sizeof *x->trace) : NULL;
    if (x->trace == NULL)
        return;
    const uint64_t now_us = exchange_now_us();
    *x->trace = (struct exchange_trace){.parent = parent,
                                        .method = http_request_method_name(req),
                                        .started_us = now_us,
                                        .utc_us = base_wall_us() - (int64_t)now_us};
    base_random(x->trace->id, sizeof x->trace->id);
}

/* ---- what both spans have ---- */

static void put_id(struct otlp_message *m, const char *key, const struct proto_uuid *id)
{
    char text[PROTO_UUID_TEXT];
    proto_uuid_print(id, text);
    otlp_text(m, key, proto_uuid_none(id) ? NULL : text);
}

static void put_cost(struct otlp_message *m, const char *of_nanos, const char *of_dollars,
                     int64_t nanos)
{
    otlp_int(m, of_nanos, nanos);
    otlp_double(m, of_dollars, (double)nanos / 1e9);
}

/* code: may be NULL. */
static void put_error(struct otlp_message *m, const char *code, int status)
{
    char number[EXCHANGE_NUMBER_TEXT];
    (void)snprintf(number, sizeof number, "%d", status);
    otlp_text(m, "error.type", code != NULL ? code : number);
}

static void put_callers(struct otlp_message *m, const struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    put_id(m, "holdfast.org", proto_uuid_none(&x->org) ? &x->room.org : &x->org);
    otlp_text(m, "holdfast.key", r->public_part);
}

/* Returns NULL if memory runs out. */
static struct trace_names *find_names(const struct edge_exchange *x)
{
    struct exchange_trace *t = x->trace;
    if (t->names != NULL)
        return t->names;
    t->names = trace_names_new(x->ctx->exporter, &x->request);
    if (t->names != NULL)
        trace_names_ask(t->names, x->ctx->ledger, &x->request);
    return t->names;
}

static void export_span(const struct edge_exchange *x, struct otlp_message *m)
{
    struct trace_names *names = find_names(x);
    if (names != NULL)
        trace_names_export(names, m);
}

/* ---- a try ---- */

/* An API that the conventions do not know is named by the end of its path. */
static const char *operation_of(const struct edge_dialect *dialect)
{
    if (dialect->operation != NULL)
        return dialect->operation;
    const char *verb = strrchr(dialect->path, ':');
    return (verb != NULL ? verb : strrchr(dialect->path, '/')) + 1;
}

static const char *provider_of(const struct edge_provider *provider)
{
    const struct edge_provider_kind *kind = provider->kind;
    if (kind->generic)
        return provider->name;
    return kind->trace_name != NULL ? kind->trace_name : kind->name;
}

static void put_request(struct otlp_message *m, const struct edge_exchange *x, const char *model)
{
    const struct edge_provider *provider = x->request.route->provider;
    otlp_text(m, "gen_ai.provider.name", provider_of(provider));
    otlp_text(m, "gen_ai.request.model", model);
    otlp_bool(m, "gen_ai.request.stream", x->request.call.stream);
    if (x->request.call.bounds_output && x->money.bound.max_output > 0)
        otlp_int(m, "gen_ai.request.max_tokens", x->money.bound.max_output);
    if (x->request.call.choices > 1)
        otlp_int(m, "gen_ai.request.choice.count", x->request.call.choices);
    otlp_text(m, "holdfast.provider", provider->name);
    otlp_text(m, "server.address", provider->url.host);
    otlp_int(m, "server.port", provider->url.port);
}

/* The conventions ask for "error" in place of a finish reason that a failure has kept away. */
static void put_response(struct otlp_message *m, const struct edge_exchange *x, bool failed)
{
    const struct edge_summary *s = &x->trace->try.summary;
    const int64_t missed = failed && x->request.call.bounds_output ? x->request.call.choices : 0;
    const char *reasons[EDGE_SUMMARY_CHOICES];
    size_t n = 0;
    if (edge_provider_key_in(x->request.route->provider, (const char *)s, sizeof *s))
        return;
    otlp_text(m, "gen_ai.response.id", s->id);
    otlp_text(m, "gen_ai.response.model", s->model);
    for (; n < EDGE_SUMMARY_CHOICES && (s->reasons[n][0] != '\0' || (int64_t)n < missed); n++)
        reasons[n] = s->reasons[n][0] != '\0' ? s->reasons[n] : "error";
    if (n > 0)
        otlp_texts(m, "gen_ai.response.finish_reasons", reasons, n);
}

static void put_usage(struct otlp_message *m, const struct proto_units *u)
{
    const int64_t written = u->n[PROTO_UNIT_cache_write] + u->n[PROTO_UNIT_cache_write_1h];
    const struct {
        const char *key;
        int64_t n;
    } parts[] = {
        {"gen_ai.usage.cache_read.input_tokens",
         u->n[PROTO_UNIT_cache_read] + u->n[PROTO_UNIT_audio_cache_read]},
        {"gen_ai.usage.cache_write.input_tokens", written},
        {"gen_ai.usage.cache_creation.input_tokens", written}, /* This is the former name. */
        {"gen_ai.usage.reasoning.output_tokens", u->n[PROTO_UNIT_reasoning]},
    };
    otlp_int(m, "gen_ai.usage.input_tokens", edge_units_input(u));
    otlp_int(m, "gen_ai.usage.output_tokens", edge_units_output(u));
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (parts[i].n > 0)
            otlp_int(m, parts[i].key, parts[i].n);
}

static void put_settlement(struct otlp_message *m, const struct edge_exchange *x)
{
    static const char *const sources[] = {[PROTO_COST_USAGE] = "usage",
                                          [PROTO_COST_PROVIDER] = "provider",
                                          [PROTO_COST_ESTIMATE] = "estimate",
                                          [PROTO_COST_HOLD] = "estimate"};
    const struct exchange_trace *t = x->trace;
    put_id(m, "holdfast.hold", &x->reserve.id);
    otlp_int(m, "holdfast.held_nanos", t->try.held_nanos);
    otlp_text(m, "holdfast.settlement",
              !x->hold.decided           ? "pending"
              : x->hold.code != PROTO_OK ? proto_code_name(x->hold.code)
              : t->try.settles           ? "settled"
                                         : "released");
    if (t->try.settles) {
        otlp_text(m, "holdfast.cost_source", sources[t->try.source]);
        put_usage(m, &t->try.units);
    }
    if (!x->hold.decided)
        return;
    otlp_int(m, "holdfast.ledger_index", (int64_t)x->hold.index);
    put_cost(m, "holdfast.cost_nanos", "holdfast.cost_usd", x->hold.charged_nanos);
}

void exchange_trace_sending(struct edge_exchange *x)
{
    if (x->trace == NULL)
        return;
    (void)find_names(x); /* By the end of the call, its child key may be revoked. */
    x->trace->try.summary = (struct edge_summary){0};
    x->reply.meter.summary = &x->trace->try.summary;
}

void exchange_trace_ending(struct edge_exchange *x, const struct proto_command *c, uint64_t now_us)
{
    const struct proto_settle *s = &c->body.settle;
    struct exchange_trace *t = x->trace;
    if (t == NULL)
        return;
    t->try.sent_us = x->reply.sent_us;
    t->try.ended_us = now_us;
    t->try.held_nanos = x->hold.held_nanos;
    t->try.settles = c->head.kind == PROTO_CMD_settle;
    t->try.status = t->try.settles ? s->status : c->body.release.status;
    t->try.source = t->try.settles ? s->source : 0;
    t->try.units = (struct proto_units){{0}};
    for (uint32_t i = 0; t->try.settles && i < s->units.n; i++)
        t->try.units.n[s->units.e[i].unit] = s->units.e[i].n;
}

void exchange_trace_try(struct edge_exchange *x)
{
    struct exchange_trace *t = x->trace;
    if (t == NULL || t->try.sent_us == 0)
        return;
    const char *operation = operation_of(x->request.call.dialect);
    const char *model = edge_route_model(x->request.route, x->plan.ran);
    const bool failed = t->try.status >= 400 || x->reply.meter.failed;
    struct trace_parent parent = t->parent;
    uint8_t id[TRACE_SPAN_ID_BYTES];
    char name[2 * PROTO_NAME_MAX];
    struct otlp_message m;
    memcpy(parent.span, t->id, sizeof parent.span);
    parent.has_span = true;
    base_random(id, sizeof id);
    (void)snprintf(name, sizeof name, "%s %s", operation, model);
    otlp_span_begin(&m, &(struct otlp_span){&parent, id, name, OTLP_CLIENT,
                                            t->utc_us + (int64_t)t->try.sent_us,
                                            t->utc_us + (int64_t)t->try.ended_us, failed});
    otlp_text(&m, "gen_ai.operation.name", operation);
    put_request(&m, x, model);
    put_response(&m, x, failed);
    put_callers(&m, x);
    otlp_int(&m, "holdfast.try", x->plan.tries);
    if (x->reply.status != 0)
        otlp_int(&m, "http.response.status_code", x->reply.status);
    if (x->request.call.stream && x->reply.first_byte_us > t->try.sent_us)
        otlp_double(&m, "gen_ai.response.time_to_first_chunk",
                    (double)(x->reply.first_byte_us - t->try.sent_us) / 1e6);
    if (x->reply.status >= 400)
        put_error(&m, NULL, x->reply.status);
    else if (t->try.status >= 400 && x->finish != FINISH_STREAM)
        put_error(&m, x->error.code, t->try.status);
    else if (failed)
        put_error(&m, "provider_error", t->try.status);
    put_settlement(&m, x);
    export_span(x, &m);
    t->try.sent_us = 0;
}

/* ---- the call ---- */

static void put_decision(struct otlp_message *m, const struct edge_exchange *x)
{
#define X(name) [EDGE_CEILING_##name] = #name,
    static const char *const ceilings[EDGE_CEILING_COUNT] = {EDGE_CEILINGS(X)};
#undef X
    const bool held = !proto_uuid_none(&x->org);
    const bool refused = x->refusal.code != PROTO_OK || x->error.ceiling != EDGE_CEILING_none;
    otlp_text(m, "holdfast.decision",
              !held                                ? (refused ? "refused" : "none")
              : x->hold.downgraded_from[0] != '\0' ? "downgraded"
                                                   : "held");
    otlp_text(m, "holdfast.ceiling", ceilings[x->error.ceiling]);
    otlp_text(m, "holdfast.guardrail", exchange_guard_field(x));
    if (x->refusal.code != PROTO_OK)
        otlp_text(m, "holdfast.refusal", proto_code_name(x->refusal.code));
    if (held || x->refusal.logged) {
        put_id(m, "holdfast.hold", &x->reserve.id);
        otlp_int(m, "holdfast.ledger_index",
                 (int64_t)(held ? x->hold.index : x->error.ledger_index));
    }
    otlp_int(m, "holdfast.tries", x->plan.tries);
    if (!x->hold.pending)
        put_cost(m, "holdfast.total_nanos", "holdfast.total_usd",
                 x->plan.charged_nanos + x->hold.charged_nanos);
}

void exchange_trace_end(struct edge_exchange *x)
{
    struct exchange_trace *t = x->trace;
    if (t == NULL)
        return;
    const char *route = x->request.call.dialect->path;
    const int status = x->finish == FINISH_ERROR ? x->error.status : x->reply.status;
    const bool early = x->finish == FINISH_CUT || x->finish == FINISH_BROKEN;
    char name[PROTO_NAME_MAX];
    struct otlp_message m;
    (void)snprintf(name, sizeof name, "%s %s", t->method, route);
    /* By the conventions, a refusal is no failure of a server. */
    otlp_span_begin(&m, &(struct otlp_span){&t->parent, t->id, name, OTLP_SERVER,
                                            t->utc_us + (int64_t)t->started_us,
                                            t->utc_us + (int64_t)exchange_now_us(),
                                            status >= 500 || x->finish == FINISH_BROKEN});
    otlp_text(&m, "http.request.method", t->method);
    otlp_text(&m, "http.route", route);
    if (status != 0)
        otlp_int(&m, "http.response.status_code", status);
    if (status >= 400 || early)
        put_error(&m, x->finish == FINISH_ERROR || early ? x->error.code : NULL, status);
    if (x->client_gone)
        otlp_bool(&m, "holdfast.client_left", true);
    otlp_text(&m, "gen_ai.request.model", x->request.asked);
    otlp_text(&m, "holdfast.model", x->plan.ran);
    put_callers(&m, x);
    put_decision(&m, x);
    export_span(x, &m);
    trace_names_release(t->names);
    free(t);
}
