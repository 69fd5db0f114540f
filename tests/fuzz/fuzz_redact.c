/* SPDX-License-Identifier: Apache-2.0
 * Redacting and restoring. The first three bytes choose an API and the cuts. The rest is used as:
 *   a text      what the provider gets of it becomes the same text again, however it is streamed
 *   a request   it stays JSON, with redactions and a prompt
 *   an answer   it stays JSON
 *   a stream    the same bytes come out, however they arrive
 */
#include "tests/fuzz/fuzz.h"
#include "tests/unit/guard_rig.h"

static void as_text(const uint8_t *choice, struct proto_str text)
{
    const struct rig_shape *shape = &rig_shapes[choice[0] % RIG_TEXT_SHAPES];
    struct base_buf sent = {0}, shown = {0};
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST, false, "");
    if (rig_request(&g, text, &sent)) {
        rig_stream(&g, shape, edge_buf_str(&sent), choice[1], 1u + choice[2], &shown);
        FUZZ_HOLDS(proto_str_eq(edge_buf_str(&shown), text));
        edge_guard_close(&g);
        rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST | RIG_OUTPUT, false, "");
        FUZZ_HOLDS(rig_request(&g, text, &sent) && base_buf_add(&sent, text.p, text.n) == 0);
        /* Findings and placeholders side by side. The rig checks that every event is JSON. */
        rig_stream(&g, &rig_shapes[choice[0] % RIG_SHAPES], edge_buf_str(&sent), choice[1],
                   1u + choice[2], &shown);
    }
    edge_guard_close(&g);
    base_buf_close(&sent);
    base_buf_close(&shown);
}

static void check_json(bool ok, struct base_buf *out)
{
    const char *why;
    size_t at;
    yyjson_doc *doc = edge_json_read(base_buf_at(out), base_buf_len(out), &why, &at);
    FUZZ_HOLDS(!ok || base_buf_len(out) == 0 || doc != NULL);
    yyjson_doc_free(doc);
    base_buf_close(out);
}

static void as_document(const struct edge_dialect *dialect, struct proto_str json)
{
    struct edge_call call = {.dialect = dialect};
    struct base_buf out = {0};
    struct edge_error error;
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST | RIG_OUTPUT, false, "Be \"brief\".\n");
    if (edge_call_read(&call, json.p, json.n, &error))
        check_json(edge_guard_request(&g, &call, &out), &out);
    check_json(edge_guard_answer(&g, json, &out), &out);
    edge_call_close(&call);
    edge_guard_close(&g);
}

static void as_stream(struct proto_str events, uint32_t step, struct base_buf *out)
{
    struct base_buf bytes = {0};
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST | RIG_OUTPUT, false, "");
    FUZZ_HOLDS(rig_request(&g, proto_str_of("ada@lovelace.org"), &bytes));
    struct edge_guard_stream *s = edge_guard_stream_new(&g);
    for (uint32_t at = 0, n; at < events.n; at += n) {
        n = step < events.n - at ? step : events.n - at;
        base_buf_clear(&bytes);
        FUZZ_HOLDS(base_buf_add(&bytes, events.p + at, n) == 0);
        (void)edge_guard_stream_pass(s, &bytes, at + n == events.n);
        FUZZ_HOLDS(base_buf_add(out, base_buf_at(&bytes), base_buf_len(&bytes)) == 0);
    }
    edge_guard_stream_free(s);
    base_buf_close(&bytes);
    edge_guard_close(&g);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static const struct edge_dialect *const dialects[] = {
        &edge_dialect_chat, &edge_dialect_messages, &edge_dialect_responses};
    struct base_buf whole = {0}, cut = {0};
    if (n < 4)
        return 0;
    const struct proto_str rest = {(const char *)data + 3, (uint32_t)n - 3};
    as_text(data, rest);
    as_document(dialects[data[0] % 3], rest);
    as_stream(rest, rest.n, &whole);
    as_stream(rest, 1u + data[2], &cut);
    FUZZ_HOLDS(proto_str_eq(edge_buf_str(&whole), edge_buf_str(&cut)));
    base_buf_close(&whole);
    base_buf_close(&cut);
    return 0;
}
