/* SPDX-License-Identifier: Apache-2.0
 * This file caches the trusted CAs of outbound TLS connections, so that the process parses them
 * once. Any thread may call its functions.
 *
 * Parsing the system's CA bundle takes about 70 ms. libcurl would parse it for each new connection:
 * libcurl's own cache holds only one file, and is disabled while a CA directory is set. So the edge
 * does not let libcurl load CA files. Each connection gets its certificate store from the edge's
 * cache instead.
 */
#ifndef HOLDFAST_EDGE_FETCH_TRUST_H
#define HOLDFAST_EDGE_FETCH_TRUST_H

#include <curl/curl.h>
#include <stdbool.h>

/* This is a snapshot of the CAs in one file. Any thread may use it. */
struct fetch_authorities;
/* Reads a CA file into *out. Returns NULL on success, and otherwise an error message. */
const char *fetch_authorities_read(struct fetch_authorities **out, const char *file);
void fetch_authorities_free(struct fetch_authorities *a); /* `a` may be NULL. */
/* Makes ssl_ctx, an SSL_CTX, trust only the CAs in `a`. Returns CURLE_SSL_CACERT_BADFILE if `a`
 * is NULL. */
CURLcode fetch_authorities_apply(const struct fetch_authorities *a, void *ssl_ctx);
/* Returns a name that identifies the version of the CA file that `a` was read from. Returns `file`
 * if `a` is NULL. Pass the result to fetch_trust_prepare as the file name. Then libcurl does not
 * reuse connections that were verified with another version of the file. */
const char *fetch_authorities_name(const struct fetch_authorities *a, const char *file);

/* Adds the CAs of $SSL_CERT_FILE, of $SSL_CERT_DIR and of `file` to the system's, for all
 * connections. "" names no file, and NULL undoes all of that. The name is not copied. A source that
 * cannot be used is logged as a warning. */
void fetch_trust_set_extra(const char *file);
/* Returns what the next three functions take in place of a file, to trust the system's CAs and
 * always those of the two variables. */
const char *fetch_trust_with_variables(void);

/* Stops the handle `easy` from loading CAs itself, and from reusing a connection or TLS session
 * that was verified with other CAs. If ca_file or proxy_ca_file is NULL, it stands for the system's
 * CAs. */
void fetch_trust_prepare(CURL *easy, const char *ca_file, const char *proxy_ca_file);
/* Makes ssl_ctx, an SSL_CTX, trust only the CAs in `file`, or the system's CAs if `file` is
 * NULL. A changed file is read again. Returns CURLE_SSL_CACERT_BADFILE if the file is unreadable
 * or has no certificate. */
CURLcode fetch_trust_apply(CURL *easy, void *ssl_ctx, const char *file);
/* Fills the cache for `file`, so that no event loop stalls at its first connection. A fault is
 * reported later, by fetch_trust_apply. */
void fetch_trust_preload(const char *file);
/* Returns NULL if CAs can be read from the file, and otherwise an error message. */
const char *fetch_trust_file_fault(const char *file);
/* Returns a message that explains why a certificate was rejected. `result` is the value of
 * CURLINFO_SSL_VERIFYRESULT. */
const char *fetch_trust_fault(long result);
/* Returns whether that certificate was rejected for its host name. */
bool fetch_trust_blames_name(long result);

#endif
