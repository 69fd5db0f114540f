/* SPDX-License-Identifier: Apache-2.0
 * Gemini's Interactions API. Each input is used in these ways:
 *   a request    It is refused with a valid error event. Or it has an output bound after its edits,
 *                and stays valid JSON with redactions and a prompt.
 *   a response   It is metered as a whole, and as one event for each line. No count is negative or
 *                lost, and each id that would be signed is a whole string.
 */
#include "edge/dialect/counted_content.h"
#include "edge/dialect/ids.h"
#include "edge/dialect/interactions.h"
#include "proto/text/str.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/guard_rig.h"

static const struct edge_dialect *const dialect = &edge_dialect_interactions;

static void check_edited(const struct edge_call *call, struct base_buf *body, int64_t max_output)
{
    struct edge_call again = {.dialect = dialect};
    struct edge_error error;
    char *exact = (char *)fuzz_copy(base_buf_at(body), base_buf_len(body));
    if (edge_call_read(&again, exact, base_buf_len(body), &error)) {
        FUZZ_HOLDS(again.max_output == max_output);
        FUZZ_HOLDS(again.stream == call->stream && again.stores == call->stores);
        FUZZ_HOLDS(again.parts.unbounded == call->parts.unbounded);
        FUZZ_HOLDS(strncmp(again.previous, call->previous, strlen(again.previous)) == 0);
    } else { /* The bound may be one field too many, and the model may have been models/models/. */
        FUZZ_HOLDS(strstr(error.message, "too many members") != NULL ||
                   strcmp(call->model, "models/") == 0);
    }
    edge_call_close(&again);
    free(exact);
}

static void check_guarded(const struct edge_call *call)
{
    static const char prompt[] = "Be \"brief\".";
    struct base_buf out = {0};
    struct edge_guard guard;
    rig_open(&guard, PROTO_ACTION_redact, UINT32_MAX, false, prompt);
    if (edge_guard_request(&guard, call, &out)) {
        yyjson_doc *doc = edge_json_parse(base_buf_at(&out), base_buf_len(&out));
        yyjson_val *root = yyjson_doc_get_root(doc);
        FUZZ_HOLDS(proto_str_starts_with(edge_json_text(root, "system_instruction"), prompt));
        yyjson_doc_free(doc);
    }
    edge_guard_close(&guard);
    base_buf_close(&out);
}

static void check_counted(const struct edge_call *call)
{
    const struct proto_str body = {call->body, (uint32_t)call->body_len};
    struct base_buf out = {0};
    int64_t text_bytes;
    if (edge_buf_put(&out, "{") && edge_counted_interaction_write(body, &out, &text_bytes) &&
        edge_buf_put(&out, "}")) {
        yyjson_doc *doc = edge_json_parse(base_buf_at(&out), base_buf_len(&out));
        FUZZ_HOLDS(doc != NULL);
        yyjson_doc_free(doc);
    }
    base_buf_close(&out);
}

static void check_accepted(struct edge_call *call)
{
    const struct edge_provider provider = {.kind = edge_kind_named("gemini")};
    const struct edge_route route = {.provider = &provider};
    const struct edge_config config = {.default_max_output = 4096};
    const int64_t max_output = edge_call_max_output(call, &route, &config, 0, 0);
    struct edge_error error;
    struct base_buf out = {0};
    FUZZ_HOLDS(edge_call_edit(call, &route, max_output, &out, &error));
    if (base_buf_len(&out) > 0)
        check_edited(call, &out, max_output);
    else
        FUZZ_HOLDS(call->max_output == max_output);
    base_buf_close(&out);
    edge_call_fit(call, &route, "m", 1000, max_output);
    FUZZ_HOLDS((int64_t)call->body_len + call->input_tokens > 0);
    check_guarded(call);
    check_counted(call);
}

static void check_refused(const struct edge_call *call, const struct edge_error *error)
{
    char event[EDGE_CUT_BYTES];
    const size_t head = strlen("event: error\ndata: ");
    const size_t n = dialect->cut(call, &(struct edge_cut){.error = error}, event, sizeof event);
    FUZZ_HOLDS(error->status == 400 && n > head);
    yyjson_doc *doc = yyjson_read(event + head, n - head, 0);
    FUZZ_HOLDS(doc != NULL);
    yyjson_doc_free(doc);
}

static void as_request(const char *body, size_t n)
{
    struct edge_call call = {.dialect = dialect};
    struct edge_error error = {0};
    if (edge_call_read(&call, body, n, &error))
        check_accepted(&call);
    else
        check_refused(&call, &error);
    edge_call_close(&call);
}

static void check_id(void *arg, const char *text, struct edge_span id)
{
    (void)arg;
    FUZZ_HOLDS(id.at < id.end && text[id.at - 1] == '"' && text[id.end] == '"');
}

static void check_metered(const struct edge_meter *meter, const char *text, size_t n, bool is_event)
{
    struct proto_units units;
    edge_usage_units(&meter->usage, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        FUZZ_HOLDS(units.n[i] >= 0 && units.n[i] <= 3 * (int64_t)EDGE_TOKENS_MAX);
    FUZZ_HOLDS(edge_units_input(&units) >= meter->usage.prompt);
    FUZZ_HOLDS(edge_units_output(&units) >= meter->usage.completion);
    if (meter->stored) {
        edge_ids_of_answer(text, n, is_event, check_id, NULL);
        edge_previous_of_answer(dialect->previous_field, text, n, is_event, check_id, NULL);
    }
}

static void as_response(const char *text, size_t n)
{
    const struct edge_call call = {.dialect = dialect, .choices = 1, .stores = true};
    struct edge_meter whole = {0}, stream = {0};
    dialect->answer(&call, &whole, text, n);
    FUZZ_HOLDS(!whole.opens);
    check_metered(&whole, text, n, false);
    for (size_t at = 0, end = 0; at < n; at = ++end) {
        const struct edge_meter before = stream;
        while (end < n && text[end] != '\n')
            end++;
        const bool is_hidden = dialect->event(&call, &stream, text + at, end - at);
        FUZZ_HOLDS(!is_hidden || !stream.done);
        FUZZ_HOLDS(stream.done || stream.opens || !stream.usage.seen);
        FUZZ_HOLDS(stream.usage.completion >= before.usage.completion);
        FUZZ_HOLDS(stream.text_bytes >= before.text_bytes && stream.done >= before.done);
        check_metered(&stream, text + at, end - at, true);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    if (n == 0)
        return 0;
    char *exact = (char *)fuzz_copy(data, n);
    as_request(exact, n);
    as_response(exact, n);
    free(exact);
    return 0;
}
