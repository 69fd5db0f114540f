/* SPDX-License-Identifier: Apache-2.0
 * Reads and normalises text that users supply: configuration, secret keys, PEM files, price
 * catalogues, word lists and prompts. The result is the same no matter how an editor, a shell or a
 * spreadsheet has saved the text.
 *
 * - A file may be UTF-8, or UTF-16 (big- or little-endian) with a byte order mark. The result is
 *   UTF-8.
 * - A byte order mark is dropped at the start of any line, because the input may be several
 *   concatenated files.
 * - CRLF and CR become LF. Line numbers do not change.
 *
 * The result is a C string without embedded NULs. Free it with base_typed_free() or free(). On
 * failure the result is NULL, and errno is EILSEQ, EFBIG, ENOMEM or the error from reading the
 * file. The parameter `why` then has the cause without the file's name, such as "line 2 is not
 * UTF-8 (byte 0xFC): save the file as UTF-8". `why` never quotes the input.
 */
#ifndef HOLDFAST_PROTO_BASE_TYPED_H
#define HOLDFAST_PROTO_BASE_TYPED_H

#include <stdbool.h>
#include <stddef.h>

enum { BASE_TYPED_WHY = 160 };

/* Reads a file, and returns its normalised text. Fails if that text is longer than `max` bytes. The
 * text's length is stored in *n, unless n is NULL. The call blocks. */
char *base_typed_read(const char *path, size_t max, size_t *n, char why[BASE_TYPED_WHY]);
/* Works like base_typed_read, but keeps bytes that are not valid UTF-8. Use it for formats whose
 * comments may be in any encoding. */
char *base_typed_read_loose(const char *path, size_t max, size_t *n, char why[BASE_TYPED_WHY]);
/* Normalises text that comes from a command line or from JSON. UTF-16 is refused here, because a
 * shell would have dropped its zero bytes. */
char *base_typed_value(const char *bytes, size_t size, size_t *n, char why[BASE_TYPED_WHY]);

/* Reads a secret key or a token from a file. Returns the file's first word without surrounding
 * quotes. The result may be empty. */
char *base_typed_key_file(const char *path, size_t max, char why[BASE_TYPED_WHY]);
/* Extracts a secret key or a token from a string, such as an environment variable. Returns the
 * first non-blank line, without surrounding whitespace and quotes. A NULL value counts as empty. */
char *base_typed_key(const char *value, char why[BASE_TYPED_WHY]);
/* Overwrites the text with zeros, because it may be a secret, and frees it. */
void base_typed_free(char *text);

/* Returns the length in bytes of the whitespace character at p, or 0 if the n bytes there do not
 * begin with one. Whitespace includes tabs, line ends, all Unicode spaces (also no-break and
 * zero-width) and the byte order mark. */
size_t base_typed_blank(const char *p, size_t n);
/* Adjusts *p and *n to exclude leading and trailing whitespace. */
void base_typed_trim(const char **p, size_t *n);
/* Returns the length in bytes of the straight or typographic quotation mark at p, or 0 if the n
 * bytes there do not begin with one. */
size_t base_typed_quote(const char *p, size_t n);
/* If the text begins and ends with a quotation mark, narrows *p and *n to what is between them. */
bool base_typed_unquote(const char **p, size_t *n);
/* Returns the length of the longest prefix of the n bytes at p that is valid UTF-8. */
size_t base_typed_utf8(const char *p, size_t n);
/* Returns the number of the line that contains text[at]. Lines are counted from 1. */
size_t base_typed_line(const char *text, size_t at);

#endif
