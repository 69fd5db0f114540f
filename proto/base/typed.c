/* SPDX-License-Identifier: Apache-2.0
 * See typed.h. The text may be a secret, so every copy is wiped.
 */
#include "proto/base/typed.h"

#include "proto/base/file.h"
#include "proto/base/format.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

static const char MARK[] = "\xef\xbb\xbf";

__attribute__((format(printf, 3, 4))) static char *refuse(int code, char why[BASE_TYPED_WHY],
                                                          const char *format, ...)
{
    BASE_FORMAT(why, BASE_TYPED_WHY, format);
    errno = code;
    return NULL;
}

static void wipe(char *p, size_t n)
{
    const int kept = errno;
    explicit_bzero(p, n);
    free(p);
    errno = kept;
}

/* The character that begins the n bytes at p, and its length; 0: there is none. */
static size_t first(const char *p, size_t n, int32_t *code)
{
    const ptrdiff_t size = n ? utf8proc_iterate((const uint8_t *)p, (ptrdiff_t)n, code) : 0;
    return size > 0 ? (size_t)size : 0;
}

/* Where the last character of the n bytes at p begins. n > 0. */
static size_t last(const char *p, size_t n)
{
    size_t at = n - 1;
    while (at > 0 && n - at < 4 && ((uint8_t)p[at] & 0xc0) == 0x80)
        at--;
    return at;
}

size_t base_typed_utf8(const char *p, size_t n)
{
    size_t at = 0, size = 0;
    int32_t code = 0;
    while (at < n && (size = (uint8_t)p[at] < 0x80 ? 1 : first(p + at, n - at, &code)) > 0)
        at += size;
    return at;
}

size_t base_typed_blank(const char *p, size_t n)
{
    int32_t c = 0;
    const size_t size = first(p, n, &c);
    const bool blank = size > 0 && ((c >= '\t' && c <= '\r') || c == 0x200b || c == 0xfeff ||
                                    utf8proc_category(c) == UTF8PROC_CATEGORY_ZS);
    return blank ? size : 0;
}

void base_typed_trim(const char **p, size_t *n)
{
    for (size_t size = 0; (size = base_typed_blank(*p, *n)) > 0; *n -= size)
        *p += size;
    while (*n > 0) {
        const size_t at = last(*p, *n);
        if (base_typed_blank(*p + at, *n - at) != *n - at)
            break;
        *n = at;
    }
}

/* 1 for a single quotation mark, 2 for a double one, 0 for any other character. */
static int strokes(int32_t c)
{
    if (c == '\'' || (c >= 0x2018 && c <= 0x201b))
        return 1;
    return c == '"' || c == 0xab || c == 0xbb || (c >= 0x201c && c <= 0x201f) ? 2 : 0;
}

size_t base_typed_quote(const char *p, size_t n)
{
    int32_t c = 0;
    const size_t size = first(p, n, &c);
    return size > 0 && strokes(c) ? size : 0;
}

bool base_typed_unquote(const char **p, size_t *n)
{
    int32_t open = 0, close = 0;
    const size_t from = first(*p, *n, &open);
    if (from == 0 || from == *n || !strokes(open))
        return false;
    const size_t to = last(*p, *n);
    if (first(*p + to, *n - to, &close) != *n - to || strokes(open) != strokes(close))
        return false;
    *p += from;
    *n = to - from;
    return true;
}

static bool is_utf16(const char *p, size_t n)
{
    return n >= 2 && (memcmp(p, "\xff\xfe", 2) == 0 || memcmp(p, "\xfe\xff", 2) == 0);
}

/* Writes at most 3 bytes for 2. It stops at a broken character, and writes a byte that is not UTF-8
 * in its place. */
static size_t from_utf16(const uint8_t *p, size_t n, char *out)
{
    const size_t high = p[0] == 0xff;
    size_t size = 0, at = 2;
    while (n - at >= 2) {
        int32_t c = p[at + high] << 8 | p[at + 1 - high];
        if (c >= 0xd800 && c <= 0xdfff) {
            const int32_t low = n - at >= 4 ? p[at + 2 + high] << 8 | p[at + 3 - high] : 0;
            if (c > 0xdbff || low < 0xdc00 || low > 0xdfff)
                break;
            c = 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00);
            at += 2;
        }
        at += 2;
        size += (size_t)utf8proc_encode_char(c, (uint8_t *)out + size);
    }
    if (at < n)
        out[size++] = '\xff';
    return size;
}

