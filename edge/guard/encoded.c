/* SPDX-License-Identifier: Apache-2.0
 * Finds, decodes and rewrites the files of text in a request (encoded.h).
 */
#include "edge/guard/encoded.h"

#include "edge/dialect/data.h"
#include "edge/dialect/find.h"
#include "edge/dialect/unescape.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/param.h>

enum { HEAD_BYTES = 256 }; /* So many bytes tell what a string or a file is. */

#define BASE64 "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_=\r\n"

static bool begins_as_text(struct proto_str base64)
{
    char head[HEAD_BYTES];
    const size_t n = edge_data_decode(base64, head, sizeof head);
    if (n >= 2 && (memcmp(head, "\xff\xfe", 2) == 0 || memcmp(head, "\xfe\xff", 2) == 0))
        return true; /* UTF-16 */
    size_t beyond_ascii = 0;
    for (size_t i = 0; i < n; i++) {
        if ((unsigned char)head[i] < '\t')
            return false;
        beyond_ascii += (unsigned char)head[i] >= 0x80;
    }
    /* The head may end inside a character. A text in Latin-1 is mostly ASCII. */
    size_t whole = n;
    while (whole > 0 && n - whole < 4 && !edge_is_utf8(head, whole))
        whole--;
    const bool is_utf8 = whole > 0 && n - whole < 4, mostly_ascii = beyond_ascii < n / 8;
    return n > 0 && memmem(head, n, "%PDF-", 5) == NULL && (is_utf8 || mostly_ascii);
}

static bool is_readable(const char *bytes, size_t n)
{
    return edge_is_utf8(bytes, n) && memchr(bytes, 0, n) == NULL; /* UTF-16 has zeros. */
}

/* Without memory, the file counts as text, so that it cannot pass unchecked. */
static bool is_all_text(struct proto_str base64)
{
    char *bytes = malloc(base64.n);
    if (bytes == NULL)
        return true;
    const size_t n = edge_data_decode(base64, bytes, base64.n);
    const bool all = n > 0 && is_readable(bytes, n);
    free(bytes);
    return all;
}

/* A media type can be wrong: browsers call TypeScript video/mp2t. But raw sound may begin as text. */
static bool is_text(const char *type, struct proto_str base64)
{
    static const char *const texts[] = {"text/", "/json", "+json", "/xml", "+xml", "yaml", NULL};
    static const char *const media[] = {"image/", "audio/", "video/", NULL};
    if (edge_text_mentions(type, texts))
        return true;
    return begins_as_text(base64) && (!edge_text_mentions(type, media) || is_all_text(base64));
}

static enum edge_encoded strict_kind(struct proto_str *string, yyjson_val *attachment)
{
    static const char *const names[] = {"mimeType", "mime_type", "media_type"};
    char head[HEAD_BYTES];
    const char *type = "";
    struct proto_str data = *string;
    (void)snprintf(head, sizeof head, "%.*s", (int)MIN(data.n, sizeof head - 1), data.p);
    const size_t comma = strcspn(head, ",@");
    if (strncasecmp(head, "data:", 5) == 0 && head[comma] == ',') {
        head[comma] = '\0';
        if (comma < 11 || strcasecmp(head + comma - 6, "base64") != 0)
            return EDGE_ENCODED_NOT;
        type = head;
        data = (struct proto_str){data.p + comma + 1, data.n - (uint32_t)comma - 1};
    } else if (attachment == NULL) {
        return EDGE_ENCODED_NOT;
    } else if (head[strspn(head, BASE64)] != '\0') {
        const bool address = strncmp(head + strspn(head, BASE64), "://", 3) == 0;
        return address ? EDGE_ENCODED_OPAQUE : EDGE_ENCODED_NOT;
    }
    for (size_t i = 0; *type == '\0' && i < sizeof names / sizeof *names; i++)
        if (yyjson_is_str(yyjson_obj_get(attachment, names[i])))
            type = yyjson_get_str(yyjson_obj_get(attachment, names[i]));
    if (!is_text(type, data))
        return attachment != NULL ? EDGE_ENCODED_OPAQUE : EDGE_ENCODED_NOT;
    if (strspn(data.p, BASE64) < data.n || strspn(data.p, "=\r\n") == data.n)
        return EDGE_ENCODED_NOT;
    *string = data;
    return EDGE_ENCODED_TEXT;
}

