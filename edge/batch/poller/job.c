/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/job.h"

#include "edge/dialect/json.h"
#include "edge/mirror/factor.h"
#include "edge/money/floor_row.h"
#include "edge/target/request.h"
#include "proto/base/clock.h"
#include "proto/base/format.h"
#include "proto/base/log.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#define STUCK_US INT64_C(93600000000) /* 26 hours: providers end a batch after 24 */
enum { DOWNLOAD_MS = 4 * 3600 * 1000, WHY_BYTES = 320 };

#define X(name) #name,
struct edge_counter poller_polls = {"holdfast_edge_batch_polls_total", "Batch polls, by outcome.",
                                    "end", .values = {POLLER_ENDS(X)}};
#undef X
struct edge_counter poller_stuck_polls = {
    .name = "holdfast_edge_batch_stuck_polls_total",
    .help = "Polls that left a batch unsettled although it is more than 26 hours old."};

/* ---- life ---- */

struct poller_job *poller_job_new(struct poller *p, struct proto_str row)
{
    struct poller_job *j = calloc(1, sizeof *j + row.n);
    if (j == NULL)
        return NULL;
    memcpy(j->bytes, row.p, row.n);
    struct proto_reader r = proto_reader_over(j->bytes, row.n);
    if (!proto_batch_row_get(&r, &j->row)) {
        free(j);
        return NULL;
    }
    (void)snprintf(j->id, sizeof j->id, "%.*s", (int)j->row.id.n,
                   j->row.id.n > 0 ? j->row.id.p : "");
    j->poller = p;
    j->generation = edge_generation_take(p->ctx->view->generation);
    j->begun_us = base_wall_us();
    base_buf_init(&j->candidates, POLLER_ANSWER_MAX);
    LIST_INSERT_HEAD(&p->jobs, j, link);
    p->service->jobs++;
    return j;
}

void poller_job_log(const struct poller_job *j, bool warns, const char *event, const char *text)
{
    const struct proto_printed org = proto_uuid_string(&j->row.org);
    const struct proto_printed hold = proto_uuid_string(&j->row.hold);
    if (warns)
        base_log_seldom(BASE_LOG_WARN, event, text, BASE_S("org", org.text),
                        BASE_I("batch", j->row.batch), BASE_S("hold", hold.text), NULL);
    else
        base_log(BASE_LOG_INFO, event, BASE_S("org", org.text), BASE_I("batch", j->row.batch),
                 BASE_S("hold", hold.text), BASE_S("detail", text), NULL);
}

void poller_job_end(struct poller_job *j, enum poller_end end)
{
    if ((end == POLLER_waiting || end == POLLER_failed) && !j->poller->service->draining &&
        base_wall_us() - j->row.created_us > STUCK_US) {
        poller_stuck_polls.n[0]++;
        poller_job_log(j, true, "batch_stuck",
                       "it is not settled after 26 hours; after 7 days its hold is unconfirmed");
    }
    poller_polls.n[end]++;
    fetch_free(j->fetch);
    poller_results_close(&j->results);
    base_buf_close(&j->candidates);
    edge_generation_release(j->generation);
    LIST_REMOVE(j, link);
    j->poller->service->jobs--;
    free(j);
}

void poller_job_fail(struct poller_job *j, const char *why, ...)
{
    char text[WHY_BYTES];
    BASE_FORMAT(text, sizeof text, why);
    poller_job_log(j, true, "batch_poll_failed", text);
    poller_job_end(j, POLLER_failed);
}

/* ---- the ledger ---- */

static void on_ledger(void *arg, const struct ledger_answer *a)
{
    struct poller_job *j = arg;
    if (j->poller->service->draining) {
        poller_job_end(j, POLLER_waiting);
        return;
    }
    if (a->outcome != LEDGER_ANSWERED) {
        poller_job_fail(j, "the ledger has not answered: %s", a->detail);
        return;
    }
    const unsigned code = a->result != NULL ? a->result->code : a->answer->code;
    if (code == PROTO_OK || (code == PROTO_NOT_FOUND && a->result == NULL))
        j->told(j, a);
    else if (code == PROTO_BATCH_TAKEN || code == PROTO_HOLD_CLOSED)
        poller_job_end(j, POLLER_taken);
    else
        poller_job_fail(j, "the ledger refuses: %s", proto_code_text(code));
}

