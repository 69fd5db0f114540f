/* SPDX-License-Identifier: Apache-2.0
 * The passes that read a body 64 bytes at a time, each against a plain reference, on seeded texts.
 * A text ends where its memory ends, so a read behind it is a crash.
 */
#include "edge/dialect/compat.h"
#include "edge/dialect/dialect.h"
#include "edge/dialect/find.h"
#include "edge/dialect/lift.h"
#include "edge/dialect/prefix.h"
#include "edge/dialect/unescape.h"
#include "edge/translate/writer.h"

#include <ctype.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <utf8proc.h>

#include <cmocka.h>

enum { ROUNDS = 20000, ROOM = 1 << 16 };

static unsigned seed = 1;
static char text[ROOM];
static size_t length;

static size_t below(size_t n)
{
    return (size_t)rand_r(&seed) % n;
}

#define ANY(list) (list)[below(sizeof(list) / sizeof *(list))]

static void put(const char *s)
{
    length = (size_t)(stpcpy(text + length, s) - text);
}

/* Of a string that is right. */
static void put_inside(size_t bytes)
{
    static const char *const pieces[] = {"\\n",
                                         "\\t",
                                         "\\\"",
                                         "\\\\",
                                         "\\/",
                                         "\\b",
                                         "\\f",
                                         "\\r",
                                         "\\u0000",
                                         "\\u0031",
                                         "\\u00e9",
                                         "\\u07FF",
                                         "\\u0800",
                                         "\\uFDFA",
                                         "\\uffff",
                                         "\\u3300",
                                         "\\ud83d\\ude00",
                                         "\\uDBFF\\uDFFF",
                                         "\\\\u33",
                                         "é",
                                         "ж",
                                         "語",
                                         "ﷺ",
                                         "㌀",
                                         "😀",
                                         "\x7f",
                                         "1h",
                                         "1",
                                         "</think",
                                         "</thinK",
                                         "{",
                                         "]",
                                         " ",
                                         "!"};
    const size_t end = length + bytes, plain = 1 + below(2) * below(100);
    const char *often = ANY(pieces);
    while (length < end) {
        for (size_t n = below(plain); n > 0; n--)
            put("x");
        put(below(2) ? often : ANY(pieces));
    }
}

static void put_string(void)
{
    put("\"");
    put_inside(below(2) ? below(4) : below(300));
    put("\"");
}

static void put_value(unsigned depth)
{
    static const char *const words[] = {"null", "true", "-1.5e3", "0", "\"role\"", "\"\""};
    static const char *const commas[] = {",", ", ", "\n\t,\r\n"};
    const size_t kind = depth == 0 ? 2 : below(depth < 3 ? 4 : 2);
    if (kind == 0) {
        put(ANY(words));
    } else if (kind == 1) {
        put_string();
    } else {
        put(kind == 2 ? "{" : "[");
        for (size_t n = below(5); n > 0; n--) {
            if (kind == 2) {
                put_string();
                put(below(2) ? ":" : " : ");
            }
            put_value(depth + 1);
            put(n > 1 ? ANY(commas) : "");
        }
        put(below(2) ? "" : " ");
        put(kind == 2 ? "}" : "]");
    }
}

static void damage(void)
{
    static const char *const faults[] = {"\"",
                                         "\\",
                                         "\n",
                                         "\x1f",
                                         "\\x",
                                         "\\u12",
                                         "\\ud800",
                                         "\\udc00",
                                         "\\ud800\\u0041",
                                         "\x80",
                                         "\xc3",
                                         "\xe8",
                                         "\xff",
                                         "\xc0\x80",
                                         "\xe0\x9f\xbf",
                                         "\xed\xa0\x80",
                                         "\xf4\x90\x80\x80"};
    const char *fault = ANY(faults);
    if (below(8) == 0)
        length = 1 + below(length);
    else if (below(8) == 0)
        text[below(length)] = '\0';
    else
        memcpy(text + below(length), fault, strlen(fault));
}

