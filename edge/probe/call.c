/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/call.h"

#include "edge/dialect/body.h"
#include "edge/mirror/listed.h"
#include "edge/target/cause.h"
#include "edge/target/path.h"
#include "edge/target/request.h"
#include "edge/translate/betas.h"
#include "edge/translate/translate.h"
#include "proto/base/web_page.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

/* Its whole answer has about 300 tokens: far above the bound, and cheap if the bound is ignored. */
#define PROMPT "\"Write the numbers from 1 to 100, separated by commas: 1, 2, 3,\""

static void send_request(struct probe_call *c);

const char *probe_call_text(const struct probe_call *c)
{
    return base_buf_len(&c->answer) > 0 ? c->answer.base + c->answer.off : "";
}

bool probe_call_served(const struct probe_call *c)
{
    const struct edge_meter *m = &c->meter;
    const bool succeeded = c->status / 100 == 2 && c->why[0] == '\0' && !m->failed;
    const bool has_run = m->usage.seen || m->text_bytes > 0 || m->done || c->at_bound;
    return succeeded && (has_run || strstr(probe_call_text(c), "\"embedding\"") != NULL);
}

bool probe_call_ran_out(const struct probe_call *c)
{
    return (c->status == 400 || c->meter.failed) &&
           strstr(probe_call_text(c), "output limit was reached") != NULL;
}

bool probe_call_is_blocked(const struct probe_call *c)
{
    const char *text = probe_call_text(c);
    return base_is_block_page(c->status, text, strlen(text));
}

bool probe_call_locked_out(const struct probe_call *c)
{
    if (probe_call_is_blocked(c) || edge_api_is_retired(c->status, probe_call_text(c)))
        return false;
    if (c->status >= 401 && c->status <= 403)
        return true;
    return (c->status >= 400 || c->meter.failed) &&
           edge_kind_blames_account(probe_call_text(c), proto_str_of(c->body));
}

/* ---- the answer ---- */

static bool ends_at_bound(const char *json, size_t n)
{
    static const char *const places[] = {"/choices/0/finish_reason", "/stop_reason",
                                         "/delta/stop_reason", "/incomplete_details/reason",
                                         "/response/incomplete_details/reason"};
    static const char *const reasons[] = {"length", "max_tokens", "max_output_tokens", NULL};
    yyjson_doc *doc = edge_json_read_answer(json, n);
    bool found = false;
    for (size_t i = 0; doc != NULL && i < sizeof places / sizeof *places; i++)
        found = found || edge_json_among(yyjson_doc_ptr_get(doc, places[i]), reasons);
    yyjson_doc_free(doc);
    return found;
}

static void fail(struct probe_call *c, const char *why)
{
    (void)snprintf(c->why, sizeof c->why, "%.*s", (int)sizeof c->why - 1, why);
}

static bool on_event(void *arg, const char *data, size_t n)
{
    struct probe_call *c = arg;
    if (c->meter.failed) /* the event with the error is kept */
        return true;
    c->events++;
    (void)c->upstream->event(&c->request, &c->meter, data, n);
    c->at_bound = c->at_bound || ends_at_bound(data, n);
    base_buf_clear(&c->last_event);
    if (base_buf_add(&c->last_event, data, n) < 0)
        fail(c, "out of memory");
    return true;
}

/* Providers mislabel streams. So every answer is searched for events, and is whole if it has none. */
static void take_bytes(struct probe_call *c, struct fetch_call *up)
{
    const char *type = up->status != 0 ? fetch_field(up, "content-type") : NULL;
    if (type != NULL && strstr(type, EDGE_FRAMES_TYPE) != NULL)
        edge_frames_feed(&c->frames, &up->in, up->end == FETCH_COMPLETE);
    if (c->frames.broken)
        fail(c, "the stream has a damaged frame");
    const struct proto_str in = edge_buf_str(&up->in);
    struct base_buf passed = {0};
    if (in.n > 0 && base_buf_add(&c->answer, in.p, in.n) < 0)
        fail(c, "the answer is too large");
    if (c->upstream != NULL && c->upstream->event != NULL && up->status / 100 == 2 &&
        (edge_sse_feed(&c->sse, in.p, in.n, &passed) < 0 ||
         (up->end == FETCH_COMPLETE && edge_sse_finish(&c->sse, &passed) < 0)))
        fail(c, "out of memory");
    base_buf_close(&passed);
    base_buf_clear(&up->in);
}

