/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: chooses the connection to close when the server is full. Only a connection
 * that waits for its client to send a request or read an answer can be closed. A *stranger* is a
 * connection that the handler has not vouched for. The first of these rules that applies decides:
 *
 * 1. Close the oldest stranger of the address with the most strangers, if it has waited for
 *    HTTP_GRACE_MS. So no address needs a limit, which would also hit load balancers and offices.
 * 2. If there are few strangers, close an idle connection of the org with the most connections.
 *    Every client begins as a stranger, so one org's idle connections could otherwise keep all new
 *    clients out. A call fails if its connection is closed just as it is reused. So an org with few
 *    connections loses only those that have been idle for HTTP_GRACE_MS.
 * 3. If there are few strangers, close any other connection of the org with the most connections,
 *    if it has waited for HTTP_GRACE_MS. This ends a request, so an org with few connections loses
 *    one only if there are no strangers.
 * 4. Close the stranger of rule 1 at once, if its address has more than HTTP_CROWD_FEW strangers.
 *
 * Addresses and orgs are each counted in HTTP_CROWDS groups. Two that share a group count as one.
 */
#ifndef HOLDFAST_PROTO_HTTP_PLACES_H
#define HOLDFAST_PROTO_HTTP_PLACES_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

enum { HTTP_CROWDS = 1024, HTTP_CROWD_FEW = 8, HTTP_GRACE_MS = 1000 };

struct http_connection;
struct proto_uuid;
TAILQ_HEAD(http_waiting, http_connection);

struct http_places {
    struct http_waiting crowds[HTTP_CROWDS];     /* strangers, by address */
    struct http_waiting answered[HTTP_CROWDS];   /* idle or closing vouched connections, by org */
    struct http_waiting unfinished[HTTP_CROWDS]; /* all other vouched connections, by org */
    uint32_t sizes[HTTP_CROWDS];
    size_t strangers;             /* the number of strangers in all crowds */
    uint32_t of_org[HTTP_CROWDS]; /* each org's open connections, including busy ones */
    size_t few;                   /* An org with up to so many connections has few. */
    uint64_t secret;
};

void http_places_init(struct http_places *p, size_t few);
/* The group of an address, as text. An IPv6 address counts by its network, its first 64 bits. */
uint16_t http_places_crowd(const struct http_places *p, const char *address);
/* Counts c as a connection of this org, instead of any earlier one. c must not be in a list. */
void http_places_vouch(struct http_places *p, struct http_connection *c,
                       const struct proto_uuid *org);
/* Stops counting c for its org. c must not be in a list. */
void http_places_forget(struct http_places *p, struct http_connection *c);
/* Adds c to the list for its current state, when it starts to wait for its client. */
void http_places_enter(struct http_places *p, struct http_connection *c, uint64_t now_ms);
void http_places_leave(struct http_places *p, struct http_connection *c);
/* Returns the connection to close, or NULL if there is none. `few_strangers` is the highest number
 * of strangers that rules 2 and 3 treat as few. */
struct http_connection *http_places_first(const struct http_places *p, size_t few_strangers,
                                          uint64_t now_ms);

#endif
