/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes request and response bodies. The first byte selects the API, and whether the rest of the
 * input is a client's request, or a provider's response or event.
 *
 * - A request is either refused with a cause, or parsed and edited for the provider.
 * - The edited body parses as the same call, with a limit on its output tokens.
 * - On each route of routes.h, the provider and its token counter get valid JSON.
 * - A customer from safety_identifier is a valid name.
 * - No response or event gives negative usage.
 */
#include "edge/cost/density.h"
#include "edge/dialect/body.h"
#include "edge/dialect/cloud.h"
#include "edge/dialect/counter.h"
#include "edge/dialect/hosts.h"
#include "edge/dialect/ids.h"
#include "edge/dialect/lift.h"
#include "edge/dialect/prefix.h"
#include "edge/dialect/thinking.h"
#include "edge/shared/document.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/routes.h"

enum { OUTPUT = 4096, WINDOW = 200000 };

static const struct edge_config config = {.default_max_output = OUTPUT};
static const struct proto_point points[] = {{.unit = PROTO_UNIT_input, .price = 2000000000000},
                                            {.unit = PROTO_UNIT_output, .price = 1}};

static void forwarded(const struct edge_call *call, const struct edge_route *route,
                      int64_t max_output, struct base_buf *out)
{
    struct edge_call again = {.dialect = call->dialect};
    struct edge_error error = {0};
    char *exact = (char *)fuzz_copy(base_buf_at(out), base_buf_len(out));
    const struct edge_parsed like = {call->body, call->doc};
    const struct proto_str sent = {exact, (uint32_t)base_buf_len(out)};
    if (edge_call_read_sent(&again, sent, &like, &error)) {
        FUZZ_HOLDS(strcmp(again.model, edge_route_model(route, call->model)) == 0);
        FUZZ_HOLDS(again.choices == call->choices && again.stream == call->stream);
        /* If a client sets both output limits, the hold covers the larger limit, but the provider
         * may get the smaller limit. */
        const bool has_two = yyjson_obj_get(call->root, "max_tokens") != NULL &&
                             yyjson_obj_get(call->root, "max_completion_tokens") != NULL;
        const int64_t least = has_two ? 1 : max_output;
        FUZZ_HOLDS(!call->bounds_output ||
                   (again.max_output >= least && again.max_output <= max_output));
    } else {
        /* An edited body may fail to parse for two reasons: a stored item's id has lost its
         * signature, or an added field exceeds the limit on fields. */
        FUZZ_HOLDS(call->kept_item[0] != '\0' || strstr(error.message, "too many members") != NULL);
    }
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
    (void)edge_prefix_steering(&p, call, (const char *[]){"x-title: a", NULL}, size % 2 == 0);
    FUZZ_HOLDS(edge_prefix_rest(call, 0) >= edge_prefix_rest(call, 1));
}

static void check_json(struct proto_str text)
{
    yyjson_doc *doc = yyjson_read(text.p, text.n, YYJSON_READ_NUMBER_AS_RAW);
    FUZZ_HOLDS(doc != NULL);
    yyjson_doc_free(doc);
}

static void count(const struct edge_call *call, const struct edge_route *route,
                  struct proto_str body)
{
    const struct edge_token_counter *counter = edge_counter_of(call, route);
    struct edge_unseen unseen = {0};
    struct base_buf out = {0};
    if (counter != NULL && edge_counter_write(counter, call, "m", body, &out, &unseen)) {
        check_json(edge_buf_str(&out));
        FUZZ_HOLDS(edge_unseen_tokens(&unseen, 1, base_buf_len(&out)) >= 0);
    }
    base_buf_close(&out);
}

static void on_route(struct edge_call *call, const struct edge_route *route)
{
    static const struct edge_cloud_terms terms = {.betas = "a,b"};
    const int64_t max_output = edge_call_max_output(call, route, &config, 0, WINDOW);
    struct edge_error error;
    struct base_buf out = {0};
    edge_hosts_set_prices(call, points, 2, true);
    edge_call_fit(call, route, "m", WINDOW, max_output);
    FUZZ_HOLDS(edge_hosts_fees(call, route) >= edge_hosts_chosen_fees(call, route));
    if (edge_call_edit(call, route, max_output, &out, &error) &&
        edge_cloud_edit(call, route, &terms, &out, &error)) {
        struct proto_str body = {call->body, (uint32_t)call->body_len};
        if (base_buf_len(&out) > 0)
            body = edge_buf_str(&out);
        check_json(body);
        count(call, route, body);
    }
    base_buf_clear(&out);
    if (edge_call_takes_parameters(call, route)) {
        FUZZ_HOLDS(edge_call_add_parameters(call, route, "", &out, &error));
        check_json(edge_buf_str(&out));
    }
    base_buf_close(&out);
}

static void on_each_route(struct edge_call *call)
{
    static struct edge_merged *merged;
    const struct edge_document document = {.text = fuzz_routes};
    char error[BASE_CONF_ERROR];
    if (merged == NULL)
        FUZZ_HOLDS(edge_document_merge(&document, NULL, &merged, error) == 0);
    for (unsigned i = 0; i < merged->all.n_routes; i++) {
        const struct edge_route *route = &merged->all.routes[i];
        if (edge_provider_speaks(route->provider, call->dialect->upstream_path))
            on_route(call, route);
    }
}

static void estimate(const char *text, size_t n)
{
    struct edge_mix mix;
    edge_mix_of(&mix, text, n, 1);
    FUZZ_HOLDS(edge_mix_tokens(&mix, (int64_t)n) >= 0);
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

static void name_customer(const struct edge_call *call)
{
    char name[PROTO_NAME_MAX + 1];
    edge_body_safety_identifier(call, call->root, name);
    FUZZ_HOLDS(proto_utf8_clean(proto_str_of(name)));
}

static void request(const struct edge_dialect *dialect, const uint8_t *p, size_t n, bool renamed)
{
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
        name_customer(&call);
        if (dialect->media != NULL) { /* `points` has no price for a search. */
            FUZZ_HOLDS(edge_media_fit(&call, &route, points, 2) || dialect == &edge_dialect_search);
            FUZZ_HOLDS(call.extra_output >= 0);
        }
        edge_call_fit(&call, &route, "m", renamed ? 1000 : 0, 10);
        FUZZ_HOLDS((int64_t)n + call.input_tokens >= 0);
        if (edge_call_bound(&call, (int64_t)n + call.input_tokens, max_output, points, 2, &nanos) ==
            0)
            FUZZ_HOLDS(nanos >= 0);
        FUZZ_HOLDS(edge_thinking_budget(&call) >= 0);
        estimate(call.body, n);
        on_each_route(&call);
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
    /* Bit 0x10 selects among the 15 newer APIs instead of the first three APIs. */
    const struct edge_dialect *dialect =
        edge_dialects[data[0] & 0x10 ? 3 + (data[0] & 0xf) % 15 : data[0] % 3];
    if (dialect->upload == EDGE_UPLOAD_RECORDING) /* fuzz_media.c covers multipart forms. */
        return 0;
    uint8_t *exact = fuzz_copy(data + 1, n - 1);
    lifted((char *)exact, n - 1);
    if (data[0] & 0x40)
        answer(dialect, exact, n - 1, data[0] & 0x20);
    else
        request(dialect, exact, n - 1, data[0] & 0x20);
    free(exact);
    return 0;
}