void poller_job_send(struct poller_job *j, struct proto_command *c, poller_told *told)
{
    c->head.org = j->row.org;
    j->told = told;
    if (!edge_service_submit(j->poller->service, c, on_ledger, j))
        poller_job_fail(j, "too many requests wait for the ledger");
}

void poller_job_ask(struct poller_job *j, struct proto_query *q, poller_told *told)
{
    j->told = told;
    if (!edge_service_ask(j->poller->service, q, on_ledger, j))
        poller_job_fail(j, "too many requests wait for the ledger");
}

static void on_settled(struct poller_job *j, const struct ledger_answer *a)
{
    const uint8_t flags = a->result->flags;
    if (j->id[0] == '\0') {
        poller_job_log(j, false, "batch_absent",
                       "the provider has not created it; nothing is charged");
        poller_job_end(j, POLLER_absent);
        return;
    }
    if ((flags & PROTO_FLAG_ESTIMATED) != 0)
        poller_job_log(j, true, "batch_estimated",
                       "some answers have no report of usage, or no price");
    if ((flags & PROTO_FLAG_OVERRUN) != 0)
        poller_job_log(j, true, "batch_overrun", "it cost more than was held");
    poller_job_log(j, false, "batch_settled", j->id);
    poller_job_end(j, POLLER_settled);
}

void poller_job_settle(struct poller_job *j)
{
    uint8_t room[PROTO_BATCH_GROUPS_BYTES];
    struct proto_command c = {.head.kind = PROTO_CMD_batch_settle};
    struct proto_batch_settle *s = &c.body.batch_settle;
    *s = (struct proto_batch_settle){
        .hold = j->row.hold, .id = j->row.id, .provider = j->row.provider, .status = 502};
    if (j->id[0] != '\0') {
        poller_results_settle(&j->results, j->remote.billed, room, s);
        edge_uncounted_tell(&j->results.uncounted, j->provider->name, "");
        s->status = j->remote.failed ? 400 : 200;
    }
    poller_job_send(j, &c, on_settled);
}

/* ---- floors ---- */

/* Returns the model's target at the batch's provider, if it still has the batch's row and factor. */
static const struct edge_route *find_route(const struct poller_job *j, const char *model)
{
    const struct edge_context *ctx = j->poller->ctx;
    for (const struct edge_route *r = edge_targets_route(ctx->view->targets, model); r != NULL;
         r = r->next) {
        const struct edge_price *row = edge_prices_row(ctx->prices, r, model);
        if (strcmp(r->provider->name, j->provider->name) == 0 && row != NULL &&
            proto_str_eq(proto_str_of(row->model), j->row.price) &&
            edge_route_factor(ctx->prices, r, model, row->model) == j->row.factor_ppm)
            return r;
    }
    return NULL;
}

/* The poller does not know the batch's root key, so a redirect counts for all keys. */
static void on_line(void *arg, const struct edge_meter *meter, const struct proto_units *units,
                    struct poller_group *group)
{
    const struct poller_job *j = arg;
    const struct edge_context *ctx = j->poller->ctx;
    char model[PROTO_NAME_MAX + 1];
    (void)snprintf(model, sizeof model, "%.*s", (int)j->row.model.n,
                   j->row.model.n > 0 ? j->row.model.p : "");
    const struct edge_floor_calls calls = {.prices = ctx->prices,
                                           .redirects = edge_billed_redirects(ctx->billed),
                                           .route = find_route(j, model),
                                           .model = model,
                                           .caller = EDGE_REDIRECT_FOR_ALL,
                                           .now_ms = uv_now(ctx->loop)};
    if (calls.route == NULL)
        return;
    const struct edge_price *price = edge_prices_row(ctx->prices, calls.route, model);
    const struct edge_price *floor = edge_floor_row(&calls, edge_floor_told(meter));
    int64_t nanos = edge_units_cost(price, PROTO_CLASS_batch, units);
    group->nanos = edge_sum(group->nanos, nanos);
    if (floor != NULL && edge_floor_is_above(price, floor, units))
        nanos = edge_floor_cost(price, floor, PROTO_CLASS_batch, units);
    if (floor != NULL)
        edge_floor_note(&calls, edge_floor_told(meter));
    group->due_nanos = edge_sum(group->due_nanos, nanos);
}

