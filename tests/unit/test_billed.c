/* SPDX-License-Identifier: Apache-2.0
 * What a provider billed for the beginning of a request bounds the next one that begins alike
 * (F1, F53).
 */
#include "edge/cost/billed.h"
#include "edge/cost/margin.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define SYSTEM "{\"role\":\"system\",\"content\":\"You are a patient librarian in a quiet town.\"}"
#define USER(text) "{\"role\":\"user\",\"content\":\"" text "\"}"
#define ANSWER(text) "{\"role\":\"assistant\",\"content\":\"" text "\"}"
#define BODY(messages, more) "{\"model\":\"m\",\"messages\":[" messages "]" more "}"
#define FIRST BODY(SYSTEM "," USER("Where are the maps?"), "")

enum { NOTHING = -1, MOST_NEW = 400, IMAGE_TOKENS = 5000 };

static const struct proto_hash alice = {{1}}, bob = {{2}};
static const struct edge_cloud_terms no_terms;
static struct edge_billed *t;
static const struct edge_dialect *dialect; /* of the requests */

static int open_table(void **state)
{
    (void)state;
    dialect = &edge_dialect_chat;
    t = edge_billed_new(1);
    return t == NULL;
}

static int close_table(void **state)
{
    (void)state;
    edge_billed_free(t);
    return 0;
}

static int64_t bound_of(const char *body, const struct proto_hash *cred, size_t route,
                        struct edge_billed_call *out)
{
    struct edge_error error;
    struct edge_call call = {.dialect = dialect};
    assert_true(edge_call_read(&call, body, strlen(body), &error));
    call.image_tokens = (int64_t)call.parts.images * IMAGE_TOKENS;
    const struct edge_billed_target target = {.route = route, .terms = &no_terms};
    int64_t bound = edge_billed_bound(t, &call, cred, &target, out);
    edge_call_close(&call);
    return bound == INT64_MAX ? NOTHING : bound;
}

static int64_t bound(const char *body)
{
    struct edge_billed_call call;
    return bound_of(body, &alice, 0, &call);
}

static void bill(const char *body, int64_t tokens)
{
    struct edge_billed_call call;
    (void)bound_of(body, &alice, 0, &call);
    edge_billed_learn(t, &call, tokens);
}

static void F53_a_conversation_costs_what_it_did_and_what_is_new(void **state)
{
    (void)state;
    assert_int_equal(bound(FIRST), NOTHING);
    bill(FIRST, 5000);
    assert_in_range(bound(FIRST), 5000, 5100);
    assert_in_range(bound(BODY(SYSTEM "," USER("Where are the maps?") "," ANSWER(
                                   "Upstairs.") "," USER("Thanks."),
                               ",\"max_tokens\":7")),
                    5000, 5000 + MOST_NEW);
    /* Another conversation with the same system prompt. */
    assert_in_range(bound(BODY(SYSTEM "," USER("Hello"), "")), 5000, 5000 + MOST_NEW);
    bill(BODY(SYSTEM "," USER("Hi"), ""), 4000);
    assert_in_range(bound(BODY(SYSTEM "," USER("Hello"), "")), 4000, 4000 + MOST_NEW);
    assert_in_range(bound(FIRST), 4000, 4000 + MOST_NEW);
}

/* Prefixes are looked up in groups. The last bill counts at each place in a group. */
static void F53_each_turn_of_a_long_conversation_is_known(void **state)
{
    (void)state;
    enum { TURNS = 100 };
    static const char message[] = "," USER("Go on.");
    char body[sizeof FIRST + TURNS * sizeof message] = FIRST;
    bill(body, 5000);
    const int64_t first = bound(body);
    for (int64_t turn = 1; turn <= TURNS; turn++) {
        const size_t at = strlen(body) - strlen("]}");
        (void)snprintf(body + at, sizeof body - at, "%s]}", message);
        bill(body, 5000 + turn);
        assert_int_equal(bound(body), first + turn);
    }
}

