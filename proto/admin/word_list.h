/* SPDX-License-Identifier: Apache-2.0
 * A *word list* has the words and phrases that a guardrail (a content filter) looks for in calls.
 * These functions convert a list that a user has typed into the form that the ledger stores.
 * proto_words_next() reads the stored form.
 *
 * Commas, semicolons, tabs and line ends separate the words. A bullet or a number before a word is
 * dropped, and so are quotes around it. "C++", "-v", "1.5" and "O'Brien" stay as they are.
 *
 * A comma or semicolon inside a quoted phrase is a part of that phrase. The stored form cannot hold
 * a comma, so quoted commas and semicolons are stored as their Unicode small forms, U+FE50 and
 * U+FE54. The guardrail's word detector treats the small forms as a plain comma and semicolon.
 */
#ifndef HOLDFAST_PROTO_ADMIN_WORD_LIST_H
#define HOLDFAST_PROTO_ADMIN_WORD_LIST_H

#include "proto/base/typed.h"
#include "proto/base/types.h"

/* Converts a word list to the stored form. `text` must be UTF-8 with LF line ends, as the functions
 * of typed.h return it. The caller frees the result. If `text` is already in the stored form, the
 * result is a copy. Otherwise the result has one word or phrase on each line. Returns NULL if a
 * word is too long or memory runs out, and writes the reason to `why`. */
char *admin_words_convert(const char *text, char why[BASE_TYPED_WHY]);
/* Turns the small forms in `text` back into commas and semicolons. */
void admin_words_restore_signs(char *text);
/* Returns the number of words in a stored list. */
uint32_t admin_words_count(struct proto_str list);
/* Returns a warning if the stored list may not be what its author meant, or else NULL. */
const char *admin_words_note(struct proto_str list);

#endif
