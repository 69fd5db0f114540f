/* SPDX-License-Identifier: Apache-2.0
 * Sends a provider's response through the edge's relay: format detection, metering, translation,
 * signed ids, guardrails and the decision to retry. Only the sockets, the memory budget and
 * failover are mocked. The input is:
 *
 *   byte 0   the client's API
 *   byte 1   the provider's API and kind, and whether the client wants `usage.cost`
 *   byte 2   the options
 *   byte 3   the size of the chunks in which the body arrives
 *   rest     the body, optionally after a line "HTTP STATUS", lines "name:value" and an empty line
 *
 * - The client gets exactly one response, which never contains the provider's key.
 * - A successful response has the format that the request has asked for.
 * - A redacted stream contains only events that the guardrail could parse.
 * - The metered usage is never negative.
 */
#include "edge/dialect/gemini.h"
#include "edge/exchange/answer.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/reply/form.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/translate.h"
#include "edge/target/breaker.h"
#include "edge/target/outcomes.h"
#include "proto/text/plain.h"
#include "proto/text/str.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"
#include "tests/unit/guard_rig.h"

#include <sys/param.h>

#define SAID "ada@lovelace.org"
#define TURNS "\"max_tokens\":9,\"messages\":[{\"role\":\"user\",\"content\":\"" SAID "\"}]"

enum { HEAD_BYTES = 4, INPUT_MAX = 1 << 18 }; /* A longer response would need another thread. */

enum option {
    STREAMS = 1 << 0,    /* The client asks for a stream. */
    GUARDED = 1 << 1,    /* A guardrail redacts the request and the response. */
    TYPED = 1 << 2,      /* The provider calls its response a stream. */
    HAS_OTHER = 1 << 3,  /* Another target could take the call, so the first events wait. */
    BREAKS = 1 << 4,     /* The provider's connection breaks after the last byte. */
    LATE = 1 << 5,       /* The provider is so late that a stream's client has got its head. */
    LOWERED = 1 << 6,    /* Lack of money has lowered the output bound. */
    ERROR_HEAD = 1 << 7, /* The provider's status is 400. */
};

/* The first three can be translated into each other. */
enum { TRANSLATED_APIS = 3 };
static const struct api {
    const struct edge_dialect *dialect;
    const char *fields;
} apis[] = {
    {&edge_dialect_chat, TURNS ",\"stream_options\":{\"include_usage\":true}"},
    {&edge_dialect_messages, TURNS ",\"diagnostics\":{\"previous_message_id\":null}"},
    {&edge_dialect_responses, "\"input\":\"" SAID "\",\"previous_response_id\":\"resp_0\""},
    {&edge_dialect_gemini, "\"contents\":[{\"parts\":[{\"text\":\"" SAID "\"}]}]"},
    {&edge_dialect_completions, "\"prompt\":\"" SAID "\""},
};

/* ---- the client ---- */

static struct client {
    unsigned options;
    int status; /* 0: no head has come */
    bool is_stream, ended;
    struct base_buf body;
} client;

static void take_head(int status, const struct http_header *headers, size_t n)
{
    FUZZ_HOLDS(client.status == 0);
    client.status = status;
    for (size_t i = 0; i < n; i++)
        if (strcmp(headers[i].name, "content-type") == 0)
            client.is_stream = strncasecmp(headers[i].value, EXCHANGE_STREAM_TYPE,
                                           strlen(EXCHANGE_STREAM_TYPE)) == 0;
}

static void take_bytes(const void *bytes, size_t n)
{
    FUZZ_HOLDS(client.status != 0 && !client.ended);
    FUZZ_HOLDS(n == 0 || base_buf_add(&client.body, bytes, n) == 0);
}

static void take_end(void)
{
    FUZZ_HOLDS(client.status != 0 && !client.ended);
    client.ended = true;
}

