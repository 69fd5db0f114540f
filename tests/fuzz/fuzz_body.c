/* SPDX-License-Identifier: Apache-2.0
 * Bodies of the APIs. The first byte chooses between two things. A client's request is refused with
 * a cause, or read, bounded and edited; the edited body then reads as the same call with its output
 * bounded. A provider's answer or event may say anything; the units are never negative.
 */
#include "edge/dialect/ids.h"
#include "edge/dialect/lift.h"
#include "edge/dialect/prefix.h"
#include "tests/fuzz/fuzz.h"

enum { OUTPUT = 4096 };

static void forwarded(const struct edge_call *call, const struct edge_route *route,
                      int64_t max_output, struct base_buf *out)
{
    struct edge_call again = {.dialect = call->dialect};
    struct edge_error error = {0};
    char *exact = (char *)fuzz_copy(base_buf_at(out), base_buf_len(out));
    FUZZ_HOLDS(edge_call_read(&again, exact, base_buf_len(out), &error));
    FUZZ_HOLDS(
        strcmp(again.model, route->upstream_model[0] ? route->upstream_model : call->model) == 0);
    FUZZ_HOLDS(again.choices == call->choices && again.stream == call->stream);
    FUZZ_HOLDS(!call->bounds_output || again.max_output == max_output);
    edge_call_close(&again);
    free(exact);
}

static void prefixes(const struct edge_call *call)
{
    const struct proto_hash key = {{1}};
    struct edge_prefix p;
    int64_t size = 0;
    if (!edge_prefix_first(&p, call, &key))
        return;
    while (edge_prefix_next(&p)) {
        FUZZ_HOLDS(p.size >= size && p.shown >= 0 && p.shown <= p.unsteady);
        size = p.size;
    }
}

/* With its long strings lifted, a text reads as yyjson alone reads it. */
static void lifted(char *text, size_t n)
{
    yyjson_doc *fast = edge_lift_read(text, n, NULL, NULL);
    yyjson_doc *plain = yyjson_read(text, n, YYJSON_READ_NUMBER_AS_RAW);
    char *a = yyjson_write(fast, 0, NULL), *b = yyjson_write(plain, 0, NULL);
    FUZZ_HOLDS(fast == NULL || (a != NULL && b != NULL && strcmp(a, b) == 0));
    free(a);
    free(b);
    yyjson_doc_free(fast);
    yyjson_doc_free(plain);
}

static void request(const struct edge_dialect *dialect, const uint8_t *p, size_t n, bool renamed)
{
    static const struct proto_point points[] = {{.unit = PROTO_UNIT_input, .price = 2000000000000},
                                                {.unit = PROTO_UNIT_output, .price = 1}};
    const struct edge_config config = {.default_max_output = OUTPUT};
    const struct edge_provider provider = {.kind =
                                               edge_kind_named(renamed ? "deepseek" : "openai")};
    struct edge_route route = {.provider = &provider};
    struct edge_error error = {0};
    struct edge_call call = {.dialect = dialect};
    struct base_buf out;
    if (renamed)
        (void)snprintf(route.upstream_model, sizeof route.upstream_model, "real \"one\"");
    base_buf_init(&out, 0);
    if (!edge_call_read(&call, (const char *)p, n, &error)) {
        FUZZ_HOLDS(error.status >= 400 && error.status < 500);
    } else {
        const int64_t max_output = edge_call_max_output(&call, &route, &config, 0, 0);
        int64_t nanos = -1;
        FUZZ_HOLDS(max_output >= 0);
        if (!edge_call_edit(&call, &route, max_output, &out, &error))
            FUZZ_HOLDS(error.status >= 400);
        else if (base_buf_len(&out) > 0)
            forwarded(&call, &route, max_output, &out);
        prefixes(&call);
        if (dialect->media != NULL)
            FUZZ_HOLDS(edge_media_fit(&call, &route, points, 2) && call.extra_output >= 0);
        edge_call_fit(&call, &route, "m", renamed ? 1000 : 0, 10);
        FUZZ_HOLDS((int64_t)n + call.input_tokens >= 0);
        if (edge_call_bound(&call, (int64_t)n + call.input_tokens, max_output, points, 2, &nanos) ==
            0)
            FUZZ_HOLDS(nanos >= 0);
    }
    edge_call_close(&call);
    base_buf_close(&out);
}

static void check_id(void *arg, const char *text, struct edge_span id)
{
    (void)arg;
    FUZZ_HOLDS(id.at < id.end && text[id.at - 1] == '"' && text[id.end] == '"');
}

static void answer(const struct edge_dialect *dialect, const uint8_t *p, size_t n, bool event)
{
    const struct edge_call call = {.dialect = dialect, .stream = event, .stores = true};
    struct edge_meter meter = {0};
    struct proto_units units;
    if (event)
        (void)dialect->event(&call, &meter, (const char *)p, n);
    else
        dialect->answer(&call, &meter, (const char *)p, n);
    FUZZ_HOLDS(meter.text_bytes >= 0);
    if (meter.stored)
        edge_ids_of_answer((const char *)p, n, event, check_id, NULL);
    FUZZ_HOLDS(!meter.usage.has_cost || meter.usage.cost_nanos >= 0);
    edge_usage_units(&meter.usage, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        FUZZ_HOLDS(units.n[i] >= 0 && units.n[i] <= 2 * (int64_t)EDGE_TOKENS_MAX);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    if (n == 0)
        return 0;
    /* The first three, or, with 0x10, the eight of newer APIs. */
    const struct edge_dialect *dialect =
        edge_dialects[data[0] & 0x10 ? 3 + (data[0] & 0xf) % 8 : data[0] % 3];
    uint8_t *exact = fuzz_copy(data + 1, n - 1);
    lifted((char *)exact, n - 1);
    if (data[0] & 0x40)
        answer(dialect, exact, n - 1, data[0] & 0x20);
    else
        request(dialect, exact, n - 1, data[0] & 0x20);
    free(exact);
    return 0;
}
