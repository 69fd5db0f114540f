/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/json.h"

#include "edge/dialect/block.h"
#include "edge/dialect/lift.h"
#include "edge/dialect/unescape.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <ctype.h>
#include <stdlib.h>

static yyjson_doc *read_with(const yyjson_alc *memory, const char *text, size_t n,
                             const struct edge_parsed *like, const char **why, size_t *at)
{
    enum { LIFT_BYTES = 1024 }; /* a shorter text gains nothing */
    yyjson_read_err err;
    yyjson_doc *doc = n >= LIFT_BYTES ? edge_lift_read(text, n, memory, like) : NULL;
    if (doc != NULL)
        return doc;
    /* yyjson takes a char *, but writes there only if it is told to parse in place. */
    doc = yyjson_read_opts((char *)(uintptr_t)text, n, YYJSON_READ_NUMBER_AS_RAW, memory, &err);
    if (doc == NULL) {
        *why = err.msg != NULL ? err.msg : "not JSON";
        *at = err.pos;
    }
    return doc;
}

yyjson_doc *edge_json_read(const char *text, size_t n, const char **why, size_t *at)
{
    return read_with(NULL, text, n, NULL, why, at);
}

yyjson_doc *edge_json_parse(const char *text, size_t n)
{
    const char *why;
    size_t at;
    return read_with(NULL, text, n, NULL, &why, &at);
}

yyjson_doc *edge_json_read_answer(const char *text, size_t n)
{
    return yyjson_read(text, n,
                       YYJSON_READ_NUMBER_AS_RAW | YYJSON_READ_ALLOW_INF_AND_NAN |
                           YYJSON_READ_ALLOW_INVALID_UNICODE);
}

static void *take_memory(void *arg, size_t size)
{
    bool *too_many = arg;
    *too_many = false; /* a parse begins */
    return malloc(size);
}

/* Only the list of values grows, when it is full. It could reach 16 times the size of the text. */
static void *grow_memory(void *arg, void *p, size_t old_size, size_t size)
{
    bool *too_many = arg;
    *too_many = old_size / sizeof(yyjson_val) / 2 > EDGE_JSON_VALUES_MAX;
    return *too_many ? NULL : realloc(p, size);
}

static void free_memory(void *arg, void *p)
{
    (void)arg;
    free(p);
}

yyjson_doc *edge_json_read_bounded(const char *text, size_t n, const char **why, size_t *at)
{
    return edge_json_read_like(text, n, NULL, why, at);
}

yyjson_doc *edge_json_read_like(const char *text, size_t n, const struct edge_parsed *like,
                                const char **why, size_t *at)
{
    bool too_many = false;
    const yyjson_alc memory = {take_memory, grow_memory, free_memory, &too_many};
    *at = n;
    yyjson_doc *doc = read_with(&memory, text, n, like, why, at);
    if (!too_many && yyjson_doc_get_val_count(doc) <= EDGE_JSON_VALUES_MAX)
        return doc;
    yyjson_doc_free(doc);
    *why = EDGE_JSON_TOO_MANY;
    return NULL;
}

bool edge_json_count(yyjson_val *value, int64_t *out)
{
    const char *p = yyjson_get_raw(value);
    if (p == NULL)
        return false;
    int64_t sum = 0;
    for (size_t i = 0, n = yyjson_get_len(value); i < n; i++) {
        if (p[i] < '0' || p[i] > '9' || __builtin_mul_overflow(sum, 10, &sum) ||
            __builtin_add_overflow(sum, p[i] - '0', &sum))
            return false;
    }
    *out = sum;
    return true;
}

bool edge_json_number_up(yyjson_val *value, int64_t *out)
{
    const char *p = yyjson_get_raw(value);
    return p != NULL &&
           proto_decimal_scale((struct proto_str){p, (uint32_t)yyjson_get_len(value)}, 0, out) == 0;
}

bool edge_json_nests(yyjson_val *value, unsigned depth)
{
    if (!yyjson_is_ctn(value))
        return false;
    if (depth == 0)
        return true;
    if ((size_t)(unsafe_yyjson_get_next(value) - value) <= depth)
        return false; /* It has too few values, which yyjson keeps directly behind it. */
    JSON_EACH_ITEM (item, value)
        if (edge_json_nests(item, depth - 1))
            return true;
    JSON_EACH_FIELD (name, item, value)
        if (edge_json_nests(item, depth - 1))
            return true;
    return false;
}

bool edge_json_given(yyjson_val *value)
{
    return value != NULL && !yyjson_is_null(value);
}

struct proto_str edge_json_str(yyjson_val *value)
{
    return (struct proto_str){yyjson_get_str(value),
                              (uint32_t)yyjson_get_len(value) * (uint32_t)yyjson_is_str(value)};
}

struct proto_str edge_json_scalar(yyjson_val *value)
{
    if (!yyjson_is_raw(value))
        return edge_json_str(value);
    return (struct proto_str){yyjson_get_raw(value), (uint32_t)yyjson_get_len(value)};
}