/* Decoders skip spaces and other foreign characters. So a malformed data URL is a text file, too, if
 * it decodes to text. Otherwise it may hold plain words, and is scanned as it is. */
enum edge_encoded edge_encoded_kind(struct proto_str *string, yyjson_val *attachment)
{
    static const char start[] = "data:text/";
    const enum edge_encoded kind = strict_kind(string, attachment);
    if (kind != EDGE_ENCODED_NOT || attachment == NULL)
        return kind;
    const struct proto_str base64 = edge_data_url(*string);
    if (base64.n == 0 || strncasecmp(string->p, start, strlen(start)) != 0 || !is_all_text(base64))
        return EDGE_ENCODED_NOT;
    *string = base64;
    return EDGE_ENCODED_TEXT;
}

size_t edge_encoded_digits(struct proto_str number, char digits[EDGE_DIGITS_MAX])
{
    size_t at = 0, n = 0, places = 0, exponent = 0;
    for (; at < number.n && (number.p[at] | ' ') != 'e'; at++) {
        if (number.p[at] == '-' || n == EDGE_DIGITS_MAX)
            return 0;
        if (number.p[at] == '.')
            places = n;
        else
            digits[n++] = number.p[at];
    }
    if (at++ == number.n)
        return 0;
    for (; at < number.n; at++) {
        if (number.p[at] == '-' || exponent > EDGE_DIGITS_MAX)
            return 0;
        if (number.p[at] != '+')
            exponent = 10 * exponent + (size_t)(number.p[at] - '0');
    }
    places = (places > 0 ? places : n) + exponent;
    if (places < n || places > EDGE_DIGITS_MAX)
        return 0;
    memset(digits + n, '0', places - n);
    return places;
}

bool edge_encoded_decode(struct edge_texts *texts)
{
    size_t bytes = 0;
    for (const struct edge_text *t = texts->e; t < texts->e + texts->n; t++)
        bytes += (t->traits & EDGE_TEXT_BASE64) != 0   ? t->text.n
                 : (t->traits & EDGE_TEXT_NUMBER) != 0 ? EDGE_DIGITS_MAX
                                                       : 0;
    struct edge_text *e = realloc(texts->e, texts->n * sizeof *e + bytes + 1);
    if (e == NULL)
        return false;
    texts->e = e;
    texts->room = texts->n;
    for (char *out = (char *)(e + texts->n); e < texts->e + texts->n; e++) {
        const size_t digits =
            (e->traits & EDGE_TEXT_NUMBER) != 0 ? edge_encoded_digits(e->text, out) : 0;
        if (digits > 0) {
            e->text = (struct proto_str){out, (uint32_t)digits};
            out += digits;
        }
        if ((e->traits & EDGE_TEXT_BASE64) == 0)
            continue;
        const size_t n = edge_data_decode(e->text, out, e->text.n);
        e->text = (struct proto_str){out, is_readable(out, n) ? (uint32_t)n : 0};
        out += n;
    }
    return true;
}

/* Returns the comma before the base64 of a data URL, or NULL. A parameter may have commas, too. */
static const char *find_comma(const char *string, size_t n)
{
    const struct proto_str base64 = edge_data_url((struct proto_str){string, (uint32_t)n});
    return base64.p != NULL ? base64.p - 1 : memchr(string, ',', n);
}

void edge_encoded_put(struct edge_edits *edits, const char *json, struct edge_span string,
                      const char *escaped)
{
    const size_t n = strlen(escaped) + 1;
    const size_t room = sodium_base64_ENCODED_LEN(n, sodium_base64_VARIANT_ORIGINAL);
    const char *comma = find_comma(json + string.at, string.end - string.at);
    char *base64 = malloc(room + n + EDGE_UNESCAPE_SLACK);
    size_t length = 0;
    if (base64 == NULL) {
        edits->rc = -ENOMEM;
        return;
    }
    memcpy(base64, escaped, n - 1);
    base64[n - 1] = '"';
    (void)edge_unescape(base64, n, base64 + room, &length);
    sodium_bin2base64(base64, room, (unsigned char *)base64 + room, length,
                      sodium_base64_VARIANT_ORIGINAL);
    string.at = comma != NULL ? (size_t)(comma + 1 - json) : string.at;
    edge_edits_put(edits, string, base64);
    free(base64);
}
