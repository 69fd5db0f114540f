/* SPDX-License-Identifier: Apache-2.0
 * Requests of chat completions: malformed and hostile JSON. Good ones are in tests/cases/chat.case.
 */
#include "data_sets.h"
#include "edge/dialect/dialect.h"

#include <dirent.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define MESSAGES "\"messages\":[{\"role\":\"user\",\"content\":\"hi\"}]"

static const struct edge_provider_kind kind;
static const struct edge_provider provider = {.kind = &kind};
static const struct edge_route renamed = {.provider = &provider,
                                          .model = "m",
                                          .upstream_model = "real \"one\"",
                                          .bound_member = EDGE_BOUND_MAX_TOKENS};

static struct edge_error error;

static bool read_body(struct edge_call *call, const char *body)
{
    size_t n = strlen(body);
    char *exact = malloc(n); /* without a NUL, so that a sanitizer finds a read past the end */
    memcpy(exact, body, n);
    *call = (struct edge_call){.dialect = &edge_dialect_chat};
    bool good = edge_call_read(call, exact, n, &error);
    call->body = body; /* the same bytes, which outlive this */
    free(exact);
    return good;
}

static void assert_forwarded(const char *body, const struct edge_route *route, const char *expected)
{
    struct edge_call call;
    struct base_buf out;
    base_buf_init(&out, 0);
    assert_true(read_body(&call, body));
    assert_true(edge_call_edit(&call, route, 100, &out, &error));
    assert_int_equal(base_buf_add(&out, "", 1), 0);
    assert_string_equal(base_buf_at(&out), expected);
    edge_call_close(&call);
    base_buf_close(&out);
}

