/* SPDX-License-Identifier: Apache-2.0
 * The address that a request came from. It is the peer's, unless that is a trusted proxy. Then it is
 * the last address in X-Forwarded-For that is no trusted proxy: a client can make up those before it.
 */
#ifndef HOLDFAST_EDGE_BASE_SENDER_H
#define HOLDFAST_EDGE_BASE_SENDER_H

#include "edge/courier/address.h"

struct http_request;

/* Returns its length: 4, 16, or 0 if there is none. */
uint8_t edge_sender(const struct http_request *req, const struct address_list *proxies,
                    uint8_t ip[16]);

#endif