/* Most texts of a list differ in their first byte. A string ends with a NUL, so it has one. */
bool edge_json_among(yyjson_val *value, const char *const *texts)
{
    const char *s = yyjson_get_str(value);
    for (; s != NULL && *texts != NULL; texts++)
        if (**texts == *s && yyjson_equals_str(value, *texts))
            return true;
    return false;
}

bool edge_json_begins(yyjson_val *value, const char *const *beginnings)
{
    const char *s = yyjson_get_str(value);
    for (; s != NULL && *beginnings != NULL; beginnings++)
        if (**beginnings == *s && strncmp(s, *beginnings, strlen(*beginnings)) == 0)
            return true;
    return false;
}

static inline char *put_escape(char *to, unsigned char c)
{
    static const char letters[] = {['"'] = '"',  ['\\'] = '\\', ['\b'] = 'b', ['\f'] = 'f',
                                   ['\n'] = 'n', ['\r'] = 'r',  ['\t'] = 't'};
    to[0] = '\\';
    to[1] = letters[c];
    if (letters[c] != 0)
        return to + 2;
    memcpy(to + 1, (const char[]){'u', '0', '0', c < 16 ? '0' : '1', "0123456789abcdef"[c % 16]}, 5);
    return to + 6;
}

/* Escapes the first n bytes of a block, and returns the end of the result. Plain bytes are copied a
 * whole block at a time, so two blocks must be readable, and seven must be writable. */
static char *escape_block(char *to, const char *block, size_t n)
{
    size_t plain = 0;
    for (uint64_t bits = edge_block_whole(block, edge_needs_escape, NULL); bits; bits &= bits - 1) {
        const size_t at = edge_block_first(bits);
        memcpy(to, block + plain, EDGE_BLOCK);
        to = put_escape(to + (at - plain), (unsigned char)block[at]);
        plain = at + 1;
    }
    memcpy(to, block + plain, EDGE_BLOCK);
    return to + (n - plain);
}

int edge_json_escape(struct base_buf *out, struct proto_str s)
{
    enum { PIECE = 2048 };
    char padded[2 * EDGE_BLOCK], piece[PIECE + 7 * EDGE_BLOCK];
    int rc = 0;
    for (size_t i = 0; rc == 0 && i < s.n;) {
        const bool has_room = out->limit == 0 && out->cap - out->end >= sizeof piece;
        char *const start = has_room ? out->base + out->end : piece, *to = start;
        for (; i < s.n && to < start + PIECE; i += EDGE_BLOCK) {
            const size_t left = s.n - i;
            const char *block = s.p + i;
            if (left < sizeof padded)
                block = memcpy(memset(padded, ' ', sizeof padded), block, left);
            to = escape_block(to, block, left < EDGE_BLOCK ? left : EDGE_BLOCK);
        }
        if (has_room)
            out->end += (size_t)(to - start);
        else
            rc = base_buf_add(out, piece, (size_t)(to - start));
    }
    return rc;
}

/* ---- places ---- */

static bool is_escaped(const char *quote)
{
    const char *p = quote;
    while (p[-1] == '\\') /* the opening quote ends this */
        p--;
    return (quote - p) % 2 != 0;
}

/* text[i] is the opening quote. Returns the place after the closing one. */
static size_t skip_string(const char *text, size_t n, size_t i)
{
    for (i++; i < n; i += EDGE_BLOCK) {
        const uint64_t escapes = edge_block_bits(text + i, n - i, edge_block_is, "\\");
        const uint64_t behind_one = (escapes << 1 & ~(escapes << 2)) >> 2 << 2;
        uint64_t quotes = edge_block_bits(text + i, n - i, edge_block_is, "\"") & ~behind_one;
        for (; quotes != 0; quotes &= quotes - 1)
            if (!is_escaped(text + i + edge_block_first(quotes)))
                return i + edge_block_first(quotes) + 1;
    }
    return n;
}

