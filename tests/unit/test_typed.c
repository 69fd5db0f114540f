/* SPDX-License-Identifier: Apache-2.0
 * Text that people bring: however it is saved or typed, it is read like the clean text.
 * HOLDFAST_SEED=N draws other texts.
 */
#include "proto/admin/word_list.h"
#include "proto/base/check.h"
#include "proto/base/conf.h"
#include "proto/rules/guardrail.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define ANY(list) ((list)[draw(COUNT(list))])

enum { ROUNDS = 2000, BYTES = 2048 };
enum encoding { UTF8, UTF8_MARKED, UTF16_LE, UTF16_BE, ENCODINGS };

static char path[] = "/tmp/hf-typed-XXXXXX";
static uint64_t seed = 1;

static size_t draw(size_t below)
{
    seed = seed * UINT64_C(6364136223846793005) + 1442695040888963407U;
    return (seed >> 33) % below;
}

struct text {
    char p[BYTES];
    size_t n;
};

static void add_bytes(struct text *t, const void *p, size_t n)
{
    assert_true(t->n + n < BYTES);
    memcpy(t->p + t->n, p, n);
    t->n += n;
    t->p[t->n] = '\0';
}

static void add(struct text *t, const char *s)
{
    add_bytes(t, s, strlen(s));
}

static void save(const char *p, size_t n)
{
    (void)unlink(path); /* some file systems sync a file that is overwritten */
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, p, n), n);
    assert_int_equal(close(fd), 0);
}

/* The compiler encodes both forms. */
struct piece {
    const char *utf8;
    const uint16_t *utf16;
};
#define PIECE(s) ((struct piece){(const char *)u8##s, u##s})

static void encode(struct text *t, enum encoding encoding, struct piece piece)
{
    if (encoding < UTF16_LE)
        add(t, piece.utf8);
    for (const uint16_t *u = piece.utf16; encoding >= UTF16_LE && *u; u++) {
        const uint8_t bytes[] = {(uint8_t)*u, (uint8_t)(*u >> 8), (uint8_t)*u};
        add_bytes(t, bytes + (encoding == UTF16_BE), 2);
    }
}

static void any_saved_form_gives_the_clean_text(void **state)
{
    const struct piece pieces[] = {PIECE("a"),      PIECE(" "),         PIECE("\t"),
                                   PIECE("\u00fc"), PIECE("\u010d"),    PIECE("\u0a0d"),
                                   PIECE("\u65e5"), PIECE("\U0001f600")};
    const struct piece ends[] = {PIECE("\n"), PIECE("\r\n"), PIECE("\r")}, mark = PIECE("\ufeff");
    static const char *const broken[] = {"\xfc", "\xc3", "\xc0\x80", "\xed\xa0\x80",
                                         "\xf4\x90\x80\x80"};
    (void)state;
    for (unsigned round = 0; round < ROUNDS; round++) {
        const enum encoding encoding = (enum encoding)draw(ENCODINGS);
        const struct piece end = ANY(ends);
        struct text clean = {0}, file = {0};
        char why[BASE_TYPED_WHY], line[32];
        size_t n = 0, lines = 1;
        if (encoding != UTF8)
            encode(&file, encoding, mark);
        for (size_t left = draw(60); left > 0; left--) {
            const bool breaks = draw(5) == 0;
            const struct piece piece = breaks ? end : ANY(pieces);
            encode(&file, encoding, piece);
            add(&clean, breaks ? "\n" : piece.utf8);
            lines += breaks;
            if (breaks && draw(8) == 0) /* another file begins here */
                encode(&file, encoding, mark);
        }
        save(file.p, file.n);
        char *text = base_typed_read(path, BYTES, &n, why);
        assert_non_null(text);
        assert_string_equal(text, clean.p);
        assert_int_equal(n, clean.n);
        free(text);

        add(&file, encoding < UTF16_LE ? ANY(broken) : draw(2) ? "\xd8\xd8" : "x");
        save(file.p, file.n);
        assert_null(base_typed_read(path, BYTES, &n, why));
        assert_int_equal(errno, EILSEQ);
        (void)snprintf(line, sizeof line, "line %zu is ", lines);
        assert_non_null(strstr(why, line));
    }
}

