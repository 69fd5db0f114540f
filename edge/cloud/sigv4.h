/* SPDX-License-Identifier: Apache-2.0
 * This file signs requests with AWS Signature Version 4, over the method, URL, headers and body.
 * libcurl's signer is not used, because its signature differs from the one that AWS expects if the
 * path has a colon, and for some query strings.
 */
#ifndef HOLDFAST_EDGE_CLOUD_SIGV4_H
#define HOLDFAST_EDGE_CLOUD_SIGV4_H

#include "edge/cloud/secret.h"
#include "edge/cloud/source.h"
#include "edge/fetch/fetch.h"
#include "proto/base/url.h"

enum { CLOUD_SIGV4_PARAMETERS = 64 }; /* A signed URL may have this many query parameters. */

/* These are the headers to add to a signed request. Wipe them after use. */
struct cloud_signature {
    const char *fields[5]; /* A NULL ends this list of headers. */
    char date[32], hash[96], token[CLOUD_TOKEN_MAX + 32], authorization[2048];
};

/* Signs the request `r`. `server` has the parts of its server's base_url. Returns false if its URL or
 * headers are too long, or if it has too many query parameters. */
bool cloud_sigv4(const struct cloud_source *s, const struct cloud_secret *keys,
                 const struct base_url *server, const struct fetch_request *r, int64_t now_s,
                 struct cloud_signature *out);

#endif
