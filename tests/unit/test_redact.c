/* SPDX-License-Identifier: Apache-2.0
 * F25: what a client reads does not depend on where the provider cuts its stream.
 */
#include "tests/unit/guard_rig.h"
#include "tests/unit/recordings.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define S proto_str_of
#define LINE "This sentence only makes the text longer than what waits. "
#define LONG LINE LINE LINE
#define KEY_LINE "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7vTq2xLm9Zk3p\n"
#define KEY                                                                                        \
    "-----BEGIN PRIVATE KEY-----\n" KEY_LINE KEY_LINE KEY_LINE KEY_LINE KEY_LINE KEY_LINE KEY_LINE \
    "-----END PRIVATE KEY-----"

static void expect(struct base_buf *b, const char *text)
{
    assert_int_equal(base_buf_add(b, "", 1), 0);
    assert_string_equal(base_buf_at(b), text);
}

/* In two events, cut at each byte; and in events of 1 to 9 bytes. */
static void expect_at_every_cut(struct edge_guard *g, const struct rig_shape *shape,
                                const char *text, const char *wanted)
{
    struct base_buf shown = {0};
    for (uint32_t cut = 1, n = S(text).n; cut <= n + 9; cut++) {
        rig_stream(g, shape, S(text), cut <= n ? cut : 0, cut <= n ? n : cut - n, &shown);
        expect(&shown, wanted);
    }
    base_buf_close(&shown);
}

static void F25_values_are_restored_at_every_cut(void **state)
{
    (void)state;
    for (uint32_t output = 0; output <= RIG_OUTPUT; output += RIG_OUTPUT) {
        struct base_buf sent = {0};
        struct edge_guard g;
        rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST | output, false, "");
        assert_true(rig_request(&g, S("<EMAIL_1> is ada@lovelace.org of Blue\nHeron"), &sent));
        expect(&sent, "<EMAIL_1> is <EMAIL_2> of <WORD_1>");
        for (const struct rig_shape *s = rig_shapes; s < rig_shapes + RIG_SHAPES; s++) {
            if (s->json)
                expect_at_every_cut(&g, s, "[\"<WORD_1> \\u003cEMAIL_2\\u003e \\\\u003cWORD_1>\"]",
                                    "[\"Blue\\nHeron ada@lovelace.org \\\\u003cWORD_1>\"]");
            else
                expect_at_every_cut(&g, s, "ä<<EMAIL_2><WORD_1> <EMAIL_1> <EMAIL_2",
                                    "ä<ada@lovelace.orgBlue\nHeron <EMAIL_1> <EMAIL_2");
        }
        expect_at_every_cut(&g, rig_shapes, "Dear <EMAIL_2>. " LONG,
                            "Dear ada@lovelace.org. " LONG);
        base_buf_close(&sent);
        edge_guard_close(&g);
    }
}

static void F25_output_is_redacted_at_every_cut(void **state)
{
    struct edge_guard g;
    (void)state;
    rig_open(&g, PROTO_ACTION_redact, RIG_OUTPUT, false, "");
    expect_at_every_cut(&g, rig_shapes,
                        "Pay 4111 1111 1111 1111 for blue herons. " LONG "A blue heron",
                        "Pay <CARD> for blue herons. " LONG "A <WORD>");
    expect_at_every_cut(&g, &rig_shapes[RIG_TEXT_SHAPES], "{\"\\\"a@b.org\":4111111111111111}",
                        "{\"\\\"<EMAIL>\":\"<CARD>\"}");
    expect_at_every_cut(&g, rig_shapes, "Use\n" KEY "\nnow.", "Use\n<SECRET>\nnow.");
    edge_guard_close(&g);
}

