/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/word_list.h"

#include "proto/rules/guardrail.h"
#include "proto/text/str.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SMALL_COMMA "\xef\xb9\x90"
#define SMALL_SEMICOLON "\xef\xb9\x94"

/* How far a word's closing quote is looked for. */
enum { QUOTED_MAX = 16 * PROTO_NAME_MAX };

struct reader {
    const char *p, *end;  /* the text that is left */
    char *out;            /* behind the words so far */
    bool bulleted;        /* an earlier word had a bullet */
    const char *unclosed; /* no single quote before it has a closing one */
    const char *too_long; /* the first word that is; NULL: none */
};

/* The length of the text of the list that begins p; 0: none does. */
static size_t one_of(const char *p, const char *const *list)
{
    for (; *list != NULL; list++)
        if (*p == **list && strncmp(p, *list, strlen(*list)) == 0)
            return strlen(*list);
    return 0;
}

static size_t separator(const char *p)
{
    /* With those of Chinese, Japanese and Arabic, and Unicode's line ends. */
    static const char *const all[] = {",",      ";",      "\t",     "\n",     "\uff0c", "\uff1b",
                                      "\u3001", "\u060c", "\u061b", "\u2028", "\u2029", NULL};
    return one_of(p, all);
}

static size_t blank(const struct reader *r, const char *p)
{
    return base_typed_blank(p, (size_t)(r->end - p));
}

static size_t quote(const struct reader *r, const char *p)
{
    return base_typed_quote(p, (size_t)(r->end - p));
}

static const char *behind_blanks(const struct reader *r, const char *p)
{
    while (!separator(p) && blank(r, p))
        p += blank(r, p);
    return p;
}

/* The length of "12.", "12)", "(12)" or "a)" at p; 0: it has none. */
static size_t number(const char *p)
{
    const size_t open = *p == '(', digits = strspn(p + open, "0123456789");
    if (digits == 0)
        return p[open] >= 'a' && p[open] <= 'z' && p[open + 1] == ')' ? open + 2 : 0;
    const char close = p[open + digits];
    return digits <= 4 && (close == ')' || (close == '.' && !open)) ? open + digits + 1 : 0;
}

/* The length of the bullet or number at r->p; 0: it has none. */
static size_t bullet(const struct reader *r)
{
    /* The last one is what Word puts on the clipboard. */
    static const char *const dots[] = {"\u2022", "\u2023", "\u2043", "\u25aa",
                                       "\u25cf", "\u25e6", "\uf0b7", NULL};
    static const char *const signs[] = {"-",      "*",   "+",   "\u2013", "\u2014",
                                        "\u00b7", "[ ]", "[x]", NULL};
    const size_t dot = one_of(r->p, dots), n = one_of(r->p, signs) + number(r->p);
    if (dot > 0 || n == 0)
        return dot;
    const char *next = behind_blanks(r, r->p + n);
    if (next == r->end || (separator(next) && *next != '\t')) /* no word follows */
        return r->bulleted && (next == r->end || *next == '\n') ? n : 0;
    return blank(r, r->p + n) ? n : 0;
}

static bool is_pair(const char *open, size_t open_n, const char *close, size_t close_n)
{
    char both[8];
    const char *p = both;
    size_t n = open_n + close_n;
    memcpy(both, open, open_n);
    memcpy(both + open_n, close, close_n);
    return close_n > 0 && base_typed_unquote(&p, &n);
}

static bool is_double(const char *mark, size_t n)
{
    return is_pair("\"", 1, mark, n);
}

/* The quote that closes the one of `open` bytes at r->p. NULL: there is none, so it is an apostrophe
 * or part of a phrase. Only straight double quotes span lines, as in CSV.
 *
 * A search for a double quote ends at the next one. A search for a single quote may pass many, which
 * would all fail, too. `unclosed` spares them their search, and so keeps the time short. */
