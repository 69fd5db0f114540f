/* SPDX-License-Identifier: Apache-2.0
 * Mutations for libFuzzer that keep JSON valid. Most changes of single bytes end in the JSON
 * library's syntax error, and never reach our code. These mutations find a value anywhere in an
 * input, also in an event stream or behind HTTP headers, and change the value as a whole. Names come
 * from the dictionary that $HOLDFAST_FUZZ_DICTIONARY names. Any input also gets libFuzzer's
 * mutations, and one that makes a token longer.
 */
#include "tests/fuzz/fuzz.h"

#include <stdbool.h>
#include <yyjson.h>

size_t LLVMFuzzerMutate(uint8_t *data, size_t n, size_t max);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t n, size_t max, unsigned seed);
size_t LLVMFuzzerCustomCrossOver(const uint8_t *data, size_t n, const uint8_t *other,
                                 size_t other_n, uint8_t *out, size_t max, unsigned seed);

enum { WORDS_MAX = 8192, WORD_BYTES = 72, TEXT_MAX = 1 << 16, SEARCHES_MAX = 4 };

enum mutation { REPLACE, ADD_FIELD, REPEAT, NEST, LENGTHEN, CHANGE_TEXT, RENAME, MUTATIONS };

/* A part of an input. */
struct span {
    const uint8_t *p;
    size_t n;
};

static const char *const odd_values[] = {
    "null",
    "true",
    "false",
    "0",
    "1",
    "-1",
    "0.5",
    "255",
    "65536",
    "2147483648",
    "4294967296",
    "9223372036854775807",
    "-9223372036854775808",
    "18446744073709551615",
    "1e308",
    "1e-320",
    "\"\"",
    "\" \"",
    "\"\\u0000\"",
    "\"\\ud83d\\ude00\\r\\n\\\"\"",
    "[]",
    "{}",
    "[null]",
    "[{}]",
};

static unsigned random_state;
static char words[WORDS_MAX][WORD_BYTES]; /* JSON strings, with their quotes */
static size_t n_words;
static uint8_t text[TEXT_MAX]; /* what replaces the chosen value */
static size_t text_n;

static size_t below(size_t n)
{
    return (size_t)rand_r(&random_state) % n;
}

/* Returns a number next to a power of two, because most limits are such numbers. */
static size_t near_a_limit(unsigned bits)
{
    const size_t power = (size_t)2 << below(bits);
    return power - 1 + below(3);
}

static void load_words(void)
{
    (void)snprintf(words[n_words++], WORD_BYTES, "\"type\"");
    const char *path = getenv("HOLDFAST_FUZZ_DICTIONARY");
    FILE *file = path ? fopen(path, "r") : NULL;
    if (!file)
        return;
    char line[8 * WORD_BYTES];
    while (n_words < WORDS_MAX && fgets(line, sizeof line, file)) {
        const size_t n = strcspn(line, "\n");
        if (n < WORD_BYTES && !strchr(line, '\\'))
            memcpy(words[n_words++], line, n);
    }
    (void)fclose(file);
}

/* ---- finding a value ---- */

/* Whether a field's value or an array's first element may begin at `at`, which is at least 2. */
static bool begins_value(const uint8_t *p, size_t at)
{
    if (p[at - 1] == ':')
        return p[at - 2] == '"';
    return p[at - 1] == '[' || (p[at - 1] == ',' && p[at] == '{');
}

/* Returns a random value of the input, or an empty span. */
static struct span find_value(struct span input)
{
    for (unsigned i = 0; i < SEARCHES_MAX && input.n > 2; i++) {
        size_t at = 2 + below(input.n - 2);
        while (at < input.n && !begins_value(input.p, at))
            at++;
        while (at < input.n && input.p[at] == ' ')
            at++;
        yyjson_doc *doc =
            yyjson_read((const char *)input.p + at, input.n - at, YYJSON_READ_STOP_WHEN_DONE);
        const size_t n = yyjson_doc_get_read_size(doc);
        yyjson_doc_free(doc);
        if (n > 0)
            return (struct span){input.p + at, n};
    }
    return (struct span){input.p, 0};
}

/* Returns the quoted name and the colon before a value. The span is empty for an array's element. */
static struct span name_of(struct span input, struct span value)
{
    const uint8_t *end = value.p;
    while (end[-1] == ' ')
        end--;
    const uint8_t *quote = NULL;
    if (end[-1] == ':')
        quote = memrchr(input.p, '"', (size_t)(end - 2 - input.p));
    if (!quote)
        return (struct span){value.p, 0};
    return (struct span){quote, (size_t)(value.p - quote)};
}

/* ---- writing its replacement ---- */

static void put(struct span s)
{
    if (s.n > TEXT_MAX - text_n)
        return;
    memcpy(text + text_n, s.p, s.n);
    text_n += s.n;
}

static void put_string(const char *s)
{
    put((struct span){(const uint8_t *)s, strlen(s)});
}

static void put_any_name(void)
{
    put_string(words[below(n_words)]);
    put_string(":");
}