/* NOLINTBEGIN: The linker chooses these names, and the edge chooses their parameters. */
WRAP(void, http_begin, struct http_request *req, int status, const struct http_header *headers,
     size_t n, int64_t length, const char *trailer)
{
    take_head(status, headers, n);
}

WRAP(size_t, http_write, struct http_request *req, const void *bytes, size_t n)
{
    take_bytes(bytes, n);
    return 0;
}

WRAP(void, http_end, struct http_request *req, const struct http_header *trailers, size_t n)
{
    take_end();
}

WRAP(void, http_abort, struct http_request *req)
{
    take_end();
}

WRAP(void, http_reply, struct http_request *req, int status, const struct http_header *headers,
     size_t n, const void *body, size_t length)
{
    take_head(status, headers, n);
    take_bytes(body, length);
    take_end();
}

WRAP(void, http_reply_buf, struct http_request *req, int status, const struct http_header *headers,
     size_t n, struct base_buf *body)
{
    __wrap_http_reply(req, status, headers, n, edge_buf_str(body).p, base_buf_len(body));
}

WRAP(const char *, http_request_header, const struct http_request *req, const char *name)
{
    return NULL;
}

WRAP(uint32_t, ledger_client_level, const struct ledger_client *client_of_ledger)
{
    return PROTO_LEVEL_LATEST;
}

WRAP(bool, exchange_has_room, struct edge_exchange *x)
{
    return true;
}

WRAP(uint32_t, edge_prices_version, const struct edge_prices *prices)
{
    return 1;
}

WRAP(bool, exchange_has_other_target, const struct edge_exchange *x)
{
    return (client.options & HAS_OTHER) != 0;
}

WRAP(bool, exchange_seek_larger_model, struct edge_exchange *x)
{
    return false;
}

WRAP(bool, exchange_seek_paused_target, struct edge_exchange *x)
{
    return false;
}

WRAP(void, exchange_skip_unsuited, struct edge_exchange *x)
{
}

WRAP(bool, fetch_was_sent, const struct fetch_call *call)
{
    return true;
}
/* NOLINTEND */

/* ---- the call ---- */

static struct edge_context *context(void)
{
    static const struct edge_config config;
    static struct http_memory memory;
    static struct edge_metrics metrics;
    static uv_loop_t loop = {.time = 1000000}; /* It only tells the time. */
    static struct edge_context ctx = {
        .config = &config, .loop = &loop, .memory = &memory, .metrics = &metrics};
    if (ctx.billed == NULL)
        ctx.billed = edge_billed_new(1);
    FUZZ_HOLDS(ctx.billed != NULL);
    return &ctx;
}

static const struct edge_route *route_of(unsigned kind)
{
    static const char *const kinds[] = {"other", "bedrock", "openrouter", "azure", "gemini"};
    static struct edge_provider provider;
    static struct edge_provider_metrics provider_metrics;
    static struct edge_route_metrics metrics;
    static struct edge_breaker breaker;
    static struct edge_profiles profiles;
    static struct edge_outcomes *outcomes;
    static const struct edge_route route = {.provider = &provider,
                                            .upstream_model = "arn:m",
                                            .breaker = &breaker,
                                            .profiles = &profiles,
                                            .metrics = &metrics};
    if (outcomes == NULL) {
        profiles.table = edge_profile_table_new(1);
        const size_t bytes = sizeof *outcomes + sizeof *outcomes->workers;
        outcomes = aligned_alloc(EDGE_OUTCOMES_LINE, bytes);
        FUZZ_HOLDS(outcomes != NULL && profiles.table != NULL);
        edge_outcomes_init(memset(outcomes, 0, bytes), 1);
    }
    breaker = (struct edge_breaker){.lock = PTHREAD_MUTEX_INITIALIZER};
    provider = provider_of(ROW_OF(kinds, kind));
    provider.metrics = &provider_metrics;
    provider.outcomes = outcomes;
    return &route;
}