static void a_key_is_read_without_what_is_around_it(void **state)
{
    static const char *const files[] = {
        "k-1",          "\ufeffk-1\r\n",         "\n\t k-1\u00a0\n",
        "\"k-1\" \r\n", "\u200b\u2018k-1\u2019", "k-1\n# M\xfcller"};
    char why[BASE_TYPED_WHY];
    (void)state;
    for (size_t i = 0; i < 2 * COUNT(files); i++) {
        save(files[i / 2], strlen(files[i / 2]));
        char *key = i % 2 ? base_typed_key_file(path, 64, why) : base_typed_key(files[i / 2], why);
        assert_string_equal(key, "k-1");
        base_typed_free(key);
    }
    assert_null(base_typed_key_file(path, 4, why));
    assert_non_null(strstr(why, "the limit is 4 bytes"));
    save("k\0-\0", 4);
    assert_null(base_typed_key_file(path, 64, why));
    assert_non_null(strstr(why, "line 1 has a zero byte"));
}

static void quotes_and_comments_of_a_configuration(void **state)
{
    static const char text[] = "# M\xfcller\r[ a  \"b\" ]\r\u00a0n\u00a0= \"7\" # seven\rs = 'x "
                               "#y'\ru = x#y\rfree = \"x\" #y\rlist = \"x\", \"y\"\r";
    struct base_conf *c = NULL;
    char error[BASE_CONF_ERROR];
    (void)state;
    save(text, sizeof text - 1);
    assert_int_equal(base_conf_load(&c, path, error), 0);
    base_conf_verbatim(c, "free");
    assert_string_equal(base_conf_get(c, "a b", "n"), "7");
    assert_string_equal(base_conf_get(c, "a b", "s"), "x #y");
    assert_string_equal(base_conf_get(c, "a b", "u"), "x#y");
    assert_string_equal(base_conf_get(c, "a b", "free"), "\"x\" #y");
    assert_string_equal(base_conf_get(c, "a b", "list"), "\"x\", \"y\"");
    base_conf_free(c);
}

/* words: with a | behind each. */
static void assert_words(const char *typed, const char *words)
{
    char why[BASE_TYPED_WHY], *stored = admin_words_convert(typed, why);
    struct text got = {0};
    assert_non_null(stored);
    struct proto_str list = proto_str_of(stored);
    for (struct proto_str word; (word = proto_words_next(&list)).n > 0; add(&got, "|"))
        add_bytes(&got, word.p, word.n);
    free(stored);
    if (strcmp(got.p, words) != 0)
        fail_msg("<%s> gives <%s>", typed, got.p);
}

static void any_typed_list_gives_its_words(void **state)
{
    static const char *const words[] = {"kestrel", "blue heron", "C++",           "-v",
                                        "1.5",     "O'Brien",    "rock 'n' roll", "*.pem",
                                        "#tag",    "3 mills",    "J. Doe",        "M\u00fcller"};
    static const char *const gaps[] = {",",  ", ",   ";",    " ; ",    "\t",
                                       "\n", "\n\n", ",,\n", "\uff0c", "\u00a0\n  "};
    static const char *const bullets[] = {"",         "",    "- ",    "* ",  "\u2022",
                                          "\u2022\t", "1. ", "12.\t", "3) ", "- [ ] "};
    static const char *const quotes[][2] = {{"", ""},
                                            {"\"", "\""},
                                            {"\u201c", "\u201d"},
                                            {"\u201e", "\u201c"},
                                            {"\u00ab\u00a0", "\u00a0\u00bb"},
                                            {"'", "'"},
                                            {"\u2018", "\u2019"}};
    (void)state;
    for (unsigned round = 0; round < ROUNDS; round++) {
        struct text typed = {0}, clean = {0};
        for (size_t left = draw(8); left > 0; left--) {
            const char *word = ANY(words), *const *quote = ANY(quotes);
            add(&typed, ANY(bullets));
            add(&typed, quote[0]);
            add(&typed, word);
            add(&typed, quote[1]);
            add(&typed, left > 1 || draw(2) ? ANY(gaps) : "");
            add(&clean, word);
            add(&clean, "|");
        }
        assert_words(typed.p, clean.p);
    }
}

