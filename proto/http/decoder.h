/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: decompresses a request's body from gzip or zstd. The caller adds the
 * compressed bytes as they arrive, and reads the decoded bytes in pieces of its own choice. So a
 * small input never causes a large output at once. This code does no I/O.
 */
#ifndef HOLDFAST_PROTO_HTTP_DECODER_H
#define HOLDFAST_PROTO_HTTP_DECODER_H

#include "proto/http/request.h"

#include <sys/types.h>

/* RFC 9659 limits the window of zstd in HTTP to this size. */
enum { HTTP_ZSTD_WINDOW_BYTES = 8 << 20 };

struct http_decoder;

/* `coding` is gzip or zstd. Returns NULL without memory. */
struct http_decoder *http_decoder_new(enum http_coding coding);
void http_decoder_free(struct http_decoder *d); /* d may be NULL. */

/* Keeps a copy of compressed bytes. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int http_decoder_add(struct http_decoder *d, const char *bytes,
                                                         size_t n);
/* Writes decoded bytes, and returns their number. If that is less than `room`, all input is used.
 * Errors are -EINVAL for invalid data, -EFBIG for a window that is too large, and -ENOMEM. */
ssize_t http_decoder_read(struct http_decoder *d, void *out, size_t room);
/* Returns whether the bytes read so far end with a complete gzip member or zstd frame. */
bool http_decoder_is_complete(const struct http_decoder *d);
/* Returns the bytes of memory that the decoder holds. */
size_t http_decoder_memory(const struct http_decoder *d);

#endif