static void read_answer(struct probe_call *c, const struct fetch_call *up)
{
    const struct edge_provider *provider = c->route->provider;
    const struct proto_str whole = edge_buf_str(&c->answer);
    const char *cost = fetch_field(up, provider->cost_header);
    if (edge_bedrock_lacks_path(whole))
        c->status = 404;
    if (c->events > 0) {
        base_buf_close(&c->answer);
        c->answer = c->last_event;
        c->last_event = (struct base_buf){0};
    } else if (c->upstream != NULL && c->status / 100 == 2) {
        c->upstream->answer(&c->request, &c->meter, whole.p, whole.n);
        c->at_bound = ends_at_bound(whole.p, whole.n);
    }
    if (cost != NULL && provider->trust_cost)
        edge_usage_take_cost(&c->meter.usage, cost);
    if (base_buf_add(&c->answer, "", 1) < 0)
        base_buf_clear(&c->answer);
}

static bool amend(struct probe_call *c)
{
    struct edge_amends amends;
    if (c->upstream == NULL || c->why[0] != '\0' || c->n_amended == EDGE_AMENDS_MAX ||
        probe_call_locked_out(c))
        return false;
    const char *change = edge_call_amend(&c->request, c->route, c->request.max_output, c->status,
                                         probe_call_text(c), &amends);
    if (change == NULL)
        return false;
    c->request.amends = amends;
    c->amended[c->n_amended++] = change;
    return true;
}

static void on_progress(void *arg, struct fetch_call *up)
{
    struct probe_call *c = arg;
    c->status = up->status;
    take_bytes(c, up);
    const bool runs_on =
        c->meter.text_bytes > PROBE_TEXT_MAX || (up->timed_out && c->meter.words > PROBE_WORDS_MAX);
    c->closed = runs_on && !c->meter.done;
    const bool enough = c->closed || c->meter.done || c->why[0] != '\0';
    if (!enough && up->end == FETCH_RUNNING && !up->timed_out)
        return;
    if (!enough && up->end != FETCH_COMPLETE) {
        c->timed_out = up->timed_out;
        c->unsent = up->end == FETCH_NOT_SENT;
        c->fault = up->fault;
        fail(c, up->why);
    }
    read_answer(c, up);
    fetch_free(up);
    c->fetch = NULL;
    edge_sse_close(&c->sse);
    base_buf_close(&c->frames.held);
    if (amend(c))
        send_request(c);
    else
        c->on_end(c->arg);
}

/* ---- the request ---- */

static void give_up(struct probe_call *c, const char *why)
{
    fail(c, why);
    c->on_end(c->arg);
}

static void begin_fetch(struct probe_call *c, struct fetch_request r)
{
    const struct edge_provider *provider = c->route->provider;
    c->server = provider->server;
    c->server.request_timeout_ms = MIN(c->server.request_timeout_ms, c->ctx->timeout_ms);
    c->server.refused_ms = NULL; /* the token stays, so that it is hidden if an error quotes it */
    r.server = &c->server;
    c->status = 0;
    c->meter = (struct edge_meter){.usage.may_fall = provider->kind->guesses_input,
                                   .usage.completion_is_all = provider->kind->completion_is_all};
    base_buf_close(&c->answer);
    base_buf_init(&c->answer, EDGE_LISTED_BYTES);
    edge_sse_init(&c->sse, on_event, c);
    const int rc = edge_provider_fetch(provider, c->ctx->fetcher, &r, on_progress, c, &c->fetch);
    c->no_token = rc == -ENOKEY;
    if (rc < 0)
        give_up(c, c->no_token ? "there is no token" : "out of memory");
}