static void F53_only_the_same_beginning_counts(void **state)
{
    (void)state;
    struct edge_billed_call call;
    bill(FIRST, 100);
    assert_int_equal(bound_of(FIRST, &bob, 0, &call), NOTHING);
    assert_int_equal(bound_of(FIRST, &alice, 1, &call), NOTHING);
    assert_int_equal(bound(BODY(SYSTEM "," USER("Where are the maps?"), ",\"tools\":[]")), NOTHING);
    /* The cache's marks move from turn to turn. */
    assert_in_range(bound(BODY("{\"role\":\"system\",\"cache_control\":{\"type\":\"ephemeral\"},"
                               "\"content\":\"You are a patient librarian in a quiet town.\"}",
                               "")),
                    100, 300);
}

/* The model reads a tool's schema, whatever its members are called. */
static void F1_only_a_mark_of_a_message_is_left_out(void **state)
{
    (void)state;
#define LONG "ten words that the model reads, and more of them"
#define SCHEMA(text)                                                                               \
    BODY(USER("hi"), ",\"tools\":[{\"type\":\"function\",\"function\":{\"parameters\":"            \
                     "{\"properties\":{\"cache_control\":{\"type\":\"" text "\"}}}}}]")
#define MARKED(mark) BODY("{\"role\":\"user\",\"content\":\"hi\",\"cache_control\":" mark "}", "")
    bill(SCHEMA("string"), 100);
    assert_int_equal(bound(SCHEMA("number")), NOTHING);
    bill(MARKED("{\"type\":\"ephemeral\"}"), 100);
    int64_t same = bound(MARKED("{\"type\":\"ephemeral\",\"ttl\":\"1h\"}"));
    assert_in_range(same, 100, 200);
    assert_true(bound(MARKED("{\"type\":\"" LONG "\"}")) > same + (int64_t)strlen(LONG));
    assert_true(bound(MARKED("{\"description\":\"x\"}")) > same);
}

static void F1_every_byte_counts(void **state)
{
    (void)state;
    char body[] = BODY(USER("abcdefghijklmnopqrstuvwxyz, thirty or so"), "");
    bill(body, 5000);
    int64_t same = bound(body);
    for (char *p = strstr(body, "abc"); *p != '"'; p++) {
        char was = *p;
        *p = '#';
        assert_true(bound(body) > same);
        *p = was;
    }
    assert_int_equal(bound(body), same);
}

static void F1_new_text_counts_with_the_words_that_its_characters_stand_for(void **state)
{
    (void)state;
    bill(FIRST, 5000);
    const int64_t plain = bound(BODY(SYSTEM "," USER("Where are the maps?") "," USER("aaa"), ""));
    const char *odd = BODY(SYSTEM "," USER("Where are the maps?") "," USER("\xef\xb7\xba"), "");
    assert_in_range(bound(odd), plain + 12, plain + 40);
}

/* Each of them could be billed at more than was known of it. */
static void F1_what_may_count_otherwise_the_next_time_is_not_known(void **state)
{
    (void)state;
#define PART(part) BODY("{\"role\":\"user\",\"content\":[" part "]}", "")
    static const char *const bodies[] = {
        PART("{\"type\":\"image_url\",\"image_url\":{\"url\":\"https://example.com/a.png\"}}"),
        PART("{\"type\":\"file\",\"file\":{\"file_data\":\"https://example.com/a.pdf\"}}"),
        PART("{\"type\":\"file\",\"file\":{\"file_data\":\"AAAA\",\"file_url\":\"AAAA\"}}"),
        PART("{\"type\":\"input_audio\",\"input_audio\":{\"data\":\"https://example.com/a.wav\"}}"),
        PART("{\"type\":\"video\"}"),
        BODY(USER("hi"), ",\"tools\":[{\"type\":\"web_search\"}]"),
        BODY(USER("hi"), ",\"transforms\":[\"middle-out\"]"),
    };
    for (size_t i = 0; i < sizeof bodies / sizeof *bodies; i++) {
        bill(bodies[i], 1000);
        assert_int_equal(bound(bodies[i]), NOTHING);
    }
    /* This API takes no messages, so the provider may ignore them. */
    struct edge_error error;
    struct edge_billed_call other;
    struct edge_call call = {.dialect = &edge_dialect_completions};
    assert_true(edge_call_read(&call, FIRST, strlen(FIRST), &error));
    const struct edge_billed_target target = {.terms = &no_terms};
    (void)edge_billed_bound(t, &call, &alice, &target, &other);
    edge_call_close(&call);
    edge_billed_learn(t, &other, 1);
    assert_int_equal(bound(FIRST), NOTHING);
    /* Thinking may be left out of a later turn's input, and come back in the one after it. */
    static const char thinking[] =
        BODY(USER("hi") ",{\"role\":\"assistant\",\"content\":\"hello\",\"reasoning_content\":"
                        "\"The user greets me. I should greet them, and ask what they need.\"}",
             "");
    bill(thinking, 100);
    assert_in_range(bound(thinking), 100 + 64 + 64, 100 + 64 + 300);
    static const char marked[] =
        BODY(USER("hey") "," ANSWER("<think>The user greets me. I should greet them, and ask what "
                                    "they need today, and be brief.</think>Hello!"),
             "");
    bill(marked, 100);
    assert_in_range(bound(marked), 100 + 64 + 64, 100 + 64 + 300);
}

