/* SPDX-License-Identifier: Apache-2.0
 * The proxy of the whole process, from [outbound]. Each request and each mail asks here when it
 * starts, so no part of the edge can miss the setting. Any thread may ask.
 */
#ifndef HOLDFAST_EDGE_FETCH_OUTBOUND_H
#define HOLDFAST_EDGE_FETCH_OUTBOUND_H

#include "edge/fetch/fetch.h"
#include "proto/base/outbound.h"

#include <curl/curl.h>

/* Applies a copy of the settings to all later requests. Only one thread may call this at a time.
 * Returns 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int fetch_outbound_set(const struct base_outbound *settings);
/* Returns the proxy for `url`, which stays valid for ever, or NULL for a direct connection. */
const struct fetch_proxy *fetch_outbound_proxy(const char *url);
/* Appends to `why` that the environment names a proxy which is not used for `url`, if that is so. */
void fetch_outbound_name_ignored(const char *url, char *why, size_t cap);
/* Lets the handle use `proxy`, or no proxy if that is NULL. Returns false if memory runs out. */
bool fetch_proxy_apply(CURL *easy, const struct fetch_proxy *proxy);

#endif