/* A copy of the text, in front of memory that cannot be read. */
static char *fenced(void)
{
    static char *memory;
    if (memory == NULL) {
        memory = mmap(NULL, 2 * (size_t)ROOM, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        assert_int_equal(mprotect(memory, ROOM, PROT_READ | PROT_WRITE), 0);
    }
    return memcpy(memory + ROOM - length, text, length);
}

static char *any_json(void)
{
    length = 0;
    put_value(0);
    return fenced();
}

/* ---- JSON ---- */

/* Returns the length of the longest string. */
static size_t assert_same(yyjson_doc *a, yyjson_doc *b)
{
    size_t longest = 0;
    assert_int_equal(yyjson_doc_get_val_count(a), yyjson_doc_get_val_count(b));
    for (size_t i = 0; i < yyjson_doc_get_val_count(a); i++) {
        yyjson_val *x = yyjson_doc_get_root(a) + i, *y = yyjson_doc_get_root(b) + i;
        const size_t n = yyjson_get_len(x);
        assert_int_equal(yyjson_get_type(x), yyjson_get_type(y));
        assert_int_equal(n, yyjson_get_len(y));
        if (yyjson_is_raw(x))
            assert_memory_equal(yyjson_get_raw(x), yyjson_get_raw(y), n);
        if (yyjson_is_str(x)) {
            assert_true(memcmp(yyjson_get_str(x), yyjson_get_str(y), n + 1) == 0);
            longest = n > longest ? n : longest;
        }
    }
    return longest;
}

static void lifted_strings_are_those_of_yyjson(void **state)
{
    unsigned refused = 0, lifted = 0;
    (void)state;
    for (unsigned i = 0; i < 2 * ROUNDS; i++) {
        yyjson_read_err err;
        const char *why = "";
        size_t at = 0;
        char *json = any_json();
        if (i % 2 == 1) {
            damage();
            json = fenced();
        }
        yyjson_doc *plain = yyjson_read_opts(json, length, YYJSON_READ_NUMBER_AS_RAW, NULL, &err);
        yyjson_doc *fast = edge_lift_read(json, length, NULL, NULL);
        yyjson_doc *whole = edge_json_read_bounded(json, length, &why, &at);
        const size_t longest = assert_same(plain, whole);
        if (fast != NULL || (edge_lift_enabled && longest > 64))
            (void)assert_same(plain, fast);
        if (plain == NULL) {
            assert_string_equal(why, err.msg);
            assert_int_equal(at, err.pos);
        }
        refused += plain == NULL;
        lifted += fast != NULL;
        yyjson_doc_free(plain);
        yyjson_doc_free(fast);
        yyjson_doc_free(whole);
    }
    assert_true(refused > ROUNDS / 2);
    if (edge_lift_enabled)
        assert_true(lifted > ROUNDS / 2);
    else
        assert_int_equal(lifted, 0);
}

static void values_are_limited_beside_a_long_string(void **state)
{
    const size_t counts[] = {EDGE_JSON_VALUES_MAX, EDGE_JSON_VALUES_MAX + 1,
                             5 * (size_t)EDGE_JSON_VALUES_MAX};
    (void)state;
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        const char *why = "";
        size_t at;
        char *json = malloc(2 * counts[i] + 128), *end = json + sprintf(json, "[\"%0100d\"", 0);
        for (size_t n = 2; n < counts[i]; n++)
            end = stpcpy(end, ",0");
        end = stpcpy(end, "]");
        yyjson_doc *doc = edge_json_read_bounded(json, (size_t)(end - json), &why, &at);
        assert_int_equal(doc != NULL, i == 0);
        assert_string_equal(why, i == 0 ? "" : EDGE_JSON_TOO_MANY);
        yyjson_doc_free(doc);
        free(json);
    }
}