static void read_request(struct edge_exchange *x, const struct api *api)
{
    static char body[512];
    struct edge_call *call = &x->request.call;
    const bool streams = (client.options & STREAMS) != 0;
    const char *stream = streams ? ",\"stream\":true" : "";
    call->dialect = api->dialect;
    if (api->dialect->action != NULL) { /* Gemini's path asks for the stream. */
        call->dialect = edge_gemini_dialects[streams];
        stream = "";
    }
    (void)snprintf(body, sizeof body, "{\"model\":\"m\",%s%s}", api->fields, stream);
    struct edge_error error;
    FUZZ_HOLDS(edge_call_read(call, body, strlen(body), &error) && call->stream == streams);
}

static void guard_request(struct edge_exchange *x)
{
    x->guard = calloc(1, sizeof *x->guard);
    FUZZ_HOLDS(x->guard != NULL);
    rig_open(&x->guard->is, PROTO_ACTION_redact, RIG_REQUEST | RIG_OUTPUT, false, "");
    x->ctx->scanner = x->guard->is.scanner;
    FUZZ_HOLDS(edge_guard_request(&x->guard->is, &x->request.call, &x->guard->body));
}

static void begin_call(struct edge_exchange *x, unsigned api, unsigned upstream)
{
    static const struct edge_profile profile;
    static const struct edge_alias alias = {.models = {"first", "m"}, .n_models = 2};
    x->ctx = context();
    x->state = EX_FORWARD;
    x->money.state = EDGE_IS_running;
    x->hold.open = true;
    x->request.http = (struct http_request *)&client;
    x->request.alias = &alias;
    x->plan.tries = 1;
    x->money.bound.max_output = x->money.bound.most_output = 9;
    if ((client.options & LOWERED) != 0) {
        x->money.constraints.wanted_nanos = x->money.constraints.output = x->money.bound.max_output;
        x->money.bound.full_output = INT64_MAX;
    }
    read_request(x, &apis[api]);
    x->money.bound.tells_context = x->request.call.stores;
    x->upstream = api < TRANSLATED_APIS ? apis[upstream].dialect : x->request.call.dialect;
    if ((client.options & GUARDED) != 0)
        guard_request(x);
    base_buf_init(&x->reply.answer, EDGE_ANSWER_MAX);
    edge_output_begin(&x->reply.output, &profile, (struct edge_whose){0}, uv_now(x->ctx->loop));
    if ((client.options & LATE) != 0)
        exchange_keep_stream(x);
}

static void add_header_part(struct fetch_call *fetch, struct proto_str part)
{
    part = take_until(&part, '\0');
    FUZZ_HOLDS(base_buf_add(&fetch->head, part.p, part.n) == 0);
    FUZZ_HOLDS(base_buf_add(&fetch->head, "", 1) == 0);
}

static void read_headers(struct fetch_call *fetch, struct proto_str *response)
{
    int64_t status;
    if (!proto_str_starts_with(*response, "HTTP "))
        return;
    (void)take_until(response, ' ');
    if (proto_plain_integer(take_until(response, '\n'), &status) && status >= 200 && status <= 999)
        fetch->status = (int)status;
    for (struct proto_str line; (line = take_until(response, '\n')).n > 0;) {
        add_header_part(fetch, take_until(&line, ':'));
        add_header_part(fetch, line);
    }
}