static void send_request(struct probe_call *c)
{
    const struct edge_call *call = &c->request;
    /* The request has a bound, so the catalogue's limits play no part. */
    const int64_t bound = edge_call_max_output(call, c->route, c->ctx->config, 0, 0);
    struct edge_error error = {0};
    struct edge_losses losses = {0};
    struct edge_betas betas = {0};
    edge_betas_choose(&betas, call, c->route, NULL, &losses);
    base_buf_clear(&c->forwarded);
    const struct edge_translation translation = {.call = call,
                                                 .upstream = c->upstream,
                                                 .route = c->route,
                                                 .max_output = bound,
                                                 .losses = &losses};
    const bool written = c->upstream != call->dialect
                             ? edge_translate_request(&translation, &c->forwarded, &error)
                             : edge_call_edit(call, c->route, bound, &c->forwarded, &error);
    if (!written || !edge_cloud_edit(call, c->route, &betas.terms, &c->forwarded, &error)) {
        give_up(c, error.message);
        return;
    }
    if (c->upstream->has_newer_bound)
        c->member = edge_body_bound_member(call, c->route);
    const struct proto_str body =
        base_buf_len(&c->forwarded) > 0 ? edge_buf_str(&c->forwarded) : proto_str_of(c->body);
    const char *version = c->upstream->version_header;
    char at_cloud[FETCH_URL_MAX];
    const char *path =
        edge_path_at(c->route->provider, c->upstream->upstream_path,
                     edge_route_model(c->route, call->model), call->stream, at_cloud);
    begin_fetch(c, (struct fetch_request){.path = path,
                                          .body = body.p,
                                          .body_len = body.n,
                                          .whole = !call->stream,
                                          .fields = {"Content-Type: application/json", version}});
}

/* What a client would send. Returns its length. */
static size_t write_body(struct probe_call *c, const struct edge_dialect *dialect,
                         const char *model, bool stream)
{
    static const char turn[] = ",\"messages\":[{\"role\":\"user\",\"content\":" PROMPT "}],";
    static const char *const prompts[EDGE_SCHEMAS] = {
        [EDGE_SCHEMA_OTHER] = ",\"prompt\":" PROMPT ",",
        [EDGE_SCHEMA_CHAT] = turn,
        [EDGE_SCHEMA_MESSAGES] = turn,
        [EDGE_SCHEMA_RESPONSES] = ",\"input\":" PROMPT ","};
    struct proto_text t = proto_text_over(c->body, sizeof c->body);
    proto_text_put(&t, "{\"model\":");
    proto_text_json(&t, proto_str_of(model));
    if (!probe_makes_text(dialect)) {
        proto_text_put(&t, ",\"input\":\"probe\"}");
        return t.n;
    }
    const bool newer = dialect->has_newer_bound && stream;
    proto_text_put(&t, prompts[dialect->schema]);
    proto_text_json(&t, proto_str_of(newer ? "max_completion_tokens" : dialect->bound_field));
    proto_text_printf(&t, ":%d%s}", PROBE_BOUND, stream ? ",\"stream\":true" : "");
    return t.n;
}

void probe_call_start(struct probe_call *c, const struct edge_dialect *dialect, const char *model,
                      const struct edge_price *price, bool stream)
{
    struct edge_error error = {0};
    c->request.dialect = dialect;
    c->upstream = edge_dialect_upstream(dialect, c->route);
    if (!edge_call_read(&c->request, c->body, write_body(c, dialect, model, stream), &error)) {
        give_up(c, error.message);
        return;
    }
    c->allowance = edge_call_allowance(&c->request, c->route, price != NULL ? price->model : model);
    send_request(c);
}

void probe_call_list(struct probe_call *c)
{
    begin_fetch(c, edge_listed_request(c->route->provider));
}

void probe_call_close(struct probe_call *c)
{
    edge_call_close(&c->request);
    base_buf_close(&c->answer);
    base_buf_close(&c->forwarded);
    base_buf_close(&c->last_event);
}
