/* SPDX-License-Identifier: Apache-2.0
 * Masks secrets in a provider's error.
 *
 * With `query = tier=gold`, "gold" is masked in "tier gold is unknown", but not in "gold is
 * unknown". The words of a value do not count as a plain phrase after a scheme such as Bearer, or
 * if the header's name suggests a secret.
 */
#include "edge/target/masking.h"

#include "proto/text/text.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

enum { PART_MIN = 16 }; /* characters of a secret whose end is cut off; no plain word is as long */

enum { NAME_GAP_MAX = 16 }; /* bytes between a name and its value, as in "NAME header: VALUE" */

#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"
#define LETTERS LOWER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define NUMBER "0123456789.-"
#define SPACES " \t\r\n"

struct cursor {
    const char *at, *end;
};

/* One header or parameter. */
struct setting {
    struct cursor name, value;
};

/* A value, or a word of it. */
struct secret {
    struct cursor text;
    bool is_plain;   /* It is a plain word of a longer value, so the error may have it, too. */
    bool only_whole; /* Its beginning may be known, so masking a part would confirm guesses. */
};

struct error {
    char *text, *end;
};

static size_t size_of(struct cursor c)
{
    return (size_t)(c.end - c.at);
}

static bool is_among(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static bool has_only(struct cursor c, const char *set)
{
    while (c.at < c.end && is_among(*c.at, set))
        c.at++;
    return c.at == c.end;
}

/* Extends a part of the error over the characters of the set on both sides. */
static struct cursor widen(const struct error *e, struct cursor part, const char *set)
{
    while (part.at > e->text && is_among(part.at[-1], set))
        part.at--;
    while (part.end < e->end && is_among(*part.end, set))
        part.end++;
    return part;
}

static bool skip(struct cursor *c, const char *text)
{
    const size_t n = strlen(text);
    if ((size_t)(c->end - c->at) < n || memcmp(c->at, text, n) != 0)
        return false;
    c->at += n;
    return true;
}

/* Takes `prefix`, two hexadecimal digits and `suffix`. Returns their value, or -1. */
static int take_hex(struct cursor *c, const char *prefix, const char *suffix)
{
    struct cursor next = *c;
    uint8_t value;
    if (!skip(&next, prefix) || next.end - next.at < 2 ||
        !proto_hex_parse((struct proto_str){next.at, 2}, &value, 1))
        return -1;
    next.at += 2;
    if (!skip(&next, suffix))
        return -1;
    *c = next;
    return value;
}

/* Takes one character, which may be escaped. An error inside an error has further backslashes. */
static int take_character(struct cursor *c)
{
    enum { BACKSLASHES_MAX = 7 };
    int code = -1;
    for (unsigned i = 0; i < BACKSLASHES_MAX && c->end - c->at > 1 && *c->at == '\\'; i++) {
        code = take_hex(c, "\\u00", "");
        if (code >= 0)
            return code;
        c->at++;
    }
    if (*c->at == '%')
        code = take_hex(c, "%", "");
    else if (*c->at == '&' && skip(c, "&amp;"))
        code = '&';
    else if (*c->at == '&')
        code = take_hex(c, "&#x", ";");
    if (code >= 0)
        return code;
    return (unsigned char)*c->at++;
}

/* Returns how many bytes at the start of the text quote the secret, or 0. A part of it counts if it
 * has the first `least` characters. */
static size_t quoted_bytes(struct cursor text, struct cursor secret, size_t least)
{
    const char *start = text.at, *matched = text.at;
    for (size_t n = 0; secret.at < secret.end; n++) {
        if (text.at == text.end || take_character(&text) != take_character(&secret))
            return n >= least ? (size_t)(matched - start) : 0;
        matched = text.at;
    }
    return (size_t)(matched - start);
}

/* ---- the error's own text ---- */

/* A letter or digit before the part may end an escape, such as \n or %20. */
static bool is_whole_word(const struct error *e, struct cursor part)
{
    const size_t before = (size_t)(part.at - e->text);
    if (part.end < e->end && isalnum((unsigned char)*part.end))
        return false;
    return before == 0 || !isalnum((unsigned char)part.at[-1]) ||
           (before >= strlen("\\n") && part.at[-2] == '\\') ||
           (before >= strlen("%20") && part.at[-3] == '%') ||
           (before >= strlen("\\u0026") && part.at[-6] == '\\');
}

static bool follows_name(const struct error *e, const struct setting *s, const char *at)
{
    const size_t n = size_of(s->name), reach = n + NAME_GAP_MAX + size_of(s->value);
    if (n == 0) /* A parameter without a name is masked wherever it stands. */
        return true;
    for (const char *p = at - MIN((size_t)(at - e->text), reach); (size_t)(at - p) >= n; p++)
        if (strncasecmp(p, s->name.at, n) == 0 && is_whole_word(e, (struct cursor){p, p + n}))
            return true;
    return false;
}

/* A header may have a plain word, such as "request" or "message". Clients need it in the names of
 * codes and fields. */
static bool is_in_name(const struct error *e, struct cursor found)
{
    struct cursor rest = {found.end, e->end};
    if (size_of(found) >= PART_MIN || !has_only(found, LOWER_CASE))
        return false;
    return (found.at > e->text && found.at[-1] == '_') || skip(&rest, "_") || skip(&rest, "\":");
}

static bool is_own_text(const struct error *e, const struct setting *s, const struct secret *secret,
                        struct cursor found)
{
    const struct cursor word = secret->text;
    if (is_in_name(e, found))
        return true;
    if (size_of(word) >= EDGE_TELLING_MIN && !secret->is_plain)
        return false;
    if (!is_whole_word(e, found))
        return true;
    return (has_only(word, LETTERS) || has_only(word, NUMBER)) && !follows_name(e, s, found.at);
}

/* ---- overwriting ---- */

/* Asterisks would break a number of JSON. A zero and spaces are valid inside a string, too. */
static void overwrite(const struct error *e, struct cursor found)
{
    const struct cursor number = widen(e, found, NUMBER "eE+"), spaced = widen(e, number, SPACES);
    const bool is_value = spaced.at > e->text && is_among(spaced.at[-1], ":,[") &&
                          spaced.end < e->end && is_among(*spaced.end, ",]}");
    if (is_value && has_only(found, NUMBER "eE+")) {
        char *start = memset(e->text + (number.at - e->text), ' ', size_of(number));
        *start = '0';
    } else {
        memset(e->text + (found.at - e->text), '*', size_of(found));
    }
}

static bool is_literal(struct cursor word)
{
    return (skip(&word, "true") || skip(&word, "false") || skip(&word, "null")) &&
           word.at == word.end;
}

static void mask(const struct error *e, const struct setting *s, const struct secret *secret)
{
    const struct cursor word = secret->text;
    const size_t least = secret->only_whole ? SIZE_MAX : MAX(size_of(word) / 2, PART_MIN);
    if (size_of(word) < EDGE_MASKED_MIN || is_literal(word))
        return;
    for (struct cursor rest = {e->text, e->end}; rest.at < rest.end;) {
        const struct cursor found = {rest.at, rest.at + quoted_bytes(rest, word, least)};
        if (size_of(found) > 0 && !is_own_text(e, s, secret, found))
            overwrite(e, found);
        /* No match may begin inside an escape of JSON. */
        if (skip(&rest, "\\u"))
            rest.at += MIN(size_of(rest), strlen("0026"));
        else if (!skip(&rest, "\\\\"))
            rest.at++;
    }
}

/* ---- the words of a value ---- */

static bool looks_plain(struct cursor word)
{
    return size_of(word) > 0 && size_of(word) < PART_MIN && is_among(*word.at, LETTERS) &&
           has_only((struct cursor){word.at + 1, word.end}, LOWER_CASE);
}

/* The word after a scheme is a credential, whatever it looks like. */
static bool is_scheme(struct cursor word)
{
    static const char *const schemes[] = {"Bearer", "Basic", "Token", "Key", "ApiKey", "Api-Key"};
    for (size_t i = 0; i < sizeof schemes / sizeof *schemes; i++)
        if (size_of(word) == strlen(schemes[i]) &&
            strncasecmp(word.at, schemes[i], size_of(word)) == 0)
            return true;
    return false;
}

/* Tells whether the word before `rest` names a cookie or a field of JSON. Base64 also ends with '='. */
static bool is_name_before(struct cursor rest)
{
    return skip(&rest, "\":") || (skip(&rest, "=") && rest.at < rest.end && *rest.at != '=');
}

static bool names_a_credential(struct cursor name)
{
    static const char *const parts[] = {"auth", "credential", "key", "pass", "secret", "token"};
    for (; name.at < name.end; name.at++)
        for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
            if (strncasecmp(name.at, parts[i], strlen(parts[i])) == 0)
                return true;
    return false;
}

/* A phrase, such as a program's title, has several words and no fields. */
static bool is_phrase(const char *value)
{
    return strchr(value, ' ') != NULL && strpbrk(value, LETTERS) != NULL &&
           strpbrk(value, "=\"{[") == NULL;
}

/* A value may have several secrets, as a cookie or a JSON object has. */
static void mask_header(const struct error *e, const char *field)
{
    static const char separators[] = " ,;=\"{}[]";
    const char *colon = strchr(field, ':'), *value = colon + 1 + strspn(colon + 1, SPACES);
    const struct setting s = {{field, colon}, {value, value + strlen(value)}};
    const bool phrase = is_phrase(value), credential = names_a_credential(s.name);
    if (phrase)
        mask(e, &s, &(struct secret){.text = s.value, .only_whole = true});
    struct cursor before = {value, value};
    for (const char *at = value; *at != '\0';) {
        at += strspn(at, ":");
        const struct cursor word = {at, at + strcspn(at, separators)};
        const bool is_prose = phrase && (!credential || is_scheme(word));
        const bool may_be_plain =
            is_prose || is_name_before((struct cursor){word.end, s.value.end});
        const bool is_plain = may_be_plain && looks_plain(word) && !is_scheme(before);
        mask(e, &s, &(struct secret){.text = word, .is_plain = is_plain});
        before = word;
        at = word.end + strspn(word.end, separators);
    }
}

/* A parameter without '=' is all value. */
static void mask_query(const struct error *e, const char *query)
{
    for (const char *parameter = query; *parameter != '\0';) {
        const char *end = parameter + strcspn(parameter, "&");
        const char *equals = parameter + strcspn(parameter, "=&");
        struct setting s = {{parameter, parameter}, {parameter, end}};
        if (equals < end)
            s = (struct setting){{parameter, equals}, {equals + 1, end}};
        mask(e, &s, &(struct secret){.text = s.value});
        parameter = end + strspn(end, "&");
    }
}

void edge_extras_mask(const struct edge_extras *extras, char *text, size_t n)
{
    if (n == 0)
        return;
    const struct error e = {text, text + n};
    for (unsigned i = 0; i < extras->n_fields; i++)
        mask_header(&e, extras->fields[i]);
    if (extras->query != NULL)
        mask_query(&e, extras->query);
}