/* Only its last part shows what it is. */
static void F25_a_long_token_waits_as_a_whole(void **state)
{
#define CLAIM "eyJzdWIiOiI4MzkyMDE3NDY1Iiwicm9sZSI6ImF1ZGl0b3IiLCJ0ZWFtIjoibm9ydGgifSwg"
    const struct proto_str text =
        S("Use eyJhbGciOiJIUzI1NiJ9." CLAIM CLAIM CLAIM CLAIM CLAIM CLAIM CLAIM
          ".r8Kq2LmZx7Vt4Nw9Bc3Hd6Jf1Gs5Yp0AeUiO now. " LONG);
    struct base_buf shown = {0};
    struct edge_guard g;
    (void)state;
    rig_open(&g, PROTO_ACTION_redact, RIG_OUTPUT, false, "");
    rig_stream(&g, rig_shapes, text, 0, 3, &shown);
    expect(&shown, "Use <SECRET> now. " LONG);
    base_buf_close(&shown);
    edge_guard_close(&g);
}

static void F25_no_byte_of_a_blocked_finding_is_shown(void **state)
{
    struct base_buf shown = {0};
    struct edge_guard g;
    (void)state;
    for (uint32_t step = 1; step < 40; step++) {
        rig_open(&g, PROTO_ACTION_block, RIG_OUTPUT, false, "");
        rig_stream(&g, &rig_shapes[step % RIG_SHAPES], S(LONG "blue heron. " LONG), 0, step,
                   &shown);
        assert_string_equal(g.error.code, "guardrail_blocked");
        assert_in_range(base_buf_len(&shown), strlen(LINE), strlen(LONG));
        edge_guard_close(&g);
    }
    base_buf_close(&shown);
}

static void F25_text_waits_only_where_a_finding_would_stop_it(void **state)
{
    const struct proto_str text = S("a blue heron. " LONG LONG);
    struct base_buf shown = {0};
    struct edge_guard g;
    (void)state;
    rig_open(&g, PROTO_ACTION_flag, RIG_OUTPUT, false, "");
    assert_int_equal(rig_stream(&g, rig_shapes, text, 1, 1, &shown), text.n - 1);
    assert_int_equal(g.done[PROTO_DETECTOR_words], PROTO_ACTION_flag);
    edge_guard_close(&g);
    rig_open(&g, PROTO_ACTION_redact, RIG_OUTPUT, false, "");
    assert_in_range(text.n - rig_stream(&g, rig_shapes, text, 1, 1, &shown), 128, 170);
    edge_guard_close(&g);
    base_buf_close(&shown);
}

/* The guard is not told of the end: it must see by itself where each text ends. */
static void pass_recording(const struct recording *r)
{
    struct base_buf bytes = {0};
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_block, RIG_OUTPUT, true, "");
    struct edge_guard_stream *s = edge_guard_stream_new(&g);
    assert_int_equal(base_buf_add(&bytes, r->bytes, r->n) + base_buf_add(&bytes, "\n\n", 2), 0);
    if (!edge_guard_stream_pass(s, &bytes, false) || base_buf_len(&bytes) != r->n + 2 ||
        memcmp(base_buf_at(&bytes), r->bytes, r->n) != 0)
        fail_msg("%s: %zu of %zu bytes. %s", r->file, base_buf_len(&bytes), r->n + 2,
                 g.error.message);
    edge_guard_stream_free(s);
    base_buf_close(&bytes);
    edge_guard_close(&g);
}

static void F25_recorded_streams_without_findings_pass_byte_for_byte(void **state)
{
    recordings_visit(state, "openai.chat", pass_recording);
    recordings_visit(state, "anthropic.messages", pass_recording);
    recordings_visit(state, "openai.responses", pass_recording);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F25_values_are_restored_at_every_cut),
        cmocka_unit_test(F25_output_is_redacted_at_every_cut),
        cmocka_unit_test(F25_a_long_token_waits_as_a_whole),
        cmocka_unit_test(F25_no_byte_of_a_blocked_finding_is_shown),
        cmocka_unit_test(F25_text_waits_only_where_a_finding_would_stop_it),
        DATA_TESTS(F25_recorded_streams_without_findings_pass_byte_for_byte),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
