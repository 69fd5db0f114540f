/* SPDX-License-Identifier: Apache-2.0
 * These functions parse Google's credentials file and sign a service account's token request. The
 * formats follow google-auth-library. The functions do no I/O.
 */
#ifndef HOLDFAST_EDGE_CLOUD_GOOGLE_H
#define HOLDFAST_EDGE_CLOUD_GOOGLE_H

#include "edge/cloud/source.h"
#include "proto/text/text.h"

#define CLOUD_GOOGLE_SCOPE "https://www.googleapis.com/auth/cloud-platform"

/* Parses `json`, the content of a credentials file, into *s. Zero *s before the call, and close it
 * even after a failure. Returns NULL on success, and otherwise a static error message. */
const char *cloud_google_read(struct cloud_source *s, const char *json);
/* Appends the JWT with which a service account requests a token (RFC 7523). Returns false if
 * signing fails. */
bool cloud_google_assertion(const struct cloud_source *s, int64_t now_s, struct proto_text *t);

#endif
