/* SPDX-License-Identifier: Apache-2.0
 * Delivers alerts (F20) and mails invitations (F34). The ledger writes them into its outbox; of all edges with a [courier]
 * section, one at a time has the lease to deliver them. It has a thread of its own, so a receiver
 * that hangs never delays a call.
 *
 * Nothing is lost: an item stays in the outbox until its delivery was reported. If the courier dies
 * between the two, the next one delivers it again, with the same id.
 */
#ifndef HOLDFAST_EDGE_COURIER_COURIER_H
#define HOLDFAST_EDGE_COURIER_COURIER_H

#include "edge/courier/config.h"
#include "edge/service/token.h"
#include "proto/client/client.h"
#include "proto/net/expiry.h"

struct courier;

/* config, token and what link points to must outlive it. 0, or a negative errno with the cause in error. */
__attribute__((warn_unused_result)) int courier_start(struct courier **out,
                                                      const struct courier_config *config,
                                                      const struct edge_token *token,
                                                      const struct ledger_client_config *link,
                                                      char error[BASE_CONF_ERROR]);
/* Any thread. Deliveries that begin later use this copy (config.h), which the courier frees. */
void courier_reload(struct courier *c, struct courier_config *copy);
/* Any thread. Sets the warning about this edge's certificates. */
void courier_set_expiry(struct courier *c, const struct net_expiry *own);
/* Any thread. Ends deliveries that are under way, then gives the lease back. A second call ends it
 * at once. */
void courier_stop(struct courier *c);
/* Waits for its end and frees it. */
void courier_join(struct courier *c);

#endif
