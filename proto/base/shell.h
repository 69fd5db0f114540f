/* SPDX-License-Identifier: Apache-2.0
 * Quotes a name for a command that a message suggests, so that pasting it runs nothing else.
 */
#ifndef HOLDFAST_PROTO_BASE_SHELL_H
#define HOLDFAST_PROTO_BASE_SHELL_H

#include <stdbool.h>
#include <string.h>

/* Writes the text as one word for a shell. A text that is too long is cut inside its quotes. */
static inline void base_shell_quote(const char *text, char *out, size_t size)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+:@,=";
    static const char apostrophe[] = "'\\''";
    const bool needs_quotes = text[0] == '\0' || text[strspn(text, plain)] != '\0';
    char *at = out;
    if (needs_quotes)
        *at++ = '\'';
    for (; *text != '\0' && (size_t)(at - out) + sizeof apostrophe < size; text++) {
        if (*text == '\'')
            at = stpcpy(at, apostrophe);
        else
            *at++ = *text;
    }
    if (needs_quotes)
        *at++ = '\'';
    *at = '\0';
}

struct base_shell_word {
    char text[640]; /* It has room for a model's name that consists of apostrophes. */
};

/* The same as a value, which is valid until the end of the full expression. */
static inline struct base_shell_word base_shell_word(const char *text)
{
    struct base_shell_word word;
    base_shell_quote(text, word.text, sizeof word.text);
    return word;
}

#endif
