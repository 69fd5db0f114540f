/* SPDX-License-Identifier: Apache-2.0
 * Escapes, shortens and wraps text for a terminal. Anybody with an API key can choose a customer's
 * name, so no text reaches the terminal without screen_escape(). Widths count terminal columns.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_SCREEN_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_SCREEN_H

#include "proto/admin/json.h"

#include <stdio.h>

enum { SCREEN_WIDTH_DEFAULT = 80, SCREEN_WIDTH_MIN = 20, SCREEN_WIDTH_MAX = 1000 };

struct screen {
    FILE *out;
    yyjson_mut_doc *doc; /* Owns every string that a function with a screen returns. */
    int width;
    bool utf8;
    bool exact; /* Amounts are not rounded. */
};

/* Describes standard output. */
struct screen screen_open(yyjson_mut_doc *doc);

const char *screen_format(const struct screen *s, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Joins two texts. The separator is left out if one of them is empty. */
const char *screen_join(const struct screen *s, const char *first, const char *separator,
                        const char *second);
/* Returns "old → new". */
const char *screen_arrow(const struct screen *s, const char *from, const char *to);

/* Replaces tabs and line ends by spaces. Other control characters, and characters that the locale
 * lacks, become escapes such as \u001b. */
const char *screen_escape(const struct screen *s, const char *text);
/* Skips as much of the text as fits `width`. Combining marks stay with their letter. */
const char *screen_skip(const char *text, int width);
/* Returns whether the text has a key, a token, a signing secret or a one-time link. Those are shown
 * only once, so they are never shortened, broken or left out, whichever field has them. */
bool screen_has_secret(const char *text);
/* Shortens an escaped text in the middle, because similar names often differ at their ends. */
const char *screen_shorten(const struct screen *s, const char *text, int width);
/* Prints `prefix` and the text, which it escapes and wraps. Further lines are indented like the
 * first. It never breaks a link or a holdfastctl command, so those can be copied. */
void screen_wrap(const struct screen *s, const char *prefix, const char *text);

#endif
