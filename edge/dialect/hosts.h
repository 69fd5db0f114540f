/* SPDX-License-Identifier: Apache-2.0
 * OpenRouter serves a model from several hosts, each at its own price. With the request field
 * `provider`, a client chooses among them. Such a call has a bound only if `provider.max_price`
 * excludes every host that costs more than the catalogue says. The edge can add that cap, or
 * lower one that the client has set. A host's fees for a request and an image are capped in the
 * same way, but the client may allow any fee, because the call holds it. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_HOSTS_H
#define HOLDFAST_EDGE_DIALECT_HOSTS_H

#include "edge/dialect/dialect.h"

/* Unless the client caps the fee for an image, the cap is the lower of this amount and the price of
 * this many input tokens. Hosts list fees that are worth 1,500 to 4,200 tokens. */
enum { EDGE_HOST_IMAGE_NANOS = 30000000, EDGE_HOST_IMAGE_TOKENS = 8000 };

/* Reads the field into call->parts. If it has anything unknown, the call has no bound. */
void edge_hosts_read(struct edge_call *call, yyjson_val *provider);
/* Tells the call the prices that it is charged, and whether the edge makes them its caps. Under
 * `cap_hosts`, it adds missing caps in any case. */
void edge_hosts_set_prices(struct edge_call *call, const struct proto_point *points,
                           uint32_t n_points, bool adds_caps);
/* Returns whether the provider's `cap_hosts` applies to this call. Its price must be found first. */
bool edge_hosts_caps_all(const struct edge_call *call, const struct edge_route *route);
/* Returns the static name of what makes the choice of hosts unbounded, or NULL. */
const char *edge_hosts_unbounded(const struct edge_call *call, const struct edge_route *route);
/* Returns whether the choice is unbounded only for lack of caps that the edge can add or lower. */
bool edge_hosts_lack_caps(const struct edge_call *call, const struct edge_route *route);
/* Returns the most nano-dollars that the caps allow in fees, beyond the catalogue's prices. */
int64_t edge_hosts_fees(const struct edge_call *call, const struct edge_route *route);
/* Returns the part of those fees that the client has allowed. A host bills an image by a fee or by
 * its tokens, so the edge's own cap is no estimate of a further cost. */
int64_t edge_hosts_chosen_fees(const struct edge_call *call, const struct edge_route *route);
/* Adds the edits that write the missing caps, unless the choice stays unbounded. */
void edge_hosts_edit(const struct edge_call *call, const struct edge_route *route,
                     const struct edge_members *members, struct edge_edits *edits);
/* Under `cap_hosts`, adds the caps to a translated body, which ends with its closing brace. Returns
 * false if there is no memory. */
bool edge_hosts_append(const struct edge_call *call, const struct edge_route *route,
                       struct base_buf *body);

enum edge_host { EDGE_HOST_UNNAMED, EDGE_HOST_CANCELS, EDGE_HOST_GOES_ON };
/* Returns whether the host that an event of a stream names stops when its caller leaves. */
enum edge_host edge_hosts_named(const char *data, size_t n);

#endif