static void relay(struct edge_exchange *x, struct proto_str response, uint32_t piece)
{
    static const char type[] = "content-type\0" EXCHANGE_STREAM_TYPE;
    struct fetch_call fetch = {.end = FETCH_RUNNING, .status = 200};
    if ((client.options & ERROR_HEAD) != 0)
        fetch.status = 400;
    read_headers(&fetch, &response);
    if ((client.options & TYPED) != 0)
        FUZZ_HOLDS(base_buf_add(&fetch.head, type, sizeof type) == 0);
    x->reply.fetch = &fetch;
    x->state = EX_RELAY;
    enum exchange_state next = exchange_relay(x);
    for (uint32_t at = 0; next == EX_RELAY && at < response.n; at += piece) {
        FUZZ_HOLDS(base_buf_add(&fetch.in, response.p + at, MIN(piece, response.n - at)) == 0);
        next = exchange_relayed(x);
    }
    fetch.end = (client.options & BREAKS) != 0 ? FETCH_UNKNOWN : FETCH_COMPLETE;
    if (next == EX_RELAY)
        next = exchange_relayed(x);
    FUZZ_HOLDS(next == EX_SETTLE || next == EX_RELEASE);
    exchange_try_ends(x, next == EX_SETTLE);
    if (x->finish != FINISH_ERROR)
        exchange_open_stream(x);
    x->reply.fetch = NULL;
    base_buf_close(&fetch.in);
    base_buf_close(&fetch.head);
}

/* ---- the properties ---- */

static bool check_event(void *arg, const char *data, size_t n)
{
    (void)arg;
    yyjson_doc *doc = edge_json_parse(data, n);
    FUZZ_HOLDS(n == 0 || doc != NULL || edge_is_done_mark(data, n));
    yyjson_doc_free(doc);
    return false;
}

/* The edge takes blanks and byte-order marks before a stream's first field for keep-alives. */
static void check_line(const char *line)
{
    static const char *const starts[] = {":", "data", "event", "id", "retry"};
    line += strspn(line, " \t" EDGE_SSE_MARK);
    bool is_field = *line == '\r' || *line == '\n' || *line == '\0';
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        is_field |= strncmp(line, starts[i], strlen(starts[i])) == 0;
    FUZZ_HOLDS(is_field);
}

static void check_guarded(struct proto_str stream)
{
    struct edge_sse sse;
    struct base_buf out = {0};
    char *text = fuzz_string(stream.p, stream.n);
    for (size_t at = 0; at < stream.n; at++)
        if (at == 0 || text[at - 1] == '\n' || text[at - 1] == '\r')
            check_line(text + at);
    edge_sse_init(&sse, check_event, NULL);
    FUZZ_HOLDS(edge_sse_feed(&sse, text, stream.n, &out) == 0 && edge_sse_finish(&sse, &out) == 0);
    edge_sse_close(&sse);
    base_buf_close(&out);
    free(text);
}

static void check_response(void)
{
    const struct proto_str body = edge_buf_str(&client.body);
    FUZZ_HOLDS(client.ended);
    FUZZ_HOLDS(!contains(body, PROVIDER_KEY));
    if (client.status != 200)
        return;
    FUZZ_HOLDS(client.is_stream == ((client.options & STREAMS) != 0));
    if (client.is_stream && (client.options & GUARDED) != 0)
        check_guarded(body);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    if (n < HEAD_BYTES || n > INPUT_MAX)
        return 0;
    const struct proto_str response = {(const char *)data + HEAD_BYTES, (uint32_t)n - HEAD_BYTES};
    struct edge_exchange *x = calloc(1, sizeof *x);
    FUZZ_HOLDS(x != NULL);
    client = (struct client){.options = data[2]};
    x->request.route = route_of(data[1] / (2U * TRANSLATED_APIS));
    begin_call(x, data[0] % (sizeof apis / sizeof *apis), data[1] % TRANSLATED_APIS);
    x->request.wants_cost = data[1] / TRANSLATED_APIS % 2 != 0;
    relay(x, response, 1U + (uint32_t)data[3] * data[3]);
    check_meter(&x->reply.meter);
    exchange_end_translation(x);
    exchange_recall_failure(x); /* Act as if the ledger had refused the hold for a retry. */
    exchange_answer(x);
    check_response();
    exchange_guard_close(x);
    exchange_close_reply(&x->reply);
    edge_call_close(&x->request.call);
    base_buf_close(&x->tail.events);
    base_buf_close(&x->turns.new_sizes);
    base_buf_close(&client.body);
    exchange_forget_outage(x);
    free(x->plan.failure);
    free(x);
    return 0;
}