static const char *closing(struct reader *r, size_t open)
{
    const bool single = !is_double(r->p, open);
    if (single && r->p < r->unclosed)
        return NULL;
    for (const char *p = r->p + open; p < r->end && p - r->p < QUOTED_MAX; p++) {
        const size_t n = quote(r, p);
        if (single && p - r->p < QUOTED_MAX / 2)
            r->unclosed = p;
        if (*p == '\n' && *r->p != '"')
            return NULL;
        if (*r->p == '"' && p[0] == '"' && p[1] == '"') {
            p++;
        } else if (is_pair(r->p, open, p, n)) {
            const char *next = behind_blanks(r, p + n);
            if (next == r->end || separator(next) || (next > p + n && quote(r, next)))
                return p;
            if (is_double(p, n) || separator(p - 1) || (p[-1] == ' ' && separator(p - 2)))
                return NULL; /* it opens another word */
        }
    }
    return NULL;
}

/* Adds the text from p to `end` as one word. */
static void put(struct reader *r, const char *p, const char *end, bool csv)
{
    const char *first = r->out;
    size_t n = (size_t)(end - p);
    base_typed_trim(&p, &n);
    for (size_t i = 0; i < n; i++) {
        if (p[i] == ',' || p[i] == ';') {
            r->out = stpcpy(r->out, p[i] == ',' ? SMALL_COMMA : SMALL_SEMICOLON);
        } else {
            *r->out++ = (char)(p[i] == '\t' ? ' ' : p[i]);
            i += csv && p[i] == '"' && p[i + 1] == '"';
        }
    }
    if (r->out - first > PROTO_NAME_MAX && r->too_long == NULL)
        r->too_long = p;
    if (n > 0)
        *r->out++ = '\n';
}

/* Each line of a spreadsheet's cell is a word. */
static void take_quoted(struct reader *r, size_t open, const char *close)
{
    for (const char *p = r->p + open; p < close;) {
        const char *end = memchr(p, '\n', (size_t)(close - p));
        put(r, p, end != NULL ? end : close, *r->p == '"');
        p = end != NULL ? end + 1 : close;
    }
    r->p = close + quote(r, close);
}

static void take_word(struct reader *r)
{
    for (size_t n = 0; r->p < r->end && (n = bullet(r)) > 0; r->bulleted = true)
        r->p = behind_blanks(r, r->p + n);
    const size_t open = quote(r, r->p);
    const char *close = open > 0 ? closing(r, open) : NULL, *end = r->p;
    if (close != NULL) {
        take_quoted(r, open, close);
        return;
    }
    unsigned doubles = 0;
    for (; end < r->end && !separator(end); end++)
        doubles += is_double(end, quote(r, end));
    const bool stray = doubles == 1 && is_double(r->p, open); /* its closing quote was forgotten */
    put(r, r->p + (stray ? open : 0), end, false);
    r->p = end;
}

/* Leaves out a code fence of Markdown, the line "sep=;" of Excel, and the brackets of ["a", "b"]. */
static void unwrap(struct reader *r)
{
    size_t n = (size_t)(r->end - r->p);
    base_typed_trim(&r->p, &n);
    const char *second = memchr(r->p, '\n', n);
    if (second != NULL && n >= 7 && strncmp(r->p, "```", 3) == 0 &&
        strncmp(r->p + n - 4, "\n```", 4) == 0) {
        r->end = r->p + n - 4;
        r->p = second;
        n = (size_t)(r->end - r->p);
        base_typed_trim(&r->p, &n);
    }
    if (n >= 6 && strncmp(r->p, "sep=", 4) == 0 && separator(r->p + 4) && r->p[5] == '\n') {
        r->p += 6;
    } else if (n >= 4 && r->p[0] == '[' && r->p[n - 1] == ']') {
        const char *inner = r->p + 1;
        n -= 2;
        base_typed_trim(&inner, &n);
        if (base_typed_quote(inner, n)) {
            r->p = inner;
            r->end = inner + n;
        }
    }
}

static bool same_words(struct proto_str a, struct proto_str b)
{
    for (;;) {
        const struct proto_str word = proto_words_next(&a);
        if (!proto_str_eq(word, proto_words_next(&b)))
            return false;
        if (word.n == 0)
            return true;
    }
}

