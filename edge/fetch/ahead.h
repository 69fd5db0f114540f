/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/fetch: reads many TLS records with one system call.
 *
 * OpenSSL usually makes two system calls for each record. It can read ahead instead, but neither
 * the poller nor libcurl before 8.15 sees the records that then wait in its buffer. So it reads ahead
 * only inside fetch_lane_read, which lets libcurl take every whole record before it returns.
 */
#ifndef HOLDFAST_EDGE_FETCH_AHEAD_H
#define HOLDFAST_EDGE_FETCH_AHEAD_H

#include <curl/curl.h>
#include <openssl/types.h>
#include <stdbool.h>

/* More records than fit into OpenSSL's buffer of about 17 KB. */
enum { FETCH_AHEAD_RECORDS = 1024 };

/* Lets the connection of `easy` read ahead. The result is valid until its socket is closed. It is NULL
 * if the connection has no TLS, or if libcurl reads ahead by itself. */
SSL *fetch_ahead_begin(CURL *easy);
/* Stops reading ahead, and returns whether a whole record may still wait. `tls` may be NULL. */
bool fetch_ahead_stop(SSL *tls);
/* Whether records may wait that fetch_ahead_stop cannot see. `tls` may be NULL. */
bool fetch_ahead_may_hide(const SSL *tls);

#endif
