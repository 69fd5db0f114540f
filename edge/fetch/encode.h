/* SPDX-License-Identifier: Apache-2.0
 * These functions append percent-encoded or base64 text, for URLs, forms and tokens.
 */
#ifndef HOLDFAST_EDGE_FETCH_ENCODE_H
#define HOLDFAST_EDGE_FETCH_ENCODE_H

#include "proto/text/text.h"

/* These characters never need percent-encoding (RFC 3986, section 2.3). */
#define FETCH_UNRESERVED "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"

/* Percent-encodes each byte that is neither unreserved nor in `kept`. */
void fetch_put_escaped(struct proto_text *t, struct proto_str text, const char *kept);
/* Appends the text `before` unchanged, and then appends `value` percent-encoded. An example of
 * `before` is "&name=". */
void fetch_put_parameter(struct proto_text *t, const char *before, const char *value);
void fetch_put_base64(struct proto_text *t, const void *bytes, size_t n);
/* Appends the bytes in base64url without padding. */
void fetch_put_base64url(struct proto_text *t, const void *bytes, size_t n);

#endif
