/* SPDX-License-Identifier: Apache-2.0
 * Searches in a long text. glibc's memmem and strspn take several times as long for these. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_FIND_H
#define HOLDFAST_EDGE_DIALECT_FIND_H

#include <stdbool.h>
#include <stddef.h>

/* The word has 1 to 16 bytes. */
bool edge_text_has(const char *text, size_t n, const char *word);
/* It has only letters and digits of ASCII, and + / =. */
bool edge_text_is_base64(const char *text, size_t n);

/* Returns whether the text contains one of the words, ignoring case. NULL ends the list. */
bool edge_text_mentions(const char *text, const char *const *words);

#endif
