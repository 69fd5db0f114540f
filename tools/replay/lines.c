/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/lines.h"

#include "proto/base/check.h"
#include "proto/base/terminal.h"

#include <stdarg.h>
#include <stdio.h>

/* The 80th column stays free for a comma at the start of the next piece. */
enum { COLUMNS = 79, INDENT = sizeof LINES_INDENT - 1 };

static size_t word_size(const char *text)
{
    size_t quoted = 0;
    if (text[0] == '\'')
        quoted = 1 + strcspn(text + 1, "'\n");
    return quoted + strcspn(text + quoted, " \n");
}

static void print_wrapped(const char *text)
{
    static size_t column;
    while (*text != '\0') {
        size_t spaces = strspn(text, " ");
        const char *word = text + spaces;
        const size_t size = word_size(word);
        if (spaces > 0 && column > INDENT && column + spaces + size > COLUMNS) {
            (void)putchar('\n');
            column = 0;
            spaces = INDENT;
        }
        (void)printf("%*s%.*s", (int)spaces, "", (int)size, word);
        column += spaces + size;
        for (text = word + size; *text == '\n'; text++) {
            (void)putchar('\n');
            column = 0;
        }
    }
}

void lines_print(const char *format, ...)
{
    char *text;
    va_list values;
    va_start(values, format);
    const int n = vasprintf(&text, format, values);
    va_end(values);
    CHECK(n >= 0);
    if (base_is_for_person(STDOUT_FILENO))
        print_wrapped(text);
    else
        (void)fputs(text, stdout);
    free(text);
}
