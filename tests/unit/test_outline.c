/* SPDX-License-Identifier: Apache-2.0
 * A long answer is metered by its outline. Each dialect must find what it finds in the answer itself,
 * also in one that is damaged.
 */
#include "edge/dialect/gemini.h"
#include "edge/dialect/outline.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { ROUNDS = 300 };

#define COUNT(list) (sizeof(list) / sizeof *(list))

/* T stands for a long text, V for a vector, L for logprobs. */
static const struct {
    const struct edge_dialect *dialect;
    const char *shape;
} shapes[] = {
    {&edge_dialect_chat,
     "{'choices':[{'message':{'content':T,'reasoning':T,'reasoning_content':T,'refusal':T},"
     "'logprobs':{'content':L},'text':T},{'text':[T,V]}],'usage':{'prompt_tokens':7,'cost':T}}"},
    {&edge_dialect_embeddings,
     "{'data':[{'embedding':V},{'embedding' : T},V],'error':T,'usage':{'total_tokens':7}}"},
    {&edge_dialect_messages,
     "{'content':[{'text':T},{'input':{'logprobs':L,'data':T,'list':[T,V]}}],'usage':{"
     "'input_tokens':7,'iterations':[{'type':'compaction','output_tokens':9}]}}"},
    {&edge_dialect_responses, "{'output':[{'content':[{'logprobs':L,'text':T}]},{'arguments':T}],"
                              "'service_tier':T,'usage':{'input_tokens':7}}"},
    {&edge_dialect_gemini,
     "{'candidates':[{'content':{'parts':[{'text':T},{'inlineData':{'data':T}}]},"
     "'groundingMetadata':{'webSearchQueries':[T,T,'a']}}],'usageMetadata':{'totalTokenCount':7}}"},
    {&edge_dialect_gemini, "[{'candidates':[{'content':{'parts':[{'text':T}]}}]},"
                           "{'candidates':V,'usageMetadata':{'totalTokenCount':7}}]"},
    {&edge_dialect_images, "{'data':[1,2,{'b64_json':T},V],'usage':{'input_tokens':7}}"},
    {&edge_dialect_chat, "[{'content':T},V]"},
};

/* The first four make a usual text. The last ones are not valid for every dialect. */
static const char *const words[] = {"word",
                                    " ",
                                    "qz",
                                    "  ",
                                    "\\n",
                                    "\\\"",
                                    "\\\\",
                                    "\\/",
                                    "\\u00e9",
                                    "\xC3\xA9",
                                    "\xF0\x9F\x98\x80",
                                    "\\ud83d\\ude00",
                                    ";base",
                                    "\\u0000",
                                    "64,",
                                    "\xFF",
                                    "\\ud83d"};
static const char *const numbers[] = {"0", "-0.125", "1e-3 ", "\n12", "NaN", "01", "", "\"a\""};

static uint64_t seed;
static struct base_buf answer;

static size_t below(size_t n)
{
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (size_t)(seed >> 33) % n;
}

static void add(const char *text)
{
    assert_int_equal(base_buf_add(&answer, text, strlen(text)), 0);
}

static void add_text(void)
{
    static const size_t lengths[] = {0, 900, 2000, 9000, 30000};
    const size_t n = lengths[below(COUNT(lengths))], odd = below(8 * n + 1);
    const size_t kinds = below(2) ? 4 : 13;
    add("\"");
    for (size_t i = 0; i < n; i++)
        add(i != odd ? words[below(kinds)] : below(2) ? ";base64," : words[13 + below(4)]);
    add("\"");
}

static void add_list(const char *item)
{
    const size_t n = below(2) ? below(3) : below(item != NULL ? 1000 : 12000),
                 odd = below(8 * n + 1);
    add("[");
    for (size_t i = 0; i < n; i++) {
        add(i > 0 ? "," : "");
        add(i == odd ? numbers[below(COUNT(numbers))] : item != NULL ? item : numbers[below(4)]);
    }
    add("]");
}

static void write_answer(const char *shape)
{
    base_buf_clear(&answer);
    for (const char *c = shape; *c != '\0'; c++) {
        const bool stands_for = c > shape && strchr(":[, ", c[-1]) != NULL;
        if (stands_for && *c == 'T')
            add_text();
        else if (stands_for && (*c == 'V' || *c == 'L'))
            add_list(*c == 'L' ? "{\"token\":\"]\",\"bytes\":[93],\"top\":[]}" : NULL);
        else
            add(*c == '\'' ? "\"" : (const char[]){*c, '\0'});
    }
}

/* Blanks before it make it long enough. */
static struct proto_str damaged(struct base_buf *out)
{
    const size_t n = below(8) == 0 ? below(answer.end) : answer.end;
    if (below(4) == 0)
        answer.base[below(answer.end)] = "\"\\[]{},:\x01"[below(9)];
    assert_int_equal(base_buf_reserve(out, EDGE_OUTLINE_BYTES + n), 0);
    memset(out->base, ' ', EDGE_OUTLINE_BYTES);
    memcpy(out->base + EDGE_OUTLINE_BYTES, answer.base, n);
    return (struct proto_str){out->base, (uint32_t)(EDGE_OUTLINE_BYTES + n)};
}

static void an_outline_is_metered_as_its_answer(void **state)
{
    const char *more = getenv("HOLDFAST_ROUNDS");
    const unsigned long rounds = more != NULL ? strtoul(more, NULL, 10) : ROUNDS;
    struct base_buf out = {0};
    unsigned long reported = 0;
    (void)state;
    for (unsigned long round = 0; round < rounds; round++) {
        const struct edge_dialect *dialect = shapes[round % COUNT(shapes)].dialect;
        const struct edge_call call = {.dialect = dialect, .choices = 1, .stores = true};
        struct edge_meter whole, outlined;
        memset(&whole, 0, sizeof whole);
        memset(&outlined, 0, sizeof outlined);
        seed = round;
        write_answer(shapes[round % COUNT(shapes)].shape);
        const struct proto_str text = damaged(&out);
        dialect->answer(&call, &whole, text.p, text.n);
        edge_outline_meter(dialect, &call, &outlined, text);
        if (memcmp((const char *)&whole, (const char *)&outlined, sizeof whole) != 0)
            fail_msg("the meters differ in round %lu", round);
        reported += whole.usage.seen;
    }
    assert_in_range(reported, rounds / 3, rounds * 5 / 6); /* valid answers, and others */
    base_buf_close(&out);
    base_buf_close(&answer);
}

static void F103_the_meter_counts_the_text_of_a_list_that_breaks_off(void **state)
{
    static const char list[] = "[{\"candidates\":[{\"content\":{\"parts\":[{\"text\":\"four";
    const struct edge_call call = {.dialect = &edge_dialect_gemini};
    struct edge_meter meter = {0};
    (void)state;
    edge_outline_meter(call.dialect, &call, &meter, proto_str_of(list));
    assert_int_equal(meter.text_bytes, strlen("four"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_outline_is_metered_as_its_answer),
        cmocka_unit_test(F103_the_meter_counts_the_text_of_a_list_that_breaks_off)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