/* ---- the provider ---- */

/* Ends the job if the call has failed. No text of the provider is logged: it may quote the key. */
static bool has_failed(struct poller_job *j, const struct fetch_call *call)
{
    if (call->status != 0 && call->status != 200)
        poller_job_fail(j, "provider %s answers with status %d", j->provider->name, call->status);
    else if (call->too_large)
        poller_job_fail(j, "provider %s answers with more than 8 MiB", j->provider->name);
    else if (call->timed_out || (call->end != FETCH_RUNNING && call->end != FETCH_COMPLETE))
        poller_job_fail(j, "provider %s: %s", j->provider->name, call->why);
    else
        return false;
    return true;
}

static void on_answer(void *arg, struct fetch_call *call)
{
    struct poller_job *j = arg;
    if (has_failed(j, call))
        return;
    yyjson_doc *doc = edge_json_read_answer(edge_buf_str(&call->in).p, base_buf_len(&call->in));
    fetch_free(call);
    j->fetch = NULL;
    j->read(j, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
}

static void on_results(void *arg, struct fetch_call *call)
{
    struct poller_job *j = arg;
    if (has_failed(j, call))
        return;
    poller_results_add(&j->results, edge_buf_str(&call->in).p, base_buf_len(&call->in));
    base_buf_clear(&call->in);
    if (call->end != FETCH_COMPLETE)
        return;
    fetch_free(call);
    j->fetch = NULL;
    poller_results_end(&j->results);
    /* A page of a proxy or a firewall must not be charged as answers without reports. */
    const bool rightly_empty = j->results.lines == 0 && j->remote.billed == 0;
    if (j->results.broken == j->results.lines && !rightly_empty)
        poller_job_fail(j, "provider %s sends no results", j->provider->name);
    else
        j->then(j);
}

static void start(struct poller_job *j, bool post, const char *path)
{
    const struct fetch_request request = {
        .server = &j->server,
        .method = post ? NULL : "GET",
        .path = path,
        .body = post ? "" : NULL,
        .fields = {"Content-Type:", j->api->dialect->version_header}};
    j->server = j->provider->server;
    if (j->read == NULL)
        j->server.request_timeout_ms = MAX(j->server.request_timeout_ms, DOWNLOAD_MS);
    const int rc = edge_provider_fetch(j->provider, j->poller->ctx->fetcher, &request,
                                       j->read != NULL ? on_answer : on_results, j, &j->fetch);
    if (rc < 0)
        poller_job_fail(j, "provider %s: %s", j->provider->name,
                        rc == -ENOKEY ? "there is no token for it" : "out of memory");
    else if (j->read != NULL)
        fetch_collect(j->fetch, POLLER_ANSWER_MAX);
}

void poller_job_fetch(struct poller_job *j, bool post, const char *rest, poller_read *read)
{
    char path[FETCH_URL_MAX];
    (void)snprintf(path, sizeof path, "%s%s%s%s", j->api->path, j->id[0] != '\0' ? "/" : "", j->id,
                   rest);
    j->read = read;
    start(j, post, path);
}

/* Anthropic's results_url is not followed: the key goes only to the provider's base_url. */
void poller_job_download(struct poller_job *j, const struct poller_remote *of, poller_step *then)
{
    char path[FETCH_URL_MAX];
    if (!edge_prices_loaded(j->poller->ctx->prices)) { /* The lines would miss their floors. */
        poller_job_end(j, POLLER_waiting);
        return;
    }
    if (!j->api->has_files)
        (void)snprintf(path, sizeof path, "%s/%s/results", j->api->path, of->id);
    else
        (void)snprintf(path, sizeof path, "/files/%s/content",
                       j->results.kind != NULL ? of->errors : of->output);
    if (j->results.kind == NULL) {
        poller_results_close(&j->results);
        poller_results_init(&j->results, j->dialect, &j->row);
        j->results.on_line = on_line;
        j->results.arg = j;
    }
    j->read = NULL;
    j->then = then;
    start(j, false, path);
}