/* The second text is the first with a fault, with other strings, or after another value. */
static void an_earlier_text_changes_no_result(void **state)
{
    static char before[ROOM];
    (void)state;
    for (unsigned i = 0; i < ROUNDS / 2; i++) {
        const char *json = any_json(), *why;
        size_t n = length, at;
        const struct edge_parsed like = {memcpy(before, json, n),
                                         edge_lift_read(json, n, NULL, NULL)};
        if (i % 2 == 0) {
            damage();
        } else {
            length = 0;
            put("[");
            put_value(0);
            for (unsigned k = 0; k < 2 && length + n + 2 < ROOM; k++, length += n) {
                put(",");
                memcpy(text + length, before, n);
            }
            put("]");
        }
        json = fenced();
        yyjson_doc *plain = yyjson_read(json, length, YYJSON_READ_NUMBER_AS_RAW);
        yyjson_doc *fast = edge_json_read_like(json, length, &like, &why, &at);
        yyjson_doc_free(like.doc);
        (void)assert_same(plain, fast);
        struct edge_span walked = {0}, known;
        for (size_t k = 0; k < yyjson_doc_get_val_count(fast); k++) {
            const char *string = yyjson_get_str(yyjson_doc_get_root(fast) + k);
            if (string == NULL)
                continue;
            walked = edge_string_next(json, length, walked.end);
            if (edge_lift_span(fast, string, &known))
                assert_true(known.at == walked.at + 1 && known.end == walked.end - 1);
        }
        yyjson_doc_free(plain);
        yyjson_doc_free(fast);
    }
}

static void members_are_where_a_walk_finds_them(void **state)
{
    (void)state;
    for (unsigned i = 0; i < ROUNDS; i++) {
        struct edge_members walked, known;
        length = 0;
        put(below(2) ? "" : " \n");
        put_value(0);
        put(below(2) ? "" : "\r\n");
        char *json = fenced();
        yyjson_doc *doc = edge_lift_read(json, length, NULL, NULL);
        if (doc == NULL)
            doc = yyjson_read(json, length, 0);
        assert_true(edge_members_find(json, length, 0, &walked));
        assert_true(edge_members_of_root(doc, json, length, &known));
        assert_true(known.open == walked.open && known.n == walked.n);
        assert_true(memcmp(known.name, walked.name, known.n * sizeof *known.name) == 0);
        assert_true(memcmp(known.value, walked.value, known.n * sizeof *known.value) == 0);
        yyjson_doc_free(doc);
    }
}

static bool plain_is_utf8(const char *p, size_t n)
{
    utf8proc_int32_t c;
    utf8proc_ssize_t step = 0;
    for (size_t i = 0; i < n && step >= 0; i += (size_t)step)
        step = utf8proc_iterate((const uint8_t *)p + i, (utf8proc_ssize_t)(n - i), &c);
    return step >= 0;
}

/* All sequences of four bytes from the ends of RFC 3629's ranges. */
static void utf8_is_that_of_utf8proc(void **state)
{
    static const char bytes[] = "\x7f\x80\x8f\x90\x9f\xa0\xbf\xc0\xc1\xc2\xdf\xe0\xe1\xec\xed\xee"
                                "\xef\xf0\xf1\xf3\xf4\xf5\xff";
    const size_t k = sizeof bytes - 1;
    (void)state;
    for (size_t all = 0; all < k * k * k * k; all++) {
        const size_t at = below(3) * 62 + below(6);
        memset(text, 'x', 256);
        for (size_t i = 0, rest = all; i < 4; i++, rest /= k)
            text[at + i] = bytes[rest % k];
        length = at + (below(2) ? 4 + below(90) : below(5));
        assert_int_equal(edge_is_utf8(fenced(), length), plain_is_utf8(text, length));
    }
}

static void strings_end_at_their_quote(void **state)
{
    (void)state;
    for (unsigned i = 0; i < ROUNDS; i++) {
        length = 0;
        put_string();
        const size_t end = length;
        if (below(2))
            put_string();
        assert_int_equal(edge_string_next(fenced(), length, 0).end, end);
    }
}

static char *plain_escape(char *out, unsigned char c)
{
    static const char bytes[] = "\b\f\n\r\t\"\\";
    const char *found = memchr(bytes, c, sizeof bytes - 1);
    if (found != NULL)
        return out + sprintf(out, "\\%c", "bfnrt\"\\"[found - bytes]);
    return out + sprintf(out, c < ' ' ? "\\u%04x" : "%c", c);
}

