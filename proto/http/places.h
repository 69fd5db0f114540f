/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: which connection makes room when the server is full. Only one that waits
 * for its client can: for a request, or for an answer to be read. Those that the handler has not
 * vouched for go first, and of these one from the address that has most of them. So the connections
 * of a stranger replace each other. No address needs a limit, which would also hit load balancers
 * and offices. In each list the one that has waited longest goes first.
 *
 * A client has HTTP_GRACE_MS to send its request, unless its address has more than HTTP_CROWD_FEW
 * connections that wait. So if requests take all places, newcomers are told so.
 *
 * Addresses are counted in HTTP_CROWDS groups, by a hash. Two that share a group count as one.
 */
#ifndef HOLDFAST_PROTO_HTTP_PLACES_H
#define HOLDFAST_PROTO_HTTP_PLACES_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

enum { HTTP_CROWDS = 1024, HTTP_CROWD_FEW = 8, HTTP_GRACE_MS = 1000 };

struct http_connection;
TAILQ_HEAD(http_waiting, http_connection);

struct http_places {
    struct http_waiting crowds[HTTP_CROWDS], vouched;
    uint32_t sizes[HTTP_CROWDS];
    uint64_t secret;
};

void http_places_init(struct http_places *p);
/* The group of an address, as text. An IPv6 address counts by its network, its first 64 bits. */
uint16_t http_places_crowd(const struct http_places *p, const char *address);
/* c waits for its client from now on, or no longer. */
void http_places_enter(struct http_places *p, struct http_connection *c, uint64_t now_ms);
void http_places_leave(struct http_places *p, struct http_connection *c);
/* Who should make room; NULL: nobody. */
struct http_connection *http_places_first(const struct http_places *p, uint64_t now_ms);

#endif
