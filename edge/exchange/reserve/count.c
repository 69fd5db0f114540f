/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/count.h"

#include "edge/dialect/counter.h"
#include "edge/target/cause.h"
#include "edge/target/gemini.h"
#include "edge/target/path.h"
#include "edge/target/request.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

enum { RESPONSE_BYTES = 64 << 10 }; /* A longer response fails the count. */

struct exchange_count_request {
    const struct edge_token_counter *counter;
    struct fetch_server server; /* The provider's, with the count's deadline. */
    struct fetch_call *fetch;
    struct base_buf body;
    struct proto_hash body_hash;
    struct edge_unseen unseen;
    bool repeated;
};

bool exchange_counter_begin(struct exchange_counter *c, const struct edge_request *r,
                            uint64_t now_ms)
{
    const struct edge_token_counter *counter = edge_counter_of(&r->call, r->route);
    if (counter == NULL)
        return false;
    struct exchange_count_request *q = malloc(sizeof *q);
    if (q == NULL)
        return false;
    *q = (struct exchange_count_request){.counter = counter, .server = r->route->provider->server};
    q->server.request_timeout_ms = MIN(q->server.request_timeout_ms, EXCHANGE_COUNT_MS);
    c->request = q;
    c->since_ms = now_ms;
    return true;
}

bool exchange_counter_write(struct exchange_counter *c, const struct edge_request *r,
                            struct proto_str body, int64_t stored_tokens)
{
    struct exchange_count_request *q = c->request;
    const char *model = edge_route_model(r->route, r->call.model);
    if (q->counter->action != NULL)
        model = edge_gemini_model(r->route, r->call.model);
    if (!edge_counter_write(q->counter, &r->call, model, body, &q->body, &q->unseen))
        return false;
    q->unseen.tokens += stored_tokens;
    if (edge_provider_signs(r->route->provider))
        proto_sha256_of(base_buf_at(&q->body), base_buf_len(&q->body), &q->body_hash);
    return true;
}

bool exchange_counter_send(struct exchange_counter *c, struct fetcher *fetcher,
                           const struct edge_request *r, const struct fetch_request *request)
{
    char path[FETCH_URL_MAX];
    struct edge_gemini_way way;
    struct exchange_count_request *q = c->request;
    const struct edge_provider *provider = r->route->provider;
    const char *model = edge_route_model(r->route, r->call.model);
    struct fetch_request sent = *request;
    sent.server = &q->server;
    sent.path = q->counter->path;
    sent.body = base_buf_at(&q->body);
    sent.body_len = base_buf_len(&q->body);
    sent.whole = true;
    if (edge_provider_signs(provider))
        sent.body_hash = &q->body_hash;
    if (q->counter->action != NULL)
        edge_gemini_aim(r->route, r->call.model, q->counter->action, false, &way, &sent);
    if (sent.path != NULL)
        sent.path = edge_path_at(provider, sent.path, model, false, path);
    else
        sent.path = edge_path_of_bedrock_count(model, path);
    const int rc = edge_provider_fetch(provider, fetcher, &sent, c->on_reply, c->arg, &q->fetch);
    sodium_memzero(way.credential, sizeof way.credential);
    if (rc < 0)
        return false;
    fetch_collect(q->fetch, RESPONSE_BYTES);
    return true;
}

bool exchange_counter_pause(struct exchange_counter *c, uint64_t now_ms, uint64_t *due_ms)
{
    struct exchange_count_request *q = c->request;
    const int status = q->fetch->status;
    if (q->repeated || (status != 429 && status != 503 && status != 529))
        return false;
    const uint64_t asked_ms =
        edge_retry_after_ms(fetch_field(q->fetch, "retry-after"),
                            fetch_field(q->fetch, "retry-after-ms"), base_wall_us() / 1000000);
    const uint64_t again_ms = now_ms + MAX(asked_ms, EXCHANGE_COUNT_PAUSE_MS);
    const int64_t left_ms = q->server.request_timeout_ms - (int64_t)(again_ms - c->since_ms);
    if (asked_ms > EXCHANGE_COUNT_PAUSE_MAX_MS || left_ms <= 0)
        return false;
    fetch_free(q->fetch);
    q->fetch = NULL;
    q->repeated = true;
    q->server.request_timeout_ms = left_ms;
    *due_ms = again_ms;
    return true;
}

int64_t exchange_counter_take(struct exchange_counter *c, const struct edge_route *route,
                              struct edge_metrics *metrics)
{
    const struct exchange_count_request *q = c->request;
    int64_t tokens = 0;
    if (q->fetch->end == FETCH_COMPLETE && q->fetch->status == 200)
        tokens = edge_counter_read(q->counter, edge_buf_str(&q->fetch->in));
    if (tokens > 0) {
        tokens += edge_unseen_tokens(&q->unseen, tokens, base_buf_len(&q->body));
        tokens += route->input_overhead_tokens;
        edge_metrics_hold(metrics, EDGE_HOLD_COUNTED);
    } else {
        const char *why = q->fetch->why;
        if (q->fetch->end == FETCH_RUNNING && !q->fetch->timed_out)
            why = "the client could not wait longer for the count";
        edge_metrics_hold(metrics, EDGE_HOLD_NOT_COUNTED);
        base_log_seldom(BASE_LOG_WARN, "count_failed", route->provider->name,
                        BASE_I("status", q->fetch->status), BASE_S("why", why), NULL);
    }
    exchange_counter_close(c);
    return MAX(tokens, 0);
}

void exchange_counter_close(struct exchange_counter *c)
{
    struct exchange_count_request *q = c->request;
    if (q == NULL)
        return;
    fetch_free(q->fetch);
    base_buf_close(&q->body);
    free(q);
    c->request = NULL;
}

size_t exchange_counter_memory(const struct exchange_counter *c)
{
    return c->request != NULL ? c->request->body.end : 0;
}