char *admin_words_convert(const char *text, char why[BASE_TYPED_WHY])
{
    const size_t n = strlen(text);
    char *list = malloc(3 * n + 2);
    struct reader r = {.p = text, .end = text + n, .out = list, .unclosed = text};
    if (list == NULL) {
        (void)snprintf(why, BASE_TYPED_WHY, "out of memory");
        return NULL;
    }
    for (unwrap(&r); r.p < r.end;) {
        const size_t gap = separator(r.p) ? separator(r.p) : blank(&r, r.p);
        if (gap > 0)
            r.p += gap;
        else
            take_word(&r);
    }
    if (r.too_long != NULL) {
        (void)snprintf(why, BASE_TYPED_WHY,
                       "line %zu has a word or phrase of more than %d bytes: put commas or line "
                       "ends between the words",
                       base_typed_line(text, (size_t)(r.too_long - text)), PROTO_NAME_MAX);
        free(list);
        return NULL;
    }
    r.out[r.out > list ? -1 : 0] = '\0';
    if (n <= PROTO_WORDS_MAX && same_words(proto_str_of(text), proto_str_of(list)))
        memcpy(list, text, n + 1);
    return list;
}

void admin_words_restore_signs(char *text)
{
    char *out = text;
    while (*text != '\0') {
        if (strncmp(text, SMALL_COMMA, strlen(SMALL_COMMA)) == 0) {
            *out++ = ',';
            text += strlen(SMALL_COMMA);
        } else if (strncmp(text, SMALL_SEMICOLON, strlen(SMALL_SEMICOLON)) == 0) {
            *out++ = ';';
            text += strlen(SMALL_SEMICOLON);
        } else {
            *out++ = *text++;
        }
    }
    *out = '\0';
}

uint32_t admin_words_count(struct proto_str list)
{
    uint32_t n = 0;
    while (proto_words_next(&list).n > 0)
        n++;
    return n;
}

static bool ends_with(struct proto_str word, const char *end)
{
    const size_t n = strlen(end);
    return word.n > n && strncasecmp(word.p + word.n - n, end, n) == 0;
}

/* A sign that its author did not mean as a part of the word. NULL: it has none. */
static const char *note_of_word(struct proto_str word)
{
    if (proto_str_contains(word, ";") || proto_str_contains(word, "\t") ||
        proto_str_contains(word, "\r"))
        return "a word of this list has a semicolon, a tab or a line end in it: enter the list "
               "again to split it there";
    if (word.n > 2 && word.p[0] == '#' && word.p[1] == ' ')
        return "a line that begins with # counts as a phrase: a word list has no comments";
    if (proto_str_contains(word, " # ") || proto_str_contains(word, " // "))
        return "a # or // and the text behind it are part of the phrase: a word list has no "
               "comments";
    if (proto_str_contains(word, "|") || proto_str_contains(word, " / "))
        return "| and / do not part words: put commas or line ends between them";
    if (proto_str_contains(word, "*") || proto_str_contains(word, "\\b") ||
        proto_str_contains(word, "\\d") ||
        (word.p[0] == '/' && (ends_with(word, "/") || ends_with(word, "/i"))))
        return "a word list has no wildcards and no patterns: *, \\ and / are looked for as they "
               "are written";
    if (ends_with(word, "."))
        return "a word that ends with a full stop is found only with that full stop";
    return NULL;
}

/* Of a list that has only this word. */
static const char *note_of_single(struct proto_str word)
{
    const char *space = memchr(word.p, ' ', word.n);
    if (ends_with(word, ".txt") || ends_with(word, ".csv") || ends_with(word, ".xlsx"))
        return "the list is the name of a file, not its words: give the file's text, or use "
               "--word-list-file";
    if (space != NULL && space != memrchr(word.p, ' ', word.n))
        return "the list is one phrase, which is found only as a whole: blanks do not part words";
    return NULL;
}

const char *admin_words_note(struct proto_str list)
{
    uint32_t all = 0, dashed = 0;
    const char *note = NULL;
    struct proto_str last = {0};
    if (list.p == NULL)
        return NULL;
    if (proto_str_contains(list, SMALL_COMMA) || proto_str_contains(list, SMALL_SEMICOLON))
        return "a quoted phrase with a comma or semicolon counts as one word: it is found only as "
               "a whole";
    for (struct proto_str word; (word = proto_words_next(&list)).n > 0; all++) {
        note = note != NULL ? note : note_of_word(word);
        dashed += word.p[0] == '-' || (word.p[0] == '*' && !ends_with(word, "*"));
        last = word;
    }
    if (all > 1 && dashed == all)
        return "the - or * before each word is part of it: a bullet needs a blank behind it";
    return note == NULL && all == 1 ? note_of_single(last) : note;
}
