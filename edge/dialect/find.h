/* SPDX-License-Identifier: Apache-2.0
 * These functions search text. edge_text_has and edge_text_is_base64 are optimised for long texts,
 * on which glibc's memmem and strspn are several times slower.
 */
#ifndef HOLDFAST_EDGE_DIALECT_FIND_H
#define HOLDFAST_EDGE_DIALECT_FIND_H

#include "proto/base/types.h"

#include <stdbool.h>
#include <stddef.h>

/* Returns whether the text contains the word, which must have 1 to 16 bytes. */
bool edge_text_has(const char *text, size_t n, const char *word);
/* Returns whether the text consists only of ASCII letters, digits, '+', '/' and '='. */
bool edge_text_is_base64(const char *text, size_t n);

/* Returns whether the text contains at least one of `words`, ignoring case. `words` is a
 * NULL-terminated array. */
bool edge_text_mentions(const char *text, const char *const *words);
/* Returns whether the text contains the n bytes of `name`, ignoring case, and not as a part of a
 * longer name. */
bool edge_text_names(const char *text, const char *name, size_t n);
/* Returns whether the character can be a part of the name of a field or beta. */
bool edge_is_in_name(char c);
/* Returns a quick hash (base_hash), by which names and IDs are compared. */
uint64_t edge_text_hash(struct proto_str s);

#endif
