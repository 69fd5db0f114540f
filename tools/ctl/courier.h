/* SPDX-License-Identifier: Apache-2.0
 * Lets holdfastctl report whether alerts are being delivered. The *courier* is the service that
 * delivers them, and it runs in an edge (a gateway process). An *alert channel* is a destination
 * for alerts, such as a webhook. The ledger reports the courier's state to any client, without an
 * access token.
 */
#ifndef HOLDFAST_TOOLS_CTL_COURIER_H
#define HOLDFAST_TOOLS_CTL_COURIER_H

#include "tools/ctl/ctl.h"

/* Queries the ledger for the courier's state. If the query fails, all fields of the result are
 * zero. The function never sets an error in `c`. */
struct proto_courier_row ctl_courier_ask(struct ctl *c);
/* Returns a message that says why some alert channels get no alerts, and how to fix that. Returns
 * NULL if all channels get their alerts. */
const char *ctl_courier_unwell(const struct proto_courier_row *courier);
/* Adds two fields to the command's output: `courier` is the courier's state, and
 * `channels_unserved` counts the alert channels that get no alerts. */
void ctl_courier_out(struct ctl *c, const struct proto_courier_row *courier);

#endif
