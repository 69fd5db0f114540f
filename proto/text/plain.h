/* SPDX-License-Identifier: Apache-2.0
 * Parses short values as people type or paste them, such as words, numbers and times. Neither the
 * state machine nor the wire protocol uses these lenient parsers. base_typed_blank() defines what
 * counts as whitespace.
 */
#ifndef HOLDFAST_PROTO_TEXT_PLAIN_H
#define HOLDFAST_PROTO_TEXT_PLAIN_H

#include "proto/base/types.h"

/* A normalised value has at most this many bytes, including its NUL. */
enum { PROTO_PLAIN_MAX = 96 };

/* Returns the length in bytes of the typographic dash or minus sign at the start of `s`, or 0 if
 * there is none. */
uint32_t proto_plain_dash(struct proto_str s);

/* Returns `s` without leading and trailing whitespace. */
struct proto_str proto_plain_trim(struct proto_str s);

/* Normalises `s` into `out`, and returns `out`. The text is trimmed, ASCII letters become lower
 * case, each run of whitespace becomes one space, and each dash becomes '-'. The result is empty if
 * the text is too long or contains a NUL. */
const char *proto_plain(struct proto_str s, char out[PROTO_PLAIN_MAX]);

/* Looks for `s` in `words`, a list of choices such as "hard_block|throttle". Returns the matching
 * choice, or an empty string if none matches. The match ignores case and surrounding whitespace,
 * and treats ' ', '-' and '_' as equal. */
struct proto_str proto_plain_word(const char *words, struct proto_str s);

/* Parses an integer, such as "12", " +12" or "-12". Returns false if the text is not an integer, or
 * if it overflows. */
bool proto_plain_integer(struct proto_str s, int64_t *number);

/* Removes the next item from *list, and returns it trimmed. Each byte of `separators` ends an item.
 * An item may be empty, but a separator at the list's end does not add an empty item. The list has
 * ended when list->n is 0. */
struct proto_str proto_plain_item(struct proto_str *list, const char *separators);

#endif
