/* SPDX-License-Identifier: Apache-2.0
 * The beginning of an answer: whether it is a stream, and the head that a stream's client gets.
 *
 * Providers mislabel streams and whole answers, so the first bytes behind any keep-alives decide how an
 * answer is read. They do not decide what the client gets (form.h).
 *
 * A stream may begin well and then report an error. So while another target could take the call, the
 * client gets nothing until the stream shows text or usage.
 *
 * A client that has waited long gets a head and keep-alives in any case. They belong to no try, so the
 * call can still be amended or fail over. An error then ends the stream (late_answer.h).
 */
#include "edge/exchange/reply/head.h"

#include "edge/exchange/agent.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/client_retry.h"
#include "edge/exchange/reply/form.h"
#include "edge/exchange/reply/request_id.h"
#include "edge/exchange/reserve/provisional.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/withhold.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/http/server.h"

#include <stdio.h>
#include <strings.h>

enum {
    FIELDS_MAX = 8,        /* of a dialect's stream_fields */
    WAIT_MS = 5000,        /* a stream that has shown nothing is passed on after this time */
    SILENT_MS = 15000,     /* load balancers end a connection that is silent for 30 or 60 s */
    EARLY_HEAD_MS = 45000, /* a stream gets its head by then, even if no provider has answered */
    BLANKS_MAX = 1 << 16,  /* of keep-alives at the start; with more, the type decides */
};

static bool is_typed_stream(const struct edge_exchange *x)
{
    const char *type = EXCHANGE_STREAM_TYPE;
    return strncasecmp(x->reply.content_type, type, strlen(type)) == 0;
}

/* ---- to the client ---- */

static void send_head(struct edge_exchange *x, int status)
{
    char hold[PROTO_UUID_TEXT], trailer[2 * EDGE_FIELD_NAME + 2];
    const struct edge_field_names *names = &x->ctx->config->fields;
    (void)snprintf(trailer, sizeof trailer, "%s, %s", names->cost, names->receipt);
    proto_uuid_print(&x->reserve.id, hold);
    struct exchange_limit_fields limits;
    struct exchange_notices notices;
    struct http_header headers[FIELDS_MAX + 6 + EXCHANGE_NOTICES_MAX + EXCHANGE_LIMIT_FIELDS] = {
        {"content-type", is_typed_stream(x) ? x->reply.content_type : EXCHANGE_STREAM_TYPE},
        {"cache-control", "no-cache"},
        {"x-accel-buffering", "no"}}; /* nginx would collect the stream */
    size_t n = 3;
    const char *const *name = x->request.call.dialect->stream_fields;
    for (; x->state == EX_RELAY && *name != NULL && n < 3 + FIELDS_MAX; name++)
        headers[n++] = (struct http_header){*name, exchange_field(x, *name)};
    headers[n++] = (struct http_header){names->hold, x->hold.open ? hold : NULL};
    exchange_notices(x, exchange_guard_field(x), &notices);
    for (size_t i = 0; i < notices.n; i++)
        headers[n++] = notices.e[i];
    headers[n++] = (struct http_header){x->request.call.dialect->request_id,
                                        exchange_give_request_id(x, hold)};
    char max_output[EXCHANGE_NUMBER_TEXT];
    if (x->state != EX_WAIT) /* The bound of a waiting call is still open. */
        headers[n++] = (struct http_header){names->max_output, exchange_own_bound(x, max_output)};
    exchange_limit_fields(x, status, &limits);
    for (uint32_t i = 0; i < limits.n; i++)
        headers[n++] = (struct http_header){limits.e[i].name, limits.e[i].value};
    x->head.sent = true;
    x->head.written_ms = uv_now(x->ctx->loop);
    http_begin(x->request.http, status, headers, n, HTTP_LENGTH_UNKNOWN, trailer);
}

void exchange_open_stream(struct edge_exchange *x)
{
    const bool waits = x->reply.head_due_ms != 0;
    x->reply.head_due_ms = 0;
    if (!waits || x->request.http == NULL || !exchange_takes_events(x))
        return;
    x->reply.began = true;
    if (!x->head.sent)
        send_head(x, x->reply.status);
    if (base_buf_len(&x->reply.answer) > 0)
        http_write(x->request.http, base_buf_at(&x->reply.answer), base_buf_len(&x->reply.answer));
    base_buf_clear(&x->reply.answer);
}

/* Codex gives up after five minutes without an event, and a comment is none. It gets the event that
 * OpenAI sends. Other clients may refuse that one before response.created. */
static const char *keep_alive_of(const struct edge_exchange *x)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    if (dialect->schema == EDGE_SCHEMA_RESPONSES &&
        exchange_agent_of(x->request.http) == AGENT_CODEX)
        return "event: keepalive\ndata: {\"type\":\"keepalive\"}\n\n";
    if (dialect->no_comments)
        return exchange_has_first_google_sdk(x) ? "data: {}\n\n" : "\n\n";
    return x->reply.sse.has_id ? ": keep-alive\n" : ": keep-alive\n\n"; /* edge_sse_comment_end */
}

static bool needs_keep_alive(const struct edge_exchange *x, uint64_t now_ms)
{
    if (x->request.http == NULL || (x->reply.began && x->reply.sse.passing))
        return false;
    if (x->head.sent)
        return now_ms - x->head.written_ms >= SILENT_MS;
    if (x->state == EX_GUARD) /* The head tells the guard's findings, which a thread may write. */
        return false;
    return x->request.call.stream && now_ms - x->started_ms >= EARLY_HEAD_MS;
}