/* What a coding agent sends: the same members, and in each turn a few messages more. */
static void assert_agent_turns(const char *head, const char *first, const char *more)
{
    char body[2048];
    snprintf(body, sizeof body, "%s[%s]}", head, first);
    bill(body, 20000);
    snprintf(body, sizeof body, "%s[%s,%s]}", head, first, more);
    assert_in_range(bound(body), 20000, 20000 + (int64_t)strlen(more) + MOST_NEW);
}

static void F53_a_coding_agents_turns_are_known(void **state)
{
    (void)state;
#define CLAUDE(edit)                                                                               \
    "{\"model\":\"m\",\"max_tokens\":9,\"system\":[{\"type\":\"text\",\"text\":\"You are an "      \
    "agent.\"}],\"thinking\":{\"type\":\"adaptive\"},\"context_management\":{\"edits\":[{"         \
    "\"type\":\"" edit "\"}]},\"tools\":[{\"name\":\"Bash\"}],\"messages\":"
#define CALLS                                                                                      \
    "{\"role\":\"assistant\",\"content\":[{\"type\":\"tool_use\",\"id\":\"1\",\"name\":\"Bash\","  \
    "\"input\":{\"command\":\"ls\"}}]}"
#define RESULT                                                                                     \
    "{\"role\":\"user\",\"content\":[{\"type\":\"tool_result\",\"tool_use_id\":\"1\",\"content\":" \
    "[{\"type\":\"text\",\"text\":\"a b\"}]}]}"
    dialect = &edge_dialect_messages;
    assert_agent_turns(CLAUDE("clear_thinking_20251015"), USER("hi"), CALLS "," RESULT);
    assert_agent_turns(CLAUDE("clear_thinking_20251015"), USER("hi") "," CALLS "," RESULT,
                       CALLS "," RESULT);
    /* What may be left out in one turn, and not in another, or is not in the body. */
    static const char *const unknown[] = {
        CLAUDE("clear_tool_uses_20250919") "[" USER("hi") "]}",
        CLAUDE("clear_thinking_20251015") "[{\"role\":\"user\",\"content\":[{\"type\":"
                                          "\"tool_result\",\"content\":[{\"type\":\"image\","
                                          "\"source\":{\"type\":\"url\",\"url\":\"https://"
                                          "example.com\"}}]}]}]}",
    };
    for (size_t i = 0; i < sizeof unknown / sizeof *unknown; i++) {
        bill(unknown[i], 1000);
        assert_int_equal(bound(unknown[i]), NOTHING);
    }
    dialect = &edge_dialect_responses;
#define CODEX                                                                                      \
    "{\"model\":\"m\",\"store\":false,\"instructions\":\"You are an "                              \
    "agent.\",\"tools\":[{\"type\":"                                                               \
    "\"function\"}],\"input\":"
    assert_agent_turns(
        CODEX,
        "{\"type\":\"message\",\"role\":\"user\",\"content\":[{\"type\":"
        "\"input_text\",\"text\":\"hi\"}]}",
        "{\"type\":\"function_call\",\"call_id\":\"1\",\"name\":\"ls\",\"arguments\":"
        "\"{}\"},{\"type\":\"function_call_output\",\"call_id\":\"1\",\"output\":"
        "\"a b\"}");
    static const char kept[] =
        CODEX "[{\"type\":\"reasoning\",\"id\":\"rs_1_hf0123456789abcdef0123456789abcdef\"}]}";
    bill(kept, 1000);
    assert_int_equal(bound(kept), NOTHING);
    static const char named[] = CODEX "[{\"id\":\"msg_1_hf0123456789abcdef0123456789abcdef\"}]}";
    bill(named, 1000);
    assert_int_equal(bound(named), NOTHING);
}

