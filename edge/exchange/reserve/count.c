/* SPDX-License-Identifier: Apache-2.0
 * The request to a counter. Its failure is no failure of the target: no breaker hears of it, and
 * the call keeps the bound that it has without a count.
 */
#include "edge/exchange/reserve/count.h"

#include "edge/dialect/counter.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/forward.h"
#include "edge/exchange/translate.h"
#include "edge/money/hold.h"
#include "edge/target/cause.h"
#include "edge/target/gemini.h"
#include "edge/target/path.h"
#include "edge/target/request.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    RESPONSE_BYTES = 64 << 10, /* A longer response fails the count. */
    BODY_COPIES = 3, /* The body's pieces are joined, perhaps parsed, and written again. */
};

/* ---- the request ---- */

/* Notes that the target is asked. Returns false if there is no memory for the request. */
static bool begin(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    const size_t needed = http_claim_bytes(&x->room.claim) + BODY_COPIES * exchange_body_bytes(x);
    x->count.asked[x->count.n++] = (struct exchange_count){.target = exchange_target_mark(x),
                                                           .body_bytes = (int64_t)r->call.body_len};
    const struct edge_token_counter *counter = edge_counter_of(&r->call, r->route);
    if (counter == NULL || (x->ctx->memory->scarce && !http_claim_fits(&x->room.claim, needed)))
        return false;
    struct exchange_count_request *q = malloc(sizeof *q);
    if (q == NULL)
        return false;
    *q = (struct exchange_count_request){
        .counter = counter, .server = r->route->provider->server, .since_ms = uv_now(x->ctx->loop)};
    q->server.request_timeout_ms = MIN(q->server.request_timeout_ms, EXCHANGE_COUNT_MS);
    x->count.request = q;
    return true;
}

/* Returns the forwarded body, which may be in `joined`. It is empty if memory runs out. */
static struct proto_str forwarded_body(struct edge_exchange *x, struct base_buf *joined)
{
    for (size_t i = 0; i < x->pieces.n; i++)
        if (base_buf_add(joined, x->pieces.list[i].iov_base, x->pieces.list[i].iov_len) < 0)
            return proto_str_of("");
    if (x->pieces.list != NULL)
        return edge_buf_str(joined);
    if (base_buf_len(&x->forwarded) > 0)
        return edge_buf_str(&x->forwarded);
    return (struct proto_str){x->request.call.body, (uint32_t)x->request.call.body_len};
}

static bool write_request(struct edge_exchange *x, struct edge_scanner *scanner)
{
    const struct edge_request *r = &x->request;
    struct exchange_count_request *q = x->count.request;
    struct base_buf joined = {0};
    (void)scanner;
    const char *model = edge_route_model(r->route, r->call.model);
    if (q->counter->action != NULL)
        model = edge_gemini_model(r->route, r->call.model);
    const struct proto_str body = forwarded_body(x, &joined);
    const bool ok =
        body.n > 0 && edge_counter_write(q->counter, &r->call, model, body, &q->body, &q->unseen);
    q->unseen.tokens += x->bound.stored_tokens;
    base_buf_close(&joined);
    if (ok && edge_provider_signs(r->route->provider))
        proto_sha256_of(base_buf_at(&q->body), base_buf_len(&q->body), &q->body_hash);
    return ok;
}

static bool send_request(struct edge_exchange *x)
{
    char path[FETCH_URL_MAX];
    struct exchange_header_lines lines;
    struct edge_gemini_way way;
    struct exchange_count_request *q = x->count.request;
    const struct edge_route *route = x->request.route;
    const char *model = edge_route_model(route, x->request.call.model);
    struct fetch_request r = {.server = &q->server,
                              .path = q->counter->path,
                              .body = base_buf_at(&q->body),
                              .body_len = base_buf_len(&q->body),
                              .whole = true,
                              .fields = {"Content-Type: application/json"}};
    if (edge_provider_signs(route->provider))
        r.body_hash = &q->body_hash;
    exchange_pass_headers(x, &r, &lines);
    if (q->counter->action != NULL)
        edge_gemini_aim(route, x->request.call.model, q->counter->action, false, &way, &r);
    if (r.path != NULL)
        r.path = edge_path_at(route->provider, r.path, model, false, path);
    else
        r.path = edge_path_of_bedrock_count(model, path);
    const int rc =
        edge_provider_fetch(route->provider, x->ctx->fetcher, &r, x->count.on_reply, x, &q->fetch);
    sodium_memzero(way.credential, sizeof way.credential);
    if (rc < 0)
        return false;
    fetch_collect(q->fetch, RESPONSE_BYTES);
    exchange_count_room(x);
    return true;
}

