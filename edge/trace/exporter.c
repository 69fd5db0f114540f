/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/trace/exporter.h"

#include "proto/base/log.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

enum {
    GATHER_MS = 500,           /* a span waits so long for others, */
    GATHER_BYTES = 256 * 1024, /* ... unless there are so many */
    PAUSE_MS = 1000,           /* before the second try; it doubles */
    RETRY_AFTER_MAX_S = 30,
};

enum span_end { SPAN_SENT, SPAN_FAILED, SPAN_DROPPED };
struct edge_counter trace_spans = {"holdfast_edge_spans_total", "OpenTelemetry spans, by outcome.",
                                   "end", .values = {"sent", "failed", "dropped"}};

struct spans {
    struct base_buf bytes;
    unsigned n;
    uint64_t due_ms;
};

struct trace_exporter {
    const struct edge_otel_config *config;
    uv_loop_t *loop;
    struct fetcher *fetcher;
    char host[HOST_NAME_MAX + 1];
    struct spans waiting;
    struct spans request;    /* with its head */
    unsigned tries;          /* of the request */
    struct fetch_call *call; /* NULL: no try is under way */
    bool ending;
};

struct trace_exporter *trace_exporter_new(const struct edge_otel_config *config, uv_loop_t *loop,
                                          struct fetcher *fetcher)
{
    struct trace_exporter *e = calloc(1, sizeof *e);
    if (e == NULL)
        return NULL;
    *e = (struct trace_exporter){.config = config, .loop = loop, .fetcher = fetcher};
    (void)gethostname(e->host, sizeof e->host - 1); /* else it stays empty */
    base_buf_init(&e->waiting.bytes, TRACE_WAITING_MAX);
    return e;
}

void trace_exporter_add(struct trace_exporter *e, const struct otlp_message *span)
{
    if (span->full || base_buf_add(&e->waiting.bytes, span->bytes, span->n) < 0) {
        trace_spans.n[SPAN_DROPPED]++;
        base_log_seldom(BASE_LOG_WARN, "spans_dropped", "otel",
                        BASE_S("hint", "the collector is slow or unreachable. Calls continue"),
                        NULL);
    } else if (e->waiting.n++ == 0) {
        e->waiting.due_ms = uv_now(e->loop) + GATHER_MS;
    }
}

/* ---- a request ---- */

static void end_spans(struct spans *s, enum span_end end)
{
    trace_spans.n[end] += s->n;
    s->n = 0;
    base_buf_clear(&s->bytes);
}

/* OTLP names the answers that are worth another try. */
static bool may_pass(const struct fetch_call *call)
{
    return call->status == 0 || call->status == 429 || (call->status >= 502 && call->status <= 504);
}

static uint64_t pause_ms(const struct trace_exporter *e)
{
    const char *field = fetch_field(e->call, "retry-after");
    const uint64_t asked_s = field != NULL ? strtoull(field, NULL, 10) : 0;
    return MAX(MIN(asked_s, RETRY_AFTER_MAX_S) * 1000, (uint64_t)PAUSE_MS << (e->tries - 1));
}

static void on_progress(void *arg, struct fetch_call *call)
{
    struct trace_exporter *e = arg;
    base_buf_clear(&call->in);
    if (call->end == FETCH_RUNNING && !call->timed_out)
        return;
    const bool sent = call->status / 100 == 2;
    if (!sent)
        base_log_seldom(BASE_LOG_WARN, "collector_failed", "otel", BASE_I("status", call->status),
                        BASE_S("why", call->why), NULL);
    if (may_pass(call) && e->tries < TRACE_TRIES_MAX && !e->ending)
        e->request.due_ms = uv_now(e->loop) + pause_ms(e);
    else
        end_spans(&e->request, sent ? SPAN_SENT : SPAN_FAILED);
    fetch_free(call);
    e->call = NULL;
}

static void make_request(struct trace_exporter *e)
{
    struct base_buf *spans = &e->waiting.bytes;
    struct otlp_message head;
    otlp_request_head(&head, e->config->service_name, e->host, base_buf_len(spans));
    e->request.n = e->waiting.n;
    e->request.due_ms = e->tries = e->waiting.n = 0;
    if (base_buf_add(&e->request.bytes, head.bytes, head.n) < 0 ||
        base_buf_add(&e->request.bytes, base_buf_at(spans), base_buf_len(spans)) < 0)
        end_spans(&e->request, SPAN_DROPPED);
    base_buf_clear(spans);
}

static void try_request(struct trace_exporter *e)
{
    char path[FETCH_URL_MAX];
    struct fetch_request r = {.server = &e->config->server,
                              .path = EDGE_OTEL_PATH,
                              .body = base_buf_at(&e->request.bytes),
                              .body_len = base_buf_len(&e->request.bytes),
                              .fields = {"Content-Type: application/x-protobuf"}};
    edge_extras_add(&e->config->extras, &r, path);
    e->tries++;
    if (fetch_start(e->fetcher, &r, on_progress, e, &e->call) < 0)
        end_spans(&e->request, SPAN_DROPPED);
}

void trace_exporter_tick(struct trace_exporter *e, bool ending)
{
    if (e == NULL)
        return;
    const uint64_t now_ms = ending ? UINT64_MAX : uv_now(e->loop);
    e->ending = ending;
    if (e->request.n == 0 && e->waiting.n > 0 &&
        (now_ms >= e->waiting.due_ms || base_buf_len(&e->waiting.bytes) >= GATHER_BYTES))
        make_request(e);
    if (e->request.n > 0 && e->call == NULL && now_ms >= e->request.due_ms)
        try_request(e);
}

bool trace_exporter_is_idle(const struct trace_exporter *e)
{
    return e == NULL || e->waiting.n + e->request.n == 0;
}

void trace_exporter_free(struct trace_exporter *e)
{
    if (e == NULL)
        return;
    fetch_free(e->call);
    base_buf_close(&e->waiting.bytes);
    base_buf_close(&e->request.bytes);
    free(e);
}