#define IMAGE(data)                                                                                \
    "{\"role\":\"user\",\"content\":[{\"type\":\"image_url\",\"image_url\":{\"url\":"              \
    "\"data:image/png;base64," data "\"}}]}"

static void F64_an_image_is_known_from_its_second_turn_on(void **state)
{
    (void)state;
    bill(BODY(SYSTEM, ""), 50);
    assert_in_range(bound(BODY(SYSTEM "," IMAGE("iVBOR"), "")) - IMAGE_TOKENS, 50, MOST_NEW);
    bill(BODY(SYSTEM "," IMAGE("iVBOR"), ""), 1300);
    assert_in_range(bound(BODY(SYSTEM "," IMAGE("iVBOR") "," USER("What is it?"), "")), 1300, 1600);
    assert_in_range(bound(BODY(SYSTEM "," IMAGE("iVBOS"), "")) - IMAGE_TOKENS, 50, MOST_NEW);
    static const char pdf[] =
        BODY(SYSTEM "," IMAGE("iVBOR") ",{\"role\":\"user\",\"content\":[{\"type\":\"image_url\","
                                       "\"image_url\":\"data:application/pdf;base64,AAAA\"}]}",
             "");
    assert_int_equal(bound(pdf), NOTHING);
}

static void F1_a_bill_above_the_bound_corrects_what_its_credential_knows(void **state)
{
    (void)state;
    struct edge_billed_call call;
    bill(FIRST, 100);
    bill(FIRST, 0); /* no report */
    (void)bound_of(FIRST, &bob, 0, &call);
    edge_billed_learn(t, &call, 100);
    assert_in_range(bound_of(FIRST, &bob, 0, &call), 100, 200);
    edge_billed_learn(t, &call, 700);
    assert_in_range(bound_of(FIRST, &bob, 0, &call), 700, 800);
    assert_in_range(bound(FIRST), 100, 200);
}

static void F1_the_margin_is_twice_the_largest_excess_of_the_last_hour(void **state)
{
    (void)state;
    edge_billed_note_excess(t, 7, 1, 500, 1000);
    edge_billed_note_excess(t, 7, 1, 200, 2000);
    assert_int_equal(edge_billed_margin(t, 7, 1, 2000), 1000);
    assert_int_equal(edge_billed_margin(t, 6, 2, 2000), 0); /* It has the same place. */
    assert_int_equal(edge_billed_margin(t, 7, 2, 2000), 0);
    assert_int_equal(edge_billed_margin(t, 7, 1, 1000 + EDGE_MARGIN_MS), 400);
    assert_int_equal(edge_billed_margin(t, 7, 1, 2000 + EDGE_MARGIN_MS), 0);
}

#define TABLE_TEST(f) cmocka_unit_test_setup_teardown(f, open_table, close_table)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TABLE_TEST(F53_a_conversation_costs_what_it_did_and_what_is_new),
        TABLE_TEST(F53_each_turn_of_a_long_conversation_is_known),
        TABLE_TEST(F53_only_the_same_beginning_counts),
        TABLE_TEST(F1_only_a_mark_of_a_message_is_left_out),
        TABLE_TEST(F1_every_byte_counts),
        TABLE_TEST(F1_new_text_counts_with_the_words_that_its_characters_stand_for),
        TABLE_TEST(F1_what_may_count_otherwise_the_next_time_is_not_known),
        TABLE_TEST(F53_a_coding_agents_turns_are_known),
        TABLE_TEST(F64_an_image_is_known_from_its_second_turn_on),
        TABLE_TEST(F1_a_bill_above_the_bound_corrects_what_its_credential_knows),
        TABLE_TEST(F1_the_margin_is_twice_the_largest_excess_of_the_last_hour),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