static void put_any_value(struct span input)
{
    switch (below(3)) {
    case 0:
        put_string(odd_values[below(sizeof odd_values / sizeof *odd_values)]);
        break;
    case 1:
        put_string(words[below(n_words)]);
        break;
    default:
        put(find_value(input));
    }
}

static void put_repeated(struct span name, struct span value)
{
    put(value);
    for (size_t i = near_a_limit(8); i > 0; i--) {
        put_string(",");
        put(name);
        put(value);
    }
}

static void put_nested(struct span name, struct span value)
{
    const bool in_objects = name.n > 0 && below(2);
    const size_t depth = below(4) ? 1 : near_a_limit(8);
    for (size_t i = 0; i < depth; i++) {
        put_string(in_objects ? "{" : "[");
        if (in_objects)
            put(name);
    }
    put(value);
    for (size_t i = 0; i < depth; i++)
        put_string(in_objects ? "}" : "]");
}

/* Writes a string without its closing quote. Any other value counts as an empty string. */
static void put_open_string(struct span value)
{
    if (value.p[0] == '"')
        put((struct span){value.p, value.n - 1});
    else
        put_string("\"");
}

static void put_lengthened(struct span value)
{
    static const char *const fillers[] = {"a", "9", "\xc3\xa9", "\\n"};
    const char *filler = fillers[below(sizeof fillers / sizeof *fillers)];
    const size_t length = near_a_limit(12);
    put_open_string(value);
    while (text_n <= length)
        put_string(filler);
    put_string("\"");
}

static void put_changed_text(struct span value)
{
    put_open_string(value);
    if (text_n > 0 && text_n + WORD_BYTES < TEXT_MAX)
        text_n = 1 + LLVMFuzzerMutate(text + 1, text_n - 1, text_n + WORD_BYTES);
    put_string("\"");
}

/* Writes a mutation of `value` into `text`, and returns the part of the input that it replaces. */
static struct span mutate(struct span input, struct span value)
{
    const struct span name = name_of(input, value);
    switch (below(MUTATIONS)) {
    case ADD_FIELD:
        put(value);
        put_string(",");
        if (name.n > 0)
            put_any_name();
        put_any_value(input);
        break;
    case REPEAT:
        put_repeated(name, value);
        break;
    case NEST:
        put_nested(name, value);
        break;
    case LENGTHEN:
        put_lengthened(value);
        break;
    case CHANGE_TEXT:
        put_changed_text(value);
        break;
    case RENAME:
        if (name.n > 0) {
            put_any_name();
            return name;
        }
        put_any_value(input);
        break;
    default:
        put_any_value(input);
    }
    return value;
}

/* Copies the input to `out`, which may be the same memory, with `text` in place of `old`. Returns
 * the new size, or 0 if that exceeds `max`. */
static size_t splice_text(struct span input, struct span old, uint8_t *out, size_t max)
{
    const size_t before = (size_t)(old.p - input.p);
    const size_t after = input.n - before - old.n;
    if (before + text_n + after > max)
        return 0;
    memmove(out + before + text_n, old.p + old.n, after);
    memmove(out, input.p, before);
    memcpy(out + before, text, text_n);
    return before + text_n + after;
}

/* Repeats a few bytes in place. A longer token reaches no new line before it overflows something, so
 * libFuzzer's own small steps seldom get there. */
static size_t stretch(uint8_t *data, size_t n, size_t max)
{
    const size_t at = below(n);
    const size_t period = 1 + below(n - at < 3 ? n - at : 3);
    const size_t length = 1 + below(near_a_limit(10));
    for (; text_n < length; text_n++)
        text[text_n] = data[at + text_n % period];
    return splice_text((struct span){data, n}, (struct span){data + at, 0}, data, max);
}

static void begin(unsigned seed)
{
    if (n_words == 0)
        load_words();
    random_state = seed;
    text_n = 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t n, size_t max, unsigned seed)
{
    begin(seed);
    if (n > 0 && below(8) == 0)
        return stretch(data, n, max);
    const struct span input = {data, n};
    const struct span value = find_value(input);
    if (value.n == 0 || below(3) == 0)
        return LLVMFuzzerMutate(data, n, max);
    return splice_text(input, mutate(input, value), data, max);
}

/* Adds a field or an element of another input. After a result of 0, libFuzzer tries something else. */
size_t LLVMFuzzerCustomCrossOver(const uint8_t *data, size_t n, const uint8_t *other,
                                 size_t other_n, uint8_t *out, size_t max, unsigned seed)
{
    begin(seed);
    if (below(2))
        return 0;
    const struct span input = {data, n};
    const struct span donor = {other, other_n};
    const struct span value = find_value(input);
    const struct span added = find_value(donor);
    if (value.n == 0 || added.n == 0)
        return 0;
    const struct span added_name = name_of(donor, added);
    const bool is_field = name_of(input, value).n > 0;
    if (is_field == (added_name.n > 0)) {
        put(value);
        put_string(",");
        put(added_name);
    }
    put(added);
    return splice_text(input, value, out, max);
}
