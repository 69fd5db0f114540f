/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/print.h"

#include "proto/base/format.h"
#include "proto/wire/wire.h"

#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

enum { COLUMNS = 80, COLUMNS_MIN = 50, COLUMNS_MAX = 120, TEXT_BYTES = 2048 };

static size_t columns(void)
{
    struct winsize size;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) < 0 || size.ws_col == 0)
        return COLUMNS;
    return MAX(MIN(size.ws_col, COLUMNS_MAX), COLUMNS_MIN);
}

/* The length of the character at p. 0: it is malformed, a control, or a mark that turns text. */
static size_t printable(const char *p)
{
    const unsigned char *u = (const unsigned char *)p;
    const size_t n = u[0] < 0x80 ? 1 : u[0] < 0xE0 ? 2 : u[0] < 0xF0 ? 3 : 4;
    if (strnlen(p, n) < n || !proto_utf8_clean((struct proto_str){p, (uint32_t)n}))
        return 0;
    const bool is_c1 = u[0] == 0xC2 && u[1] < 0xA0;
    const bool is_mark = u[0] == 0xE2 && (u[1] == 0x81 || (u[1] == 0x80 && u[2] < 0x90) ||
                                          (u[1] == 0x80 && u[2] >= 0xA8 && u[2] < 0xB0));
    return is_c1 || is_mark ? 0 : n;
}

static void clean(char *text)
{
    while (*text != '\0') {
        const size_t n = *text == '\n' ? 1 : printable(text);
        if (n == 0)
            *text = '?';
        text += MAX(n, 1);
    }
}

/* A byte counts as a column: no character is wider than its bytes. */
static size_t line_of(const char *text, size_t room)
{
    size_t n = strcspn(text, "\n");
    if (n <= room)
        return n;
    const char *blank = memrchr(text, ' ', room + 1);
    if (blank != NULL && blank > text)
        return (size_t)(blank - text);
    for (n = room; ((unsigned char)text[n] & 0xC0) == 0x80;)
        n--;
    return n;
}

void probe_print(const char *label, const char *format, ...)
{
    char text[TEXT_BYTES];
    const size_t indent = strlen(label), room = columns() - indent;
    BASE_FORMAT(text, sizeof text, format);
    clean(text);
    const char *rest = text;
    do {
        const size_t n = line_of(rest, room);
        printf("%-*s%.*s\n", (int)indent, rest == text ? label : "", (int)n, rest);
        rest += n + strspn(rest + n, " \n");
    } while (*rest != '\0');
    (void)fflush(stdout);
}
