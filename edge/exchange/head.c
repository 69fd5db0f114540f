/* SPDX-License-Identifier: Apache-2.0
 * The beginning of an answer: whether it is a stream, and the head that a stream's client gets.
 *
 * Providers mislabel streams and whole answers, so the first bytes decide. A stream may begin well and
 * then report an error. So while another target could take the call, the client gets nothing until the
 * stream shows text or usage.
 */
#include "edge/exchange/exchange_state.h"

#include "proto/http/response.h"

#include <stdio.h>
#include <strings.h>

#define STREAM_TYPE "text/event-stream"

enum {
    FIELDS_MAX = 8,       /* of a dialect's stream_fields */
    WAIT_MS = 5000,       /* a stream that has shown nothing is passed on after this time */
    SILENT_MS = 15000,    /* load balancers end a connection that is silent for 30 or 60 s */
    BLANKS_MAX = 1 << 16, /* before the first other byte; with more, the type decides */
};

static bool is_typed_stream(const struct edge_exchange *x)
{
    return strncasecmp(x->reply.content_type, STREAM_TYPE, sizeof STREAM_TYPE - 1) == 0;
}

/* ---- to the client ---- */

static void begin_stream(struct edge_exchange *x)
{
    char hold[PROTO_UUID_TEXT], trailer[2 * EDGE_FIELD_NAME + 2];
    const struct edge_field_names *names = &x->ctx->config->fields;
    (void)snprintf(trailer, sizeof trailer, "%s, %s", names->cost, names->receipt);
    proto_uuid_print(&x->reserve.id, hold);
    struct exchange_limit_fields limits;
    struct exchange_notices notices;
    struct http_header headers[FIELDS_MAX + 5 + EXCHANGE_NOTICES_MAX + EXCHANGE_LIMIT_FIELDS] = {
        {"content-type", is_typed_stream(x) ? x->reply.content_type : STREAM_TYPE},
        {"cache-control", "no-cache"}};
    size_t n = 2;
    const char *const *name = x->request.call.dialect->stream_fields;
    for (; *name != NULL && n < 2 + FIELDS_MAX; name++)
        headers[n++] = (struct http_header){*name, exchange_field(x, *name)};
    headers[n++] = (struct http_header){names->hold, hold};
    exchange_notices(x, exchange_guard_field(x), &notices);
    for (size_t i = 0; i < notices.n; i++)
        headers[n++] = notices.e[i];
    if (x->reply.request_id[0] != '\0')
        headers[n++] =
            (struct http_header){x->request.call.dialect->request_id, x->reply.request_id};
    char max_output[EXCHANGE_NUMBER_TEXT];
    headers[n++] = (struct http_header){names->max_output, exchange_own_bound(x, max_output)};
    exchange_limit_fields(x, &limits);
    for (uint32_t i = 0; i < limits.n; i++)
        headers[n++] = (struct http_header){limits.e[i].name, limits.e[i].value};
    x->reply.began = true;
    x->reply.written_ms = uv_now(x->ctx->loop);
    http_begin(x->request.http, x->reply.status, headers, n, HTTP_LENGTH_UNKNOWN, trailer);
}

void exchange_open_stream(struct edge_exchange *x)
{
    const bool waits = x->reply.head_due_ms != 0;
    x->reply.head_due_ms = 0;
    if (!waits || x->request.http == NULL)
        return;
    begin_stream(x);
    if (base_buf_len(&x->reply.answer) > 0)
        http_write(x->request.http, base_buf_at(&x->reply.answer), base_buf_len(&x->reply.answer));
    base_buf_clear(&x->reply.answer);
}

void exchange_keep_stream(struct edge_exchange *x)
{
    const char *comment = x->request.call.dialect->no_comments ? "\n\n" : ": keep-alive\n\n";
    struct exchange_reply *r = &x->reply;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (!r->began || x->request.http == NULL || r->sse.passing ||
        now_ms - r->written_ms < SILENT_MS)
        return;
    http_write(x->request.http, comment, strlen(comment));
    r->written_ms = now_ms;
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
    r->status = r->fetch->status;
    r->first_byte_us = exchange_now_us();
    exchange_count_provisional(x);
    edge_metrics_first_byte(x->ctx->metrics, x->request.route->provider,
                            r->first_byte_us - x->asked_us);
    copy_field(x, "content-type", r->content_type, sizeof r->content_type);
    if (x->request.route->provider->layout == EDGE_LAYOUT_BEDROCK) {
        copy_field(x, "x-amzn-requestid", r->request_id, sizeof r->request_id);
        r->framed = strstr(r->content_type, EDGE_FRAMES_TYPE) != NULL;
    }
    if (r->framed)
        (void)snprintf(r->content_type, sizeof r->content_type, STREAM_TYPE);
    copy_field(x, x->upstream->request_id, r->request_id, sizeof r->request_id);
    copy_field(x, "retry-after", r->retry_after, sizeof r->retry_after);
    r->mode = r->status >= 300 ? RELAY_ERROR : RELAY_UNSURE;
    if (r->mode == RELAY_UNSURE && x->request.call.stream)
        r->head_due_ms = uv_now(x->ctx->loop) + WAIT_MS;
}

/* UNSURE: the bytes are too few. */
static enum relay_mode mode_of_bytes(const char *p, size_t n, enum relay_mode by_type)
{
    static const char *const fields[] = {"data:", "event:", "id:", "retry:", ":"};
    static const char mark[] = "\xEF\xBB\xBF";
    size_t at = 0;
    while (at < n && at < sizeof mark - 1 && p[at] == mark[at])
        at++;
    at = edge_json_skip_blanks(p, n, at);
    if (at < n && (p[at] == '{' || p[at] == '[' || p[at] == '<'))
        return RELAY_ANSWER;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const size_t length = strlen(fields[i]);
        if (memcmp(p + at, fields[i], n - at < length ? n - at : length) == 0)
            return n - at < length ? RELAY_UNSURE : RELAY_STREAM;
    }
    return by_type;
}

void exchange_find_mode(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const struct edge_call *call = &x->request.call;
    const struct proto_str in = edge_buf_str(&r->fetch->in);
    const bool typed = is_typed_stream(x);
    const enum relay_mode by_type = typed ? RELAY_STREAM : RELAY_ANSWER;
    /* Sound can begin with any bytes. */
    r->mode = call->dialect->media != NULL && !call->stream ? by_type
                                                            : mode_of_bytes(in.p, in.n, by_type);
    if (r->mode == RELAY_UNSURE && (r->fetch->end != FETCH_RUNNING || in.n > BLANKS_MAX))
        r->mode = by_type;
    if (r->mode == RELAY_ANSWER) {
        r->head_due_ms = 0;
        if (typed)
            (void)snprintf(r->content_type, sizeof r->content_type, "application/json");
        return;
    }
    if (r->mode == RELAY_STREAM && !r->began && r->head_due_ms == 0)
        r->head_due_ms = uv_now(x->ctx->loop) + WAIT_MS;
    /* After a failover, even the last target may refuse something that a repair can remove. */
    if ((r->mode == RELAY_STREAM || typed) && !exchange_may_retry(x) && !x->plan.failed)
        exchange_open_stream(x);
}
