/* SPDX-License-Identifier: Apache-2.0
 * Gemini's API, and the paths that name a model. The first byte chooses an action. The rest is used as:
 *   a path      the model that it names reaches the provider as one segment of the path
 *   a request   it is refused with a cause. Or it keeps its bound when it is edited, and stays a
 *               request with redactions and a prompt. The counter of embeddings gets valid JSON
 *   an answer   as a whole and as events, a line each: no token is lost or negative
 */
#include "edge/dialect/counted_content.h"
#include "edge/dialect/embeddings.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/path.h"
#include "edge/dialect/prefix.h"
#include "edge/target/gemini.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/guard_rig.h"

enum { OUTPUT = 4096, ACTIONS = 5 };

static void as_path(const struct edge_route *route, const char *path)
{
    static struct edge_gemini_way way;
    char plain[EDGE_PATH_BYTES], name[PROTO_NAME_MAX + 1] = "";
    struct edge_call call = {.dialect = edge_dialect_find(path)};
    struct edge_error error;
    struct fetch_request r = {0};
    const struct proto_str key = edge_query_value(path, "key");
    FUZZ_HOLDS(key.p == NULL || (key.p[-1] == '=' && memchr(key.p, '&', key.n) == NULL));
    FUZZ_HOLDS(call.dialect == edge_dialect_find(edge_path_plain(path, plain)));
    if (call.dialect == NULL || !edge_path_read_model(path, &call, &error))
        return;
    FUZZ_HOLDS(call.named_by_path == (call.model[0] != '\0'));
    if (call.dialect->action == NULL)
        return;
    FUZZ_HOLDS(call.named_by_path && edge_path_is_gemini(path));
    edge_gemini_aim(route, call.model, call.dialect->action, false, &way, &r);
    const char *model = r.path + strlen("/models/");
    const struct proto_str segment = {model, (uint32_t)strcspn(model, "/?#: ")};
    struct proto_text t = proto_text_over(name, sizeof name);
    FUZZ_HOLDS(strcmp(model + segment.n, call.dialect->action) == 0);
    FUZZ_HOLDS(proto_text_unescape(&t, segment, ' '));
    FUZZ_HOLDS(strcmp(name, edge_gemini_model(route, call.model)) == 0);
}

/* The changed body is the same call. max_output: the bound that it must have. */
static void read_again(const struct edge_call *call, struct base_buf *body, int64_t max_output)
{
    struct edge_call again = {.dialect = call->dialect, .named_by_path = true};
    struct edge_error error;
    char *exact = (char *)fuzz_copy(base_buf_at(body), base_buf_len(body));
    if (edge_call_read(&again, exact, base_buf_len(body), &error)) {
        FUZZ_HOLDS(again.max_output == max_output && again.choices == call->choices);
        FUZZ_HOLDS((again.parts.unbounded != NULL) == (call->parts.unbounded != NULL));
    } else { /* one more member may pass their limit */
        FUZZ_HOLDS(strstr(error.message, "too many members") != NULL);
    }
    edge_call_close(&again);
    free(exact);
}

static void guard(const struct edge_call *call)
{
    const char *why;
    size_t at;
    struct base_buf out = {0};
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_redact, UINT32_MAX, false, "Be \"brief\".\n");
    if (edge_guard_request(&g, call, &out) && base_buf_len(&out) > 0) {
        yyjson_doc *doc = edge_json_read(base_buf_at(&out), base_buf_len(&out), &why, &at);
        yyjson_val *instruction = edge_gemini_get(yyjson_doc_get_root(doc), "systemInstruction");
        yyjson_val *first = yyjson_arr_get_first(yyjson_obj_get(instruction, "parts"));
        FUZZ_HOLDS(doc != NULL);
        FUZZ_HOLDS(!call->bounds_output ||
                   yyjson_equals_str(yyjson_obj_get(first, "text"), "Be \"brief\".\n"));
        yyjson_doc_free(doc);
    }
    edge_guard_close(&g);
    base_buf_close(&out);
}

