/* SPDX-License-Identifier: Apache-2.0
 * EX_FORWARD: the call to the provider, until the head of its answer is there.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FORWARD_H
#define HOLDFAST_EDGE_EXCHANGE_FORWARD_H

#include "edge/exchange/step.h"

enum {
    EXCHANGE_HEADERS_MAX = FETCH_FIELDS_MAX - EDGE_EXTRA_FIELDS - 2,
    EXCHANGE_HEADER_BYTES = 1024
};
struct exchange_header_lines {
    char text[EXCHANGE_HEADERS_MAX][EXCHANGE_HEADER_BYTES]; /* "Name: value" */
    size_t n;
};
/* Adds the client's headers that may pass, behind the request's first one. They point into `lines`. */
void exchange_pass_headers(const struct edge_exchange *x, struct fetch_request *r,
                           struct exchange_header_lines *lines);
enum exchange_state exchange_forward(struct edge_exchange *x, fetch_progress *on_progress);
enum exchange_state exchange_forwarded(struct edge_exchange *x);
void exchange_blame_timeout(struct edge_exchange *x);

#endif
