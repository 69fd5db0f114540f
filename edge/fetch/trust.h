/* SPDX-License-Identifier: Apache-2.0
 * The certificate authorities of TLS connections, parsed once for each loop.
 *
 * Parsing the system's bundle takes some 70 ms. libcurl would do it for each new connection: its own
 * cache holds one file at a time, and is off while a folder of authorities is set. So libcurl is
 * given no file, and each connection gets a store from here.
 */
#ifndef HOLDFAST_EDGE_FETCH_TRUST_H
#define HOLDFAST_EDGE_FETCH_TRUST_H

#include <curl/curl.h>

/* A list with one entry for each file that the configuration names. NULL: it is empty. */
struct fetch_trust;

/* The authorities of one file, as they were when it was read. Any thread may use them. */
struct fetch_authorities;
/* NULL, and *out is set; else why the file cannot be used. */
const char *fetch_authorities_read(struct fetch_authorities **out, const char *file);
void fetch_authorities_free(struct fetch_authorities *a); /* accepts NULL */
/* As fetch_trust_apply. CURLE_SSL_CACERT_BADFILE: a is NULL. */
CURLcode fetch_authorities_apply(const struct fetch_authorities *a, void *ssl_ctx);
/* For fetch_trust_prepare: a name for this version of the file, so that no connection or session of
 * another version is used. If a is NULL: `file`. */
const char *fetch_authorities_name(const struct fetch_authorities *a, const char *file);

/* Keeps easy from reading authorities itself, and from using a connection or a TLS session that
 * other authorities have checked. A file that is NULL stands for the system's. */
void fetch_trust_prepare(CURL *easy, const char *ca_file, const char *proxy_ca_file);
/* Has the connection of ssl_ctx (an SSL_CTX) trust the authorities of that file alone. NULL: those
 * of the system's bundle and folder. They are read again if they have changed.
 * CURLE_SSL_CACERT_BADFILE: the file cannot be read or has no certificate. */
CURLcode fetch_trust_apply(struct fetch_trust **list, CURL *easy, void *ssl_ctx, const char *file);
/* NULL if authorities can be read from the file; else why not. */
const char *fetch_trust_file_fault(const char *file);
/* Why a certificate was refused. result is CURLINFO_SSL_VERIFYRESULT. */
const char *fetch_trust_fault(long result);
void fetch_trust_free(struct fetch_trust *list);

#endif