static void count_embeddings(struct proto_str body)
{
    struct base_buf out = {0};
    int64_t texts;
    if (edge_buf_put(&out, "{") && edge_counted_embeddings_write(body, &out, &texts) &&
        edge_buf_put(&out, "}")) {
        yyjson_doc *doc = edge_json_parse(base_buf_at(&out), base_buf_len(&out));
        FUZZ_HOLDS(doc != NULL && texts > 0);
        yyjson_doc_free(doc);
    }
    base_buf_close(&out);
}

static void as_request(const struct edge_dialect *dialect, const struct edge_route *route,
                       struct proto_str body)
{
    const struct edge_config config = {.default_max_output = OUTPUT};
    struct edge_call call = {.dialect = dialect, .model = "m \"1\"", .named_by_path = true};
    struct edge_error error = {0};
    struct base_buf out = {0};
    struct edge_prefix prefix;
    char shown[EDGE_ERROR_BODY];
    if (edge_call_read(&call, body.p, body.n, &error)) {
        const int64_t max_output = edge_call_max_output(&call, route, &config, 0, 0);
        FUZZ_HOLDS(edge_call_edit(&call, route, max_output, &out, &error));
        if (base_buf_len(&out) > 0)
            read_again(&call, &out, max_output);
        else
            FUZZ_HOLDS(call.max_output == max_output);
        for (bool more = edge_prefix_first(&prefix, &call, &(struct proto_hash){{1}}); more;
             more = edge_prefix_next(&prefix))
            FUZZ_HOLDS(prefix.size >= 0 && prefix.unsteady >= 0);
        edge_call_fit(&call, route, "m", 1000, max_output);
        FUZZ_HOLDS((int64_t)body.n + call.input_tokens > 0);
        guard(&call);
        if (edge_call_embeds_text(&call))
            count_embeddings(body);
    } else {
        yyjson_doc *doc = yyjson_read(shown, dialect->error(&error, shown, sizeof shown), 0);
        FUZZ_HOLDS(error.status == 400 && doc != NULL);
        yyjson_doc_free(doc);
    }
    edge_call_close(&call);
    base_buf_close(&out);
}

static void check_units(const struct edge_meter *meter)
{
    struct proto_units units;
    edge_usage_units(&meter->usage, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        FUZZ_HOLDS(units.n[i] >= 0 && units.n[i] <= 3 * (int64_t)EDGE_TOKENS_MAX);
    FUZZ_HOLDS(edge_units_input(&units) >= meter->usage.prompt);
    FUZZ_HOLDS(edge_units_output(&units) >= meter->usage.completion);
}

static void as_answer(const struct edge_dialect *dialect, struct proto_str text)
{
    const struct edge_call call = {.dialect = dialect, .choices = 1};
    struct edge_meter whole = {0}, stream = {0};
    dialect->answer(&call, &whole, text.p, text.n);
    FUZZ_HOLDS(!whole.opens);
    check_units(&whole);
    for (uint32_t at = 0, end = 0; at < text.n; at = ++end) {
        const struct edge_meter before = stream;
        while (end < text.n && text.p[end] != '\n')
            end++;
        FUZZ_HOLDS(!dialect->event(&call, &stream, text.p + at, end - at));
        FUZZ_HOLDS(stream.usage.completion >= before.usage.completion);
        FUZZ_HOLDS(stream.text_bytes >= before.text_bytes && stream.done >= before.done);
        check_units(&stream);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct edge_provider provider = {.kind = edge_kind_named("other")};
    const struct edge_route route = {.provider = &provider};
    if (n < 2)
        return 0;
    const struct edge_dialect *dialect = edge_gemini_dialects[data[0] % ACTIONS];
    char *exact = (char *)fuzz_copy(data + 1, n - 1), *path = fuzz_string(exact, n - 1);
    as_path(&route, path);
    as_request(dialect, &route, (struct proto_str){exact, (uint32_t)n - 1});
    as_answer(dialect, (struct proto_str){exact, (uint32_t)n - 1});
    free(path);
    free(exact);
    return 0;
}