static bool ends_word(char c)
{
    return c == ',' || c == ']' || c == '}' || c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* Returns the place after a value. */
static size_t skip_value(const char *text, size_t n, size_t i)
{
    size_t depth = 0;
    do {
        i = edge_json_skip_blanks(text, n, i);
        if (i >= n)
            return n;
        switch (text[i]) {
        case '"':
            i = skip_string(text, n, i);
            break;
        case '{':
        case '[':
            depth++;
            i++;
            break;
        case '}':
        case ']':
            depth--;
            i++;
            break;
        case ',':
        case ':':
            i++;
            break;
        default: /* a number, true, false, null */
            while (i < n && !ends_word(text[i]))
                i++;
        }
    } while (depth > 0);
    return i;
}

bool edge_members_find(const char *text, size_t n, size_t object, struct edge_members *out)
{
    out->n = 0;
    size_t i = edge_json_skip_blanks(text, n, object);
    if (i >= n || text[i] != '{')
        return false;
    out->open = ++i;
    for (;;) {
        i = edge_json_skip_blanks(text, n, i);
        if (i >= n || text[i] == '}')
            return true;
        if (text[i] == ',') {
            i++;
            continue;
        }
        if (out->n == EDGE_JSON_MEMBERS_MAX)
            return false;
        size_t name_end = skip_string(text, n, i);
        out->name[out->n] = (struct edge_span){i, name_end};
        i = edge_json_skip_blanks(text, n, name_end);
        i = edge_json_skip_blanks(text, n, i + 1); /* past ':' */
        size_t end = skip_value(text, n, i);
        out->value[out->n++] = (struct edge_span){i, end};
        i = end;
    }
}

/* The place behind the last byte before i that is no blank. */
static size_t back_over_blanks(const char *text, size_t i)
{
    while (edge_json_is_blank(text[i - 1]))
        i--;
    return i;
}

bool edge_members_of_root(yyjson_doc *doc, const char *text, size_t n, struct edge_members *out)
{
    size_t names[EDGE_JSON_MEMBERS_MAX];
    out->n = yyjson_obj_size(yyjson_doc_get_root(doc));
    if (out->n == 0 || out->n > EDGE_JSON_MEMBERS_MAX || !edge_lift_names(doc, names))
        return edge_members_find(text, n, 0, out);
    out->open = edge_json_skip_blanks(text, n, 0) + 1;
    for (size_t i = 0; i < out->n; i++) {
        const size_t name_end = skip_string(text, n, names[i]);
        const size_t colon = edge_json_skip_blanks(text, n, name_end);
        const size_t comma =
            back_over_blanks(text, i + 1 < out->n ? names[i + 1] : n) - 1; /* or } */
        out->name[i] = (struct edge_span){names[i], name_end};
        out->value[i] = (struct edge_span){edge_json_skip_blanks(text, n, colon + 1),
                                           back_over_blanks(text, comma)};
    }
    return true;
}

struct edge_span edge_item_next(const char *text, size_t n, size_t at)
{
    size_t i = edge_json_skip_blanks(text, n, at);
    i = edge_json_skip_blanks(text, n, i + 1); /* past '[' or ',' */
    return (struct edge_span){i, skip_value(text, n, i)};
}

struct edge_span edge_string_next(const char *text, size_t n, size_t at)
{
    const char *quote = memchr(text + at, '"', n - at);
    if (quote == NULL)
        return (struct edge_span){n, n};
    at = (size_t)(quote - text);
    return (struct edge_span){at, skip_string(text, n, at)};
}

int edge_member_of(yyjson_val *object, const char *key)
{
    size_t i, max;
    yyjson_val *name, *value;
    yyjson_obj_foreach(object, i, max, name, value)
    {
        if (yyjson_equals_str(name, key))
            return (int)i;
    }
    return -1;
}

struct proto_str edge_member_duplicate(yyjson_val *object)
{
    const struct proto_str none = {NULL, 0};
    struct proto_str seen[EDGE_JSON_MEMBERS_MAX];
    size_t i, max;
    yyjson_val *name, *value;
    if (!yyjson_is_obj(object))
        return none;
    yyjson_obj_foreach(object, i, max, name, value)
    {
        if (i >= EDGE_JSON_MEMBERS_MAX)
            break;
        seen[i] = edge_json_str(name);
        for (size_t j = 0; j < i; j++)
            if (proto_str_eq(seen[j], seen[i]))
                return seen[i];
    }
    return none;
}

/* Takes the next character of a key, with its case folded: U+017F folds to s, U+212A to k. */
static int next_folded(const char **p, const char *end)
{
    unsigned char c = (unsigned char)**p;
    size_t left = (size_t)(end - *p);
    if (left >= 2 && memcmp(*p, "\xC5\xBF", 2) == 0) {
        *p += 2;
        return 's';
    }
    if (left >= 3 && memcmp(*p, "\xE2\x84\xAA", 3) == 0) {
        *p += 3;
        return 'k';
    }
    *p += 1;
    return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c;
}

bool edge_key_looks_like(struct proto_str key, const char *name)
{
    const char *p = key.p, *end = key.p + key.n;
    if (proto_str_eq(key, proto_str_of(name)))
        return false;
    for (; p < end && *name != '\0'; name++)
        if (next_folded(&p, end) != (unsigned char)*name)
            return false;
    return (p == end || *p == '\0') && *name == '\0'; /* Some parsers end a name at a NUL. */
}

bool edge_key_is_snake_case(struct proto_str key, const char *name)
{
    uint32_t at = 0;
    for (; *name != '\0'; name++, at++) {
        if (isupper((unsigned char)*name)) {
            if (at == key.n || key.p[at] != '_')
                return false;
            at++;
        }
        if (at == key.n || key.p[at] != tolower((unsigned char)*name))
            return false;
    }
    return at == key.n;
}