static void F27_bad_bodies_are_400(void **state)
{
    (void)state;
    const struct {
        const char *body, *code;
    } cases[] = {
        {"", "invalid_json"},
        {"[]", "invalid_json"},
        {"{\"model\":\"m\"," MESSAGES "} x", "invalid_json"},
        {"{\"model\":\"m\",/* no */" MESSAGES "}", "invalid_json"},
        {"{\"model\":\"m\"," MESSAGES ",}", "invalid_json"},
        {"{\"model\":\"m\"," MESSAGES ",\"x\":NaN}", "invalid_json"},
        {"\xEF\xBB\xBF{\"model\":\"m\"," MESSAGES "}", "invalid_json"},
        {"{\"model\":\"m\"," MESSAGES ",\"x\":\"\xff\"}", "invalid_json"},
        {"{" MESSAGES "}", "missing_required_parameter"},
        {"{\"model\":\"\"," MESSAGES "}", "missing_required_parameter"},
        {"{\"model\":7," MESSAGES "}", "missing_required_parameter"},
        {"{\"model\":\"a\\u0000b\"," MESSAGES "}", "invalid_value"},
        {"{\"model\":\"m\"}", "missing_required_parameter"},
        {"{\"model\":\"m\",\"messages\":[]}", "missing_required_parameter"},
        {"{\"model\":\"m\",\"messages\":[7]}", "invalid_type"},
        {"{\"model\":\"m\",\"model\":\"n\"," MESSAGES "}", "duplicate_key"},
        {"{\"model\":\"m\",\"mod\\u0065l\":\"n\"," MESSAGES "}", "duplicate_key"},
        {"{\"max_tokens\":1,\"model\":\"m\"," MESSAGES ",\"max_tokens\":99}", "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"stream_options\":{\"include_usage\":true,"
         "\"include_usage\":false}}",
         "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"metadata\":{\"customer_id\":\"a\","
         "\"customer_id\":\"b\"}}",
         "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"MAX_TOKENS\":99,\"max_tokens\":1}", "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"Model\":\"n\"}", "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_to\xE2\x84\xAA"
         "ens\":9}",
         "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"me\\u017f\\u017fages\":[]}", "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"Plugins\":[]}", "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"stream_options\":{\"Include_usage\":false}}",
         "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":\"x\",\"content\":[]}]}", "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":\"x\",\"Content\":[]}]}", "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":[{\"type\":\"text\",\"text\":\"x\","
         "\"type\":\"image_url\"}]}]}",
         "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":[{\"type\":\"image_url\",\"image_url\":"
         "{\"url\":\"data:\",\"url\":\"https://x\"}}]}]}",
         "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":[{\"type\":\"file\",\"file\":"
         "{\"file_data\":\"data:\",\"File_data\":\"https://x\"}}]}]}",
         "duplicate_key"},
        {"{\"model\":\"m\",\"messages\":[{\"content\":{\"type\":\"input_audio\",\"input_audio\":"
         "{\"data\":\"a\",\"data\":\"b\"}}}]}",
         "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"tools\":[{\"type\":\"function\","
         "\"type\":\"web_search\"}]}",
         "duplicate_key"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_tokens\":0}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_tokens\":-1}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_tokens\":1.5}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_tokens\":\"9\"}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"max_tokens\":99999999999999999999}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"n\":1000}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"stream\":\"yes\"}", "invalid_type"},
        {"{\"model\":\"m\"," MESSAGES ",\"stream_options\":[]}", "invalid_type"},
        {"{\"model\":\"m\"," MESSAGES ",\"user\":\"a\\nb\"}", "invalid_value"},
        {"{\"model\":\"m\"," MESSAGES ",\"user\":[\"u\"]}", "invalid_type"},
        {"{\"model\":\"m\"," MESSAGES ",\"metadata\":{\"customer_id\":{}}}", "invalid_type"},
        {"{\"model\":\"m\"," MESSAGES ",\"user\":\"u\",\"metadata\":{\"customer_id\":false}}",
         "invalid_type"},
        {"{\"model\":\"m\"," MESSAGES ",\"user\":true,\"metadata\":{\"customer_id\":\"c\"}}",
         "invalid_type"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct edge_call call;
        assert_false(read_body(&call, cases[i].body));
        assert_int_equal(error.status, 400);
        assert_string_equal(error.code, cases[i].code);
        edge_call_close(&call);
    }
}

static void a_number_names_the_customer_by_its_text(void **state)
{
    static const char *const bodies[] = {"{\"model\":\"m\"," MESSAGES ",\"user\":42}",
                                         "{\"model\":\"m\"," MESSAGES
                                         ",\"user\":7,\"metadata\":{\"customer_id\":42}}"};
    (void)state;
    for (size_t i = 0; i < sizeof bodies / sizeof *bodies; i++) {
        struct edge_call call;
        assert_true(read_body(&call, bodies[i]));
        assert_string_equal(call.customer, "42");
        edge_call_close(&call);
    }
}

static void F27_depth_and_width_are_bounded(void **state)
{
    (void)state;
    struct edge_call call;
    static char body[1 << 20];
    for (int depth = EDGE_JSON_DEPTH_MAX - 2; depth <= EDGE_JSON_DEPTH_MAX + 1; depth++) {
        char *o = body + sprintf(body, "{\"model\":\"m\"," MESSAGES ",\"x\":");
        for (int i = 0; i < depth; i++)
            *o++ = '[';
        for (int i = 0; i < depth; i++)
            *o++ = ']';
        strcpy(o, "}");
        assert_int_equal(read_body(&call, body), depth < EDGE_JSON_DEPTH_MAX);
        edge_call_close(&call);
    }
    for (int width = EDGE_JSON_MEMBERS_MAX - 3; width < EDGE_JSON_MEMBERS_MAX; width++) {
        char *o = body + sprintf(body, "{\"model\":\"m\"," MESSAGES);
        for (int i = 0; i < width; i++)
            o += sprintf(o, ",\"k%d\":%d", i, i);
        strcpy(o, "}");
        assert_int_equal(read_body(&call, body), width + 2 <= EDGE_JSON_MEMBERS_MAX);
        edge_call_close(&call);
    }
}

/* Whatever a client sends, the worker's other calls do not wait long. */
static void F63_the_number_of_values_is_bounded(void **state)
{
    (void)state;
    struct edge_call call;
    static char body[1 << 20];
    for (int n = 300000; n <= 400000; n += 100000) {
        char *o = body + sprintf(body, "{\"model\":\"m\"," MESSAGES ",\"x\":[0");
        for (int i = 1; i < n; i++, o += 2)
            memcpy(o, ",0", 2);
        strcpy(o, "]}");
        assert_int_equal(read_body(&call, body), n == 300000);
        edge_call_close(&call);
    }
}

/* Members are found behind every string, also a long one of quotes and backslashes. */
static void F27_escapes_do_not_end_a_string(void **state)
{
    (void)state;
    static const char *const ends[] = {"", "\\\"", "\\\\", "\\\\\\\"", "a\\\\", "\\\"a", "\\u0022"};
    char x[1024], body[2048], expected[2048];
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        for (size_t repeat = 0; repeat < 140; repeat++) {
            size_t n = 0;
            x[0] = '\0';
            for (size_t j = 0; j < repeat; j++)
                n += (size_t)sprintf(x + n, "%s", j % 3 == 0 ? ends[i] : "\\\"");
            snprintf(body, sizeof body,
                     "{\"x\":\"%s%s\",\"model\":\"m\",\"max_tokens\":1," MESSAGES "}", x, ends[i]);
            snprintf(expected, sizeof expected,
                     "{\"x\":\"%s%s\",\"model\":\"real \\\"one\\\"\",\"max_tokens\":1," MESSAGES
                     "}",
                     x, ends[i]);
            assert_forwarded(body, &renamed, expected);
        }
    }
}

/* Every "x" becomes its number, the last one first; an "a" is inserted before the second. */
static void F27_a_text_takes_any_number_of_edits(void **state)
{
    (void)state;
    enum { PLACES = 1000 };
    char text[2 * PLACES + 1], expected[4 * PLACES + 2], *e = expected;
    struct edge_edits edits;
    struct base_buf out;
    for (size_t i = 0; i < PLACES; i++)
        memcpy(text + 2 * i, "x,", 3);
    base_buf_init(&out, 0);
    edge_edits_init(&edits, &out);
    for (size_t i = PLACES; i-- > 0;) {
        char number[24];
        snprintf(number, sizeof number, "%03zu", i);
        if (i == 1)
            edge_edits_put(&edits, (struct edge_span){2, 2}, "a");
        edge_edits_put(&edits, (struct edge_span){2 * i, 2 * i + 1}, number);
    }
    for (size_t i = 0; i < PLACES; i++)
        e += sprintf(e, i == 1 ? "a%03zu," : "%03zu,", i);
    assert_int_equal(edge_edits_apply(&edits, text, 2 * PLACES), 0);
    assert_int_equal(base_buf_len(&out), e - expected);
    assert_memory_equal(base_buf_at(&out), expected, base_buf_len(&out));
    base_buf_close(&out);
}

static void F27_an_edit_without_memory_is_an_error(void **state)
{
    (void)state;
    struct edge_edits edits;
    struct base_buf out;
    base_buf_init(&out, 4);
    edge_edits_init(&edits, &out);
    edge_edits_put(&edits, (struct edge_span){0, 0}, "abc");
    edge_edits_put(&edits, (struct edge_span){0, 0}, "def");
    assert_true(edge_edits_apply(&edits, "x", 1) < 0);
    base_buf_close(&out);
}

/* ---- texts that are JSON, or nearly ---- */

/* The name's first letter says what must happen: y is accepted, n is refused, i may be either. */
static void judge(const char *name, const char *text, size_t n)
{
    const char *why;
    size_t at;
    struct edge_call call = {.dialect = &edge_dialect_chat};
    char *exact = malloc(n > 0 ? n : 1);
    memcpy(exact, text, n);
    yyjson_doc *doc = edge_json_read(exact, n, &why, &at);
    if (name[0] != 'i' && (doc != NULL) != (name[0] == 'y'))
        fail_msg("%s: %s", name, doc != NULL ? "accepted" : why);
    yyjson_doc_free(doc);
    edge_call_read(&call, exact, n, &error); /* whatever it returns, it does no harm */
    edge_call_close(&call);
    free(exact);
}

static void judge_file(const char *folder, const char *name)
{
    char path[1024], text[200000];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *f = fopen(path, "rb");
    assert_non_null(f);
    size_t n = fread(text, 1, sizeof text, f);
    fclose(f);
    judge(name, text, n);
}

/* Each line has a name, a blank and a text, in which %XX stands for a byte. */
static void F27_json_texts(void **state)
{
    char name[64], line[256], text[256];
    unsigned judged = 0;
    FILE *f = fopen(data_path(state, "json/texts.txt"), "r");
    assert_non_null(f);
    for (; fscanf(f, "%63s %255[^\n]", name, line) == 2; judged++) {
        size_t n = 0;
        for (const char *p = line; *p != '\0'; p += *p == '%' ? 3 : 1)
            text[n++] = *p == '%' ? (char)strtol((char[]){p[1], p[2], '\0'}, NULL, 16) : *p;
        judge(name, text, n);
    }
    fclose(f);
    assert_true(judged >= 26);
}

static void F27_JSONTestSuite(void **state)
{
    const char *tar = data_path(state, "json/JSONTestSuite.tar");
    char folder[] = "/tmp/holdfast-json-XXXXXX", command[1024];
    unsigned judged = 0;
    assert_non_null(mkdtemp(folder));
    snprintf(command, sizeof command, "tar -xf '%s' -C %s --strip-components=1 test_parsing", tar,
             folder);
    assert_int_equal(system(command), 0);
    DIR *dir = opendir(folder);
    assert_non_null(dir);
    for (struct dirent *e; (e = readdir(dir)) != NULL;) {
        if (strchr("yni", e->d_name[0]) != NULL && e->d_name[1] == '_') {
            judge_file(folder, e->d_name);
            judged++;
        }
    }
    closedir(dir);
    snprintf(command, sizeof command, "rm -r %s", folder);
    assert_int_equal(system(command), 0);
    assert_true(judged > 300);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F63_the_number_of_values_is_bounded),
        cmocka_unit_test(F27_escapes_do_not_end_a_string),
        cmocka_unit_test(F27_bad_bodies_are_400),
        cmocka_unit_test(a_number_names_the_customer_by_its_text),
        cmocka_unit_test(F27_depth_and_width_are_bounded),
        cmocka_unit_test(F27_a_text_takes_any_number_of_edits),
        cmocka_unit_test(F27_an_edit_without_memory_is_an_error),
        DATA_TEST(F27_json_texts, "sample"),
        DATA_TEST(F27_JSONTestSuite, "shared"),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
