/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/masking.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

enum { PART_MIN = 16 }; /* characters of a secret whose end is cut off; no plain word is as long */

struct cursor {
    const char *at, *end;
};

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
    if (!skip(&next, prefix) || next.end - next.at < 2)
        return -1;
    const char digits[] = {next.at[0], next.at[1], '\0'};
    next.at += 2;
    if (!isxdigit((unsigned char)digits[0]) || !isxdigit((unsigned char)digits[1]) ||
        !skip(&next, suffix))
        return -1;
    *c = next;
    return (int)strtol(digits, NULL, 16);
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

/* Returns how many bytes at the start of the text quote the secret, or 0. */
static size_t quoted_bytes(struct cursor text, struct cursor secret)
{
    const char *start = text.at, *matched = text.at;
    const size_t least = MAX((size_t)(secret.end - secret.at) / 2, PART_MIN);
    for (size_t n = 0; secret.at < secret.end; n++) {
        if (text.at == text.end || take_character(&text) != take_character(&secret))
            return n >= least ? (size_t)(matched - start) : 0;
        matched = text.at;
    }
    return (size_t)(matched - start);
}

/* A header may have a plain word, such as "request" or "message". Clients need it in the names of
 * codes and fields. */
static bool is_in_name(const char *text, size_t n, size_t at, size_t length)
{
    struct cursor rest = {text + at + length, text + n};
    if (length >= PART_MIN)
        return false;
    return (at > 0 && text[at - 1] == '_') || skip(&rest, "_") || skip(&rest, "\":");
}

static void mask_word(struct cursor secret, char *text, size_t n)
{
    if (secret.end - secret.at < EDGE_MASKED_MIN)
        return;
    for (size_t at = 0; at < n; at++) {
        const size_t length = quoted_bytes((struct cursor){text + at, text + n}, secret);
        if (length > 0 && !is_in_name(text, n, at, length))
            memset(text + at, '*', length);
    }
}

/* A value may have several secrets, as a cookie or a JSON object has. */
static void mask_header(const char *field, char *text, size_t n)
{
    static const char separators[] = " ,;=\"{}";
    for (const char *word = strchr(field, ':') + 1; *word != '\0';) {
        const size_t length = strcspn(word, separators);
        mask_word((struct cursor){word, word + length}, text, n);
        word += length + strspn(word + length, separators);
    }
}

static void mask_query(const char *query, char *text, size_t n)
{
    for (const char *parameter = query; *parameter != '\0';) {
        const char *end = parameter + strcspn(parameter, "&");
        const char *value = parameter + strcspn(parameter, "=&");
        if (value == end)
            value = parameter;
        else
            value++;
        mask_word((struct cursor){value, end}, text, n);
        parameter = end + strspn(end, "&");
    }
}

void edge_extras_mask(const struct edge_extras *e, char *text, size_t n)
{
    for (unsigned i = 0; i < e->n_fields; i++)
        mask_header(e->fields[i], text, n);
    if (e->query != NULL)
        mask_query(e->query, text, n);
}