/* In place. Returns the new length. */
static size_t plain_lines(char *text, size_t n)
{
    size_t size = 0;
    for (size_t at = 0; at < n; at++) {
        const bool begins_line = size == 0 || text[size - 1] == '\n';
        if (begins_line && n - at >= 3 && !memcmp(text + at, MARK, 3)) {
            at += 2;
        } else if (text[at] == '\r') {
            at += at + 1 < n && text[at + 1] == '\n';
            text[size++] = '\n';
        } else {
            text[size++] = text[at];
        }
    }
    return size;
}

size_t base_typed_line(const char *text, size_t at)
{
    size_t line = 1;
    for (size_t i = 0; i < at; i++)
        line += text[i] == '\n';
    return line;
}

static char *convert(const char *bytes, size_t size, bool loose, size_t *n,
                     char why[BASE_TYPED_WHY])
{
    const bool wide = is_utf16(bytes, size);
    const size_t room = (wide ? size / 2 * 3 : size) + 1;
    char *text = calloc(1, room);
    if (!text)
        return refuse(ENOMEM, why, "out of memory");
    if (wide)
        size = from_utf16((const uint8_t *)bytes, size, text);
    else if (size > 0)
        memcpy(text, bytes, size);
    size = plain_lines(text, size);
    explicit_bzero(text + size, room - size);
    const size_t zero = strlen(text), good = loose && !wide ? size : base_typed_utf8(text, size);
    if (zero == size && good == size) {
        if (n)
            *n = size;
        return text;
    }
    if (strncmp(text, "PK\3\4", 4) == 0)
        refuse(EILSEQ, why, "this is a ZIP file, such as Excel's .xlsx: save it as CSV or text");
    else if (zero < good)
        refuse(EILSEQ, why, "line %zu has a zero byte, so this is not UTF-8 text: save it as UTF-8",
               base_typed_line(text, zero));
    else if (wide)
        refuse(EILSEQ, why, "line %zu is broken UTF-16: save the file as UTF-8",
               base_typed_line(text, good));
    else
        refuse(EILSEQ, why, "line %zu is not UTF-8 (byte 0x%02X): save the file as UTF-8",
               base_typed_line(text, good), (uint8_t)text[good]);
    wipe(text, room);
    return NULL;
}

static char *read_text(const char *path, size_t max, bool loose, size_t *n,
                       char why[BASE_TYPED_WHY])
{
    size_t size = 0, length = 0;
    char *bytes = base_file_read(path, 4 * max + 2, &size); /* a line end may have 4 bytes */
    if (!bytes && errno != EFBIG)
        return refuse(errno, why, "%s", strerror(errno));
    if (bytes) {
        char *text = convert(bytes, size, loose, &length, why);
        wipe(bytes, size);
        if (text && n)
            *n = length;
        if (!text || length <= max)
            return text;
        wipe(text, length);
    }
    return refuse(EFBIG, why, "%s: the limit is %zu bytes", strerror(EFBIG), max);
}

char *base_typed_read(const char *path, size_t max, size_t *n, char why[BASE_TYPED_WHY])
{
    return read_text(path, max, false, n, why);
}

char *base_typed_read_loose(const char *path, size_t max, size_t *n, char why[BASE_TYPED_WHY])
{
    return read_text(path, max, true, n, why);
}

char *base_typed_value(const char *bytes, size_t size, size_t *n, char why[BASE_TYPED_WHY])
{
    if (is_utf16(bytes, size))
        return refuse(EILSEQ, why, "line 1 is not UTF-8 but UTF-16, which only a file can carry");
    return convert(bytes, size, false, n, why);
}

/* Keeps the first line that is not blank, or its first word. In place. */
static char *keep_first(char *text, bool word)
{
    if (!text)
        return NULL;
    const size_t whole = strlen(text);
    const char *p = text;
    size_t rest = whole, n = 0;
    base_typed_trim(&p, &rest);
    while (n < rest && p[n] != '\n' && !(word && base_typed_blank(p + n, rest - n)))
        n++;
    base_typed_trim(&p, &n);
    (void)base_typed_unquote(&p, &n);
    memmove(text, p, n);
    explicit_bzero(text + n, whole - n);
    return text;
}

char *base_typed_key_file(const char *path, size_t max, char why[BASE_TYPED_WHY])
{
    return keep_first(base_typed_read_loose(path, max, NULL, why), true);
}

char *base_typed_key(const char *value, char why[BASE_TYPED_WHY])
{
    const size_t size = value ? strlen(value) : 0;
    return keep_first(is_utf16(value, size) ? base_typed_value(value, size, NULL, why)
                                            : convert(value, size, true, NULL, why),
                      false);
}

void base_typed_free(char *text)
{
    if (text)
        wipe(text, strlen(text));
}
