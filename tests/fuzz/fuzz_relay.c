/* SPDX-License-Identifier: Apache-2.0
 * A provider's whole response on its way to the client, through the edge's own relay: the choice of
 * its form, metering, translation, signed ids and guardrails. Only the sockets and the memory budget
 * are replaced.
 *
 * The first four bytes choose the client's API, the provider's and whether `usage.cost` is wanted,
 * the options, and the size of the pieces in which the rest arrives. Whatever that is:
 *
 *   the client gets one response, which never has the provider's key
 *   a success has the form that the request has asked for
 *   a stream that a guardrail redacts has only events that the guardrail could read
 *   the metered units are never negative
 */
#include "edge/dialect/gemini.h"
#include "edge/exchange/answer.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/reply/form.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/translate.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/guard_rig.h"

#include <sys/param.h>

#define KEY "sk-Zm1vLw7tPe52hYc9"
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
    {&edge_dialect_responses, "\"input\":\"" SAID "\""},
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

#define WRAP(type, name, ...)                                                                      \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

static void take_head(int status, const struct http_header *headers, size_t n)
{
    FUZZ_HOLDS(client.status == 0);
    client.status = status;
    for (size_t i = 0; i < n; i++)
        if (strcmp(headers[i].name, "content-type") == 0)
            client.is_stream = strcmp(headers[i].value, EXCHANGE_STREAM_TYPE) == 0;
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

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"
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
/* NOLINTEND */
#pragma GCC diagnostic pop

/* ---- the call ---- */

static struct edge_context *context(void)
{
    static const struct edge_config config;
    static struct http_memory memory;
    static struct edge_metrics metrics;
    static uv_loop_t loop = {.time = 1000000}; /* It only tells the time. */
    static struct edge_context ctx = {
        .config = &config, .loop = &loop, .memory = &memory, .metrics = &metrics};
    return &ctx;
}

static const struct edge_route *route(void)
{
    static struct edge_provider_metrics metrics;
    static char url[] = "http://127.0.0.1:9/v1", cost_header[] = "x-cost";
    static struct edge_provider provider = {.name = "p",
                                            .server.base_url = url,
                                            .signer = KEY,
                                            .key_part = {KEY, sizeof KEY - 1},
                                            .cost_header = cost_header,
                                            .metrics = &metrics};
    static const struct edge_route one = {.provider = &provider};
    provider.kind = edge_kind_named("other");
    return &one;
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
    x->ctx = context();
    x->state = EX_FORWARD;
    x->money.state = EDGE_IS_running;
    x->hold.open = true;
    x->request.http = (struct http_request *)&client;
    x->request.route = route();
    x->plan.tries = 1;
    x->money.bound.max_output = x->money.bound.most_output = 9;
    if ((client.options & LOWERED) != 0)
        x->money.constraints.wanted_nanos = x->money.constraints.output = x->money.bound.max_output;
    read_request(x, &apis[api]);
    x->upstream = api < TRANSLATED_APIS ? apis[upstream].dialect : x->request.call.dialect;
    if ((client.options & GUARDED) != 0)
        guard_request(x);
    base_buf_init(&x->reply.answer, EDGE_ANSWER_MAX);
    edge_output_begin(&x->reply.output, &profile, (struct edge_whose){0}, uv_now(x->ctx->loop));
    if ((client.options & LATE) != 0)
        exchange_keep_stream(x);
}

static void relay(struct edge_exchange *x, struct proto_str response, uint32_t piece)
{
    static const char type[] = "content-type\0" EXCHANGE_STREAM_TYPE;
    struct fetch_call fetch = {.end = FETCH_RUNNING, .status = 200};
    if ((client.options & ERROR_HEAD) != 0)
        fetch.status = 400;
    FUZZ_HOLDS(base_buf_add(&fetch.head, "a\0b", sizeof "a\0b") == 0);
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
    if (x->finish != FINISH_ERROR)
        exchange_open_stream(x);
    x->reply.fetch = NULL;
    base_buf_close(&fetch.in);
    base_buf_close(&fetch.head);
}

/* ---- the properties ---- */

static void check_meter(const struct edge_meter *meter)
{
    struct proto_units units;
    FUZZ_HOLDS(meter->text_bytes >= 0);
    FUZZ_HOLDS(!meter->usage.has_cost || meter->usage.cost_nanos >= 0);
    edge_usage_units(&meter->usage, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        FUZZ_HOLDS(units.n[i] >= 0);
}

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
    FUZZ_HOLDS(memmem(body.p, body.n, KEY, strlen(KEY)) == NULL);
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
    begin_call(x, data[0] % (sizeof apis / sizeof *apis), data[1] % TRANSLATED_APIS);
    x->request.wants_cost = data[1] / TRANSLATED_APIS % 2 != 0;
    relay(x, response, 1U + (uint32_t)data[3] * data[3]);
    check_meter(&x->reply.meter);
    exchange_end_translation(x);
    exchange_answer(x);
    check_response();
    exchange_guard_close(x);
    exchange_close_reply(&x->reply);
    edge_call_close(&x->request.call);
    base_buf_close(&x->tail.events);
    base_buf_close(&client.body);
    free(x);
    return 0;
}