static void all_that_needs_it_is_escaped(void **state)
{
    (void)state;
    for (unsigned i = 0; i < ROUNDS / 10; i++) {
        char expected[6 * 3000 + 1], *end = expected;
        struct base_buf out;
        const size_t rare = 1 + below(50);
        const size_t bytes = i % 3 == 0 ? ' ' : 256; /* control characters grow the most */
        length = below(i % 16 == 0 ? 3000 : 300);
        for (size_t k = 0; k < length; k++) {
            text[k] = (char)(below(rare) == 0 ? below(bytes) : 'x');
            end = plain_escape(end, (unsigned char)text[k]);
        }
        base_buf_init(&out, 0);
        assert_int_equal(edge_json_escape(&out, (struct proto_str){fenced(), (uint32_t)length}), 0);
        assert_true(proto_str_eq(edge_buf_str(&out),
                                 (struct proto_str){expected, (uint32_t)(end - expected)}));
        base_buf_close(&out);
    }
}

/* Only the case of hex digits may differ. */
/* yyjson writes the four digits after a backslash and a "u" in upper case, and we in lower case. */
static void lower_hex_escapes(char *json)
{
    for (char *p = json; (p = strchr(p, '\\')) != NULL; p += 2) {
        if (p[1] != 'u')
            continue;
        for (char *digit = p + 2; digit < p + 6; digit++)
            *digit = (char)tolower((unsigned char)*digit);
    }
}

static void strings_are_written_as_by_yyjson(void **state)
{
    static const char *const pieces[] = {"word ", "\"",   "\\",   "\n",   "\b\f",
                                         "\x1b",  "\x7f", "ü€😀", "\xe2", "\xed\xa0\x80"};
    (void)state;
    for (unsigned i = 0; i < ROUNDS / 10; i++) {
        struct base_buf out = {0};
        struct edge_writer w = {.out = &out};
        yyjson_val value = {0};
        length = 0;
        for (size_t k = below(60); k > 0; k--)
            put(pieces[below(below(20) == 0 ? 10 : 8)]);
        const struct proto_str string = {fenced(), (uint32_t)length};
        edge_write(&w, "%s", string);
        yyjson_set_strn(&value, string.p, string.n);
        size_t n = 0;
        char *expected = yyjson_val_write(&value, 0, &n);
        assert_int_equal(w.failed, expected == NULL);
        if (expected != NULL) {
            lower_hex_escapes(expected);
            assert_int_equal(out.end, n);
            assert_memory_equal(out.base, expected, n);
        }
        free(expected);
        base_buf_close(&out);
    }
}

/* ---- searches ---- */

static bool has(const char *word)
{
    return memmem(text, length, word, strlen(word)) != NULL;
}

static void words_are_found_as_by_memmem(void **state)
{
    static const char *const words[] = {"</think", "}", "xx1h", "\\ud83d\\ude00xxxx"};
    static const char *const hours[] = {"", "\"ttl\":1", "\"TTL\"", "\\u0074", "\"ttl\":\"5m\""};
    static const struct edge_provider provider;
    const struct edge_route route = {.provider = &provider};
    (void)state;
    for (unsigned i = 0; i < ROUNDS; i++) {
        const char *word = ANY(words);
        length = 0;
        put_inside(below(100));
        put(ANY(hours));
        put_inside(below(2) * below(100));
        struct edge_call call = {
            .dialect = &edge_dialect_chat, .body = fenced(), .body_len = length};
        edge_call_fit(&call, &route, "m", 0, 0);
        assert_int_equal(call.hour_cache, has("\"ttl\":1") || has("\"TTL\"") || has("\\u0074"));
        assert_int_equal(edge_text_has(call.body, length, word), has(word));
    }
}

