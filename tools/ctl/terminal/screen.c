/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/screen.h"

#include "proto/admin/statement/paper.h"
#include "proto/base/check.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <stdarg.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utf8proc.h>

enum { NON_JOINER = 0x200c, JOINER = 0x200d };
enum { SECRET_MIN = 40 }; /* From its mark on, a secret is longer than this. Few names are. */

static int window_width(void)
{
    struct winsize window;
    const char *columns = getenv("COLUMNS");
    long width = 0;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &window) == 0)
        width = window.ws_col;
    if (width == 0 && columns != NULL)
        width = strtol(columns, NULL, 10);
    if (width <= 0)
        return SCREEN_WIDTH_DEFAULT;
    if (width < SCREEN_WIDTH_MIN)
        return SCREEN_WIDTH_MIN;
    return width > SCREEN_WIDTH_MAX ? SCREEN_WIDTH_MAX : (int)width;
}

/* The locale's name decides, because servers often lack the locale that ssh passes on. A container
 * names none, and its terminal almost always has UTF-8. */
static bool has_utf8(void)
{
    static const char *const variables[] = {"LC_ALL", "LC_CTYPE", "LANG"};
    for (size_t i = 0; i < sizeof variables / sizeof *variables; i++) {
        const char *name = getenv(variables[i]);
        if (name != NULL && name[0] != '\0')
            return strcasestr(name, "utf-8") != NULL || strcasestr(name, "utf8") != NULL;
    }
    return true;
}

struct screen screen_open(yyjson_mut_doc *doc)
{
    return (struct screen){.out = stdout, .doc = doc, .width = window_width(), .utf8 = has_utf8()};
}

/* ---- building text ---- */

static const char *move_to_doc(const struct screen *s, char *text)
{
    const char *copy = admin_copy(s->doc, proto_str_of(text)).p;
    free(text);
    return copy;
}

const char *screen_format(const struct screen *s, const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int n = vasprintf(&text, format, arguments);
    va_end(arguments);
    CHECK(n >= 0);
    return move_to_doc(s, text);
}

const char *screen_join(const struct screen *s, const char *first, const char *separator,
                        const char *second)
{
    if (first[0] == '\0')
        return second;
    if (second[0] == '\0')
        return first;
    return screen_format(s, "%s%s%s", first, separator, second);
}

const char *screen_arrow(const struct screen *s, const char *from, const char *to)
{
    return screen_format(s, "%s %s %s", from, s->utf8 ? "→" : "->", to);
}

/* ---- characters ---- */

/* Returns the size of the first character. An invalid byte has the code -1. */
static size_t decode(const char *text, int32_t *code)
{
    const ptrdiff_t size =
        utf8proc_iterate((const uint8_t *)text, (ptrdiff_t)strnlen(text, 4), code);
    return size > 0 ? (size_t)size : 1;
}

static bool is_printable(const struct screen *s, int32_t code)
{
    if (code > '~' && !s->utf8)
        return false;
    switch (utf8proc_category(code)) {
    case UTF8PROC_CATEGORY_CC:
    case UTF8PROC_CATEGORY_ZL:
    case UTF8PROC_CATEGORY_ZP:
        return false;
    case UTF8PROC_CATEGORY_CF: /* Others are invisible, or reverse the direction of the line. */
        return code == NON_JOINER || code == JOINER;
    default:
        return true;
    }
}

const char *screen_escape(const struct screen *s, const char *text)
{
    const size_t room = strlen(text) * strlen("\\u001b") + 2;
    char *escaped = malloc(room);
    CHECK(escaped != NULL);
    struct proto_text t = proto_text_over(escaped, room);
    while (*text != '\0') {
        int32_t code;
        const size_t size = decode(text, &code);
        if (code < 0)
            proto_text_printf(&t, "\\x%02x", (uint8_t)*text);
        else if (code == '\t' || code == '\r' || code == '\n')
            proto_text_put(&t, " ");
        else if (is_printable(s, code))
            proto_text_raw(&t, text, size);
        else if (code <= UINT16_MAX)
            proto_text_printf(&t, "\\u%04x", (unsigned)code);
        else
            proto_text_printf(&t, "\\U%08x", (unsigned)code);
        text += size;
    }
    return move_to_doc(s, escaped);
}

const char *screen_skip(const char *text, int width)
{
    while (*text != '\0') {
        int32_t code;
        const size_t size = decode(text, &code);
        width -= utf8proc_charwidth(code);
        if (width < 0)
            break;
        text += size;
    }
    return text;
}

/* The marks are those of proto/secret/key.h and of vault_secret(). */
bool screen_has_secret(const char *text)
{
    static const char *const marks[] = {"-hf-", "whsec_"};
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
        for (const char *at = text; (at = strstr(at, marks[i])) != NULL; at++)
            if (strcspn(at, " ") > SECRET_MIN)
                return true;
    return false;
}

const char *screen_shorten(const struct screen *s, const char *text, int width)
{
    const int whole = paper_width(text);
    if (whole <= width || screen_has_secret(text))
        return text;
    const char *ellipsis = s->utf8 ? "…" : "...";
    const int room = width - paper_width(ellipsis);
    const char *tail = screen_skip(text, whole - room / 3);
    const char *head_end = screen_skip(text, room - paper_width(tail));
    return screen_format(s, "%.*s%s%s", (int)(head_end - text), text, ellipsis, tail);
}

/* ---- paragraphs ---- */

/* Returns the size of the first word. A command ends with its quote or its clause. */
static size_t word_size(const char *text)
{
    const bool is_quoted = text[0] == '\'';
    const char *at = is_quoted ? text + 1 : text;
    if (strncmp(at, "holdfastctl ", strlen("holdfastctl ")) != 0)
        return strcspn(text, " ");
    for (; *at != '\0'; at++) {
        if (at[0] != ' ' || at[1] == '-')
            continue;
        if (strchr(".,;", at[-1]) != NULL || (is_quoted && at[-1] == '\''))
            break;
    }
    return (size_t)(at - text);
}

/* A word that is wider than `room` is broken, unless it is a command, link, path or credential. */
static const char *first_word(const struct screen *s, const char *text, int room)
{
    const char *word = screen_format(s, "%.*s", (int)word_size(text), text);
    const char *end = screen_skip(word, room);
    if (end == word || strpbrk(word, " /") != NULL || screen_has_secret(word))
        return word;
    return screen_format(s, "%.*s", (int)(end - word), word);
}

static void wrap_line(const struct screen *s, int indent, const char *text)
{
    int column = indent;
    indent += (int)strspn(text, " ");
    for (;;) {
        int spaces = (int)strspn(text, " ");
        text += spaces;
        if (*text == '\0')
            break;
        const char *word = first_word(s, text, s->width - indent);
        const int width = paper_width(word);
        if (column > indent && column + spaces + width > s->width) {
            (void)fputc('\n', s->out);
            column = 0;
            spaces = indent + width <= s->width ? indent : 0;
        }
        (void)fprintf(s->out, "%*s%s", spaces, "", word);
        column += spaces + width;
        text += strlen(word);
    }
    (void)fputc('\n', s->out);
}

void screen_wrap(const struct screen *s, const char *prefix, const char *text)
{
    const int indent = paper_width(prefix);
    for (struct proto_str rest = proto_str_of(text); rest.n > 0; prefix = "") {
        const struct proto_str line = admin_copy(s->doc, proto_str_take(&rest, '\n'));
        (void)fprintf(s->out, "%*s", indent, prefix);
        wrap_line(s, indent, screen_escape(s, line.p));
    }
}