static void odd_lists(void **state)
{
    char why[BASE_TYPED_WHY], wide[600];
    (void)state;
    assert_words("\"Doe, Jane\",\"a \"\"b\"\"\",\"\",\"c\nd\"", "Doe\ufe50 Jane|a \"b\"|c|d|");
    assert_words("'tis, 'x', 5\", the \"big\" one", "'tis|x|5\"|the \"big\" one|");
    assert_words("\"a\" \"b\", \"c, d", "a|b|c|d|");
    assert_words("[\n  \"a\",\n  \"b\"\n]\n", "a|b|");
    assert_words("```csv\na,b\n```\n", "a|b|");
    assert_words("sep=;\na;[b]", "a|[b]|");
    assert_words("- a\n-\n- b", "a|b|");
    assert_words("*, 1.", "*|1.|");
    char *clean = admin_words_convert(" blue heron, kestrel\n", why);
    assert_string_equal(clean, " blue heron, kestrel\n");
    free(clean);
    (void)snprintf(wide, sizeof wide, "a\n%0500d", 0);
    assert_null(admin_words_convert(wide, why));
    assert_non_null(strstr(why, "line 2 has a word or phrase of more than"));
    assert_non_null(admin_words_note(proto_str_of("-a\n-b")));
    assert_null(admin_words_note(proto_str_of("-v, kestrel, C#, TCP/IP, J. Doe, a.txt, a b c")));
    assert_null(admin_words_note(proto_str_of("blue heron")));
    static const char *const notes[][2] = {
        {"a | b", "do not part words"},         {"a / b", "do not part words"},
        {"a, kestrel # a bird", "no comments"}, {"a, kestrel*", "no wildcards"},
        {"**a**\n**b**", "no wildcards"},       {"/kestrel/i", "no patterns"},
        {"\\bkestrel\\b", "no patterns"},       {"a, kestrel.", "full stop"},
        {"Words.TXT", "name of a file"},        {"heron kestrel falcon", "one phrase"}};
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        const char *note = admin_words_note(proto_str_of(notes[i][0]));
        if (note == NULL || strstr(note, notes[i][1]) == NULL)
            fail_msg("<%s> gets <%s>", notes[i][0], note != NULL ? note : "");
    }
}

/* No order of marks makes it read outside the text, or store what the ledger would refuse. */
static void any_jumble_is_a_list(void **state)
{
    static const char *const bits[] = {"a",      " ",      "\"",     "'",       ",",    "\n",
                                       "\t",     "-",      "1.",     "[",       "]",    "(",
                                       "\u201c", "\u00a0", "\u2022", "sep=;\n", "\n```"};
    char why[BASE_TYPED_WHY];
    (void)state;
    for (unsigned round = 0; round < 20 * ROUNDS; round++) {
        struct text t = {0};
        for (size_t left = draw(12); left > 0; left--)
            add(&t, ANY(bits));
        char *typed = strdup(t.p), *stored = admin_words_convert(typed, why);
        CHECK(stored != NULL);
        assert_true(proto_lines_clean(proto_str_of(stored)));
        assert_true(strchr(typed, 'a') == NULL || strchr(typed, '`') != NULL ||
                    strchr(stored, 'a') != NULL);
        free(stored);
        free(typed);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_saved_form_gives_the_clean_text),
        cmocka_unit_test(a_key_is_read_without_what_is_around_it),
        cmocka_unit_test(quotes_and_comments_of_a_configuration),
        cmocka_unit_test(any_typed_list_gives_its_words),
        cmocka_unit_test(odd_lists),
        cmocka_unit_test(any_jumble_is_a_list),
    };
    const char *given = getenv("HOLDFAST_SEED");
    if (given)
        seed = strtoull(given, NULL, 10);
    const int fd = mkstemp(path);
    if (fd < 0)
        return 2;
    close(fd);
    const int rv = cmocka_run_group_tests(tests, NULL, NULL);
    unlink(path);
    return rv;
}