void exchange_take_count(struct edge_exchange *x)
{
    const struct exchange_count_request *q = x->count.request;
    const struct edge_route *route = x->request.route;
    int64_t tokens = 0;
    if (q->fetch->end == FETCH_COMPLETE && q->fetch->status == 200)
        tokens = edge_counter_read(q->counter, edge_buf_str(&q->fetch->in));
    if (tokens > 0) {
        const int64_t unseen = edge_unseen_tokens(&q->unseen, tokens, base_buf_len(&q->body));
        x->count.asked[x->count.n - 1].tokens = tokens + unseen + route->input_overhead_tokens;
        edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_COUNTED);
    } else {
        edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_NOT_COUNTED);
        base_log_seldom(BASE_LOG_WARN, "count_failed", route->provider->name,
                        BASE_I("status", q->fetch->status), BASE_S("why", q->fetch->why), NULL);
    }
    if (x->reply.fetch == NULL)
        x->count.waited_ms += uv_now(x->ctx->loop) - q->since_ms;
    exchange_forget_count(x);
}

void exchange_forget_count(struct edge_exchange *x)
{
    struct exchange_count_request *q = x->count.request;
    if (q == NULL)
        return;
    fetch_free(q->fetch);
    base_buf_close(&q->body);
    free(q);
    x->count.request = NULL;
}

/* ---- before the call ---- */

static enum exchange_state written(struct edge_exchange *x, bool ok)
{
    if (!ok || x->client_gone || x->plan.ended || !send_request(x))
        return EX_RELEASE;
    return EX_COUNT;
}

enum exchange_state exchange_count(struct edge_exchange *x)
{
    x->count.hold = x->reserve.id;
    if (!begin(x))
        return EX_RELEASE;
    return exchange_aside(x, exchange_body_bytes(x), write_request, written);
}

bool exchange_pause_count(struct edge_exchange *x)
{
    struct exchange_count_request *q = x->count.request;
    const int status = q->fetch->status;
    if (x->state != EX_COUNT || q->repeated || (status != 429 && status != 503 && status != 529))
        return false;
    const uint64_t asked_ms =
        edge_retry_after_ms(fetch_field(q->fetch, "retry-after"),
                            fetch_field(q->fetch, "retry-after-ms"), base_wall_us() / 1000000);
    const uint64_t due_ms = uv_now(x->ctx->loop) + MAX(asked_ms, EXCHANGE_COUNT_PAUSE_MS);
    const int64_t left_ms = q->server.request_timeout_ms - (int64_t)(due_ms - q->since_ms);
    if (asked_ms > EXCHANGE_COUNT_PAUSE_MAX_MS || left_ms <= 0)
        return false;
    fetch_free(q->fetch);
    q->fetch = NULL;
    q->repeated = true;
    q->server.request_timeout_ms = left_ms;
    x->until_ms = due_ms;
    return true;
}

enum exchange_state exchange_count_again(struct edge_exchange *x)
{
    x->until_ms = 0;
    return written(x, true);
}

/* ---- beside the call, and after it ---- */

bool exchange_has_time_to_count(const struct edge_exchange *x)
{
    if (x->plan.shut_down)
        return uv_now(x->ctx->loop) < x->ctx->counts_until_ms;
    return !x->plan.ended;
}

static bool lacks_input(const struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    return !edge_answer_has_input(&t, &a);
}

bool exchange_wants_late_count(const struct edge_exchange *x)
{
    /* The client's body ends with its request. */
    if (x->request.http == NULL || x->reply.body_dropped || !exchange_has_time_to_count(x) ||
        x->permit.barred != PROTO_OK)
        return false;
    const struct edge_try t = exchange_try(x);
    return edge_try_counts_whole_input(&t) && x->bound.input_tokens > EXCHANGE_COUNT_LEAST &&
           edge_hold_may_count(&t) && exchange_body_bytes(x) <= EXCHANGE_COUNT_LATE_BYTES &&
           lacks_input(x);
}

bool exchange_count_late(struct edge_exchange *x)
{
    if (x->count.request != NULL)
        return lacks_input(x);
    if (!exchange_wants_late_count(x))
        return false;
    if (begin(x) && write_request(x, NULL) && send_request(x))
        return true;
    exchange_forget_count(x);
    return false;
}