static void base64_is_that_of_strspn(void **state)
{
    static const char all[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
    (void)state;
    for (unsigned i = 0; i < ROUNDS; i++) {
        length = below(300);
        for (size_t k = 0; k < length; k++)
            text[k] = all[below(sizeof all - 1)];
        text[below(length + 1)] = (char)below(256);
        text[length] = '\0';
        assert_int_equal(edge_text_is_base64(fenced(), length), strspn(text, all) == length);
    }
}

/* ---- growth ---- */

static int64_t nfkc_growth(utf8proc_int32_t c)
{
    uint8_t bytes[5] = {0};
    const int64_t n = utf8proc_encode_char(c, bytes);
    uint8_t *form = utf8proc_NFKC(bytes);
    const int64_t more = (int64_t)strlen((char *)form) - n;
    free(form);
    return more;
}

static void no_character_grows_more_than_is_counted(void **state)
{
    (void)state;
    for (utf8proc_int32_t c = 0x80; c < 0x20000; c = c == 0xd7ff ? 0xe000 : c + 1) {
        const int64_t more = nfkc_growth(c), n = utf8proc_encode_char(c, (uint8_t *)text);
        assert_true(edge_compat_growth(text, (size_t)n) >= more);
        (void)snprintf(text, sizeof text, "\\u%04x", (unsigned)c);
        assert_true(c > 0xffff || 6 + edge_compat_growth(text, 6) >= n + more);
    }
}

static int64_t count(const char *word)
{
    int64_t n = 0;
    for (const char *p = text; (p = strstr(p, word)) != NULL; p++)
        n++;
    return n;
}

static void each_character_counts_once(void **state)
{
    (void)state;
    for (unsigned i = 0; i < ROUNDS / 4; i++) {
        (void)any_json();
        put("  ");
        assert_int_equal(edge_compat_growth(fenced(), length),
                         30 * count("ﷺ") + 27 * count("\\uFDFA") + 15 * count("㌀") +
                             12 * count("\\u33"));
    }
}

/* ---- prefixes ---- */

static const uint64_t prime = (UINT64_C(1) << 61) - 1;

static uint64_t plain_add(uint64_t tag, uint64_t word, uint64_t point)
{
    return (uint64_t)((unsigned __int128)(tag + word) * point % prime);
}

static void a_tag_is_the_polynomial_of_its_text(void **state)
{
    (void)state;
    for (size_t n = 0; n < 1000; n++) {
        struct proto_hash key;
        struct edge_prefix p;
        struct edge_error error;
        struct edge_call call = {.dialect = &edge_dialect_chat};
        uint64_t point;
        for (size_t i = 0; i < sizeof key.b; i++)
            key.b[i] = (uint8_t)below(256);
        memcpy(&point, key.b + sizeof point, sizeof point);
        length = 0;
        put("{\"model\":\"m\",\"messages\":[{}],\"system\":\"");
        put_inside(n);
        put("\"}");
        assert_true(edge_call_read(&call, text, length, &error));
        assert_true(edge_prefix_first(&p, &call, &key));
        const struct proto_str texts[] = {proto_str_of("system"),
                                          edge_json_str(yyjson_obj_get(call.root, "system"))};
        uint64_t tag;
        memcpy(&tag, key.b, sizeof tag);
        tag >>= 4;
        for (size_t k = 0; k < 2; k++) {
            tag = plain_add(tag, (uint64_t)"ks"[k] << 40 | texts[k].n, point >> 4);
            for (size_t i = 0; i < texts[k].n; i += 7) {
                uint64_t word = 0;
                memcpy(&word, texts[k].p + i, texts[k].n - i < 7 ? texts[k].n - i : 7);
                tag = plain_add(tag, word, point >> 4);
            }
        }
        assert_int_equal(p.tag % prime, tag);
        edge_call_close(&call);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lifted_strings_are_those_of_yyjson),
        cmocka_unit_test(values_are_limited_beside_a_long_string),
        cmocka_unit_test(an_earlier_text_changes_no_result),
        cmocka_unit_test(members_are_where_a_walk_finds_them),
        cmocka_unit_test(utf8_is_that_of_utf8proc),
        cmocka_unit_test(strings_end_at_their_quote),
        cmocka_unit_test(all_that_needs_it_is_escaped),
        cmocka_unit_test(strings_are_written_as_by_yyjson),
        cmocka_unit_test(base64_is_that_of_strspn),
        cmocka_unit_test(words_are_found_as_by_memmem),
        cmocka_unit_test(no_character_grows_more_than_is_counted),
        cmocka_unit_test(each_character_counts_once),
        cmocka_unit_test(a_tag_is_the_polynomial_of_its_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