void exchange_keep_stream(struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (!needs_keep_alive(x, now_ms))
        return;
    if (!x->head.sent)
        send_head(x, 200);
    const char *text = keep_alive_of(x);
    http_write(x->request.http, text, strlen(text));
    x->head.written_ms = now_ms;
}

/* ---- from the provider ---- */

static void copy_field(const struct edge_exchange *x, const char *name, char *out, size_t cap)
{
    const char *value = exchange_field(x, name);
    if (value != NULL && strlen(value) < cap)
        memcpy(out, value, strlen(value) + 1);
}

void exchange_read_head(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    x->head.withheld = (struct exchange_withheld){0};
    r->status = r->fetch->status;
    r->first_byte_us = exchange_now_us();
    edge_output_head(&r->output, r->status, uv_now(x->ctx->loop));
    if (x->reply.status < 300)
        exchange_count_provisional(&x->request, &x->money.bound);
    edge_metrics_first_byte(x->ctx->metrics, x->request.route->provider,
                            r->first_byte_us - x->asked_us);
    copy_field(x, "content-type", r->content_type, sizeof r->content_type);
    if (x->request.route->provider->layout == EDGE_LAYOUT_BEDROCK) {
        copy_field(x, "x-amzn-requestid", r->request_id, sizeof r->request_id);
        r->framed = strstr(r->content_type, EDGE_FRAMES_TYPE) != NULL;
    }
    if (r->framed)
        (void)snprintf(r->content_type, sizeof r->content_type, EXCHANGE_STREAM_TYPE);
    copy_field(x, x->upstream->request_id, r->request_id, sizeof r->request_id);
    copy_field(x, "retry-after", r->retry_after, sizeof r->retry_after);
    r->mode = r->status >= 300 ? RELAY_ERROR : RELAY_UNSURE;
    if (r->mode == RELAY_UNSURE && x->request.call.stream)
        r->head_due_ms = uv_now(x->ctx->loop) + WAIT_MS;
}

/* Returns the length of the blanks and the complete comments that begin the bytes. */
static size_t keep_alive_bytes(struct proto_str in, bool *has_comment)
{
    size_t at = edge_json_skip_blanks(in.p, in.n, edge_sse_mark_bytes(in.p, in.n));
    while (at < in.n && in.p[at] == ':') {
        size_t end = at;
        while (end < in.n && in.p[end] != '\n' && in.p[end] != '\r')
            end++;
        *has_comment = true;
        if (end == in.n)
            break;
        at = edge_json_skip_blanks(in.p, in.n, end);
    }
    return at;
}

/* UNSURE: the bytes are too few. */
static enum relay_mode mode_of_bytes(const char *p, size_t n, enum relay_mode by_type)
{
    static const char *const fields[] = {"data:", "event:", "id:", "retry:"};
    if (n == 0 || p[0] == ':' || (n < strlen(EDGE_SSE_MARK) && memcmp(p, EDGE_SSE_MARK, n) == 0))
        return RELAY_UNSURE;
    if (p[0] == '{' || p[0] == '[' || p[0] == '<')
        return RELAY_ANSWER;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const size_t length = strlen(fields[i]);
        if (memcmp(p, fields[i], n < length ? n : length) == 0)
            return n < length ? RELAY_UNSURE : RELAY_STREAM;
    }
    return by_type;
}

/* A client that has its head gets the provider's first comments at once, unless it is slow. */
static void pass_comments(struct edge_exchange *x, size_t n)
{
    struct base_buf *in = &x->reply.fetch->in;
    if (!x->reply.began || x->request.http == NULL || x->upstream != x->request.call.dialect ||
        edge_provider_key_in(x->request.route->provider, base_buf_at(in), n) ||
        http_write(x->request.http, NULL, 0) >= HTTP_HIGH_WATER)
        return;
    http_write(x->request.http, base_buf_at(in), n);
    x->head.written_ms = uv_now(x->ctx->loop);
    base_buf_take(in, n);
}

void exchange_find_mode(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const struct edge_call *call = &x->request.call;
    const struct proto_str in = edge_buf_str(&r->fetch->in);
    const bool typed = is_typed_stream(x);
    const bool is_sound =
        call->dialect->media != NULL && !call->stream; /* It may begin with any bytes. */
    bool has_comment = false;
    const size_t at = is_sound ? 0 : keep_alive_bytes(in, &has_comment);
    const enum relay_mode by_type = typed || has_comment ? RELAY_STREAM : RELAY_ANSWER;
    r->mode = is_sound ? by_type : mode_of_bytes(in.p + at, in.n - at, by_type);
    if (r->mode == RELAY_UNSURE && (r->fetch->end != FETCH_RUNNING || in.n > BLANKS_MAX))
        r->mode = by_type;
    if (r->mode == RELAY_ANSWER) {
        r->head_due_ms = 0;
        if (has_comment)
            base_buf_take(&r->fetch->in, at);
        if (typed)
            (void)snprintf(r->content_type, sizeof r->content_type, "application/json");
        return;
    }
    if (r->mode == RELAY_STREAM && !r->began && r->head_due_ms == 0)
        r->head_due_ms = uv_now(x->ctx->loop) + WAIT_MS;
    /* After a failover, even the last target may refuse something that a repair can remove. */
    if ((r->mode == RELAY_STREAM || by_type == RELAY_STREAM) && !exchange_may_retry(x) &&
        !x->plan.failed)
        exchange_open_stream(x);
    if (r->mode == RELAY_UNSURE && has_comment)
        pass_comments(x, at);
}
