/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger about the courier, the service of an edge that delivers alerts. This needs no
 * token.
 */
#ifndef HOLDFAST_TOOLS_CTL_COURIER_H
#define HOLDFAST_TOOLS_CTL_COURIER_H

#include "tools/ctl/ctl.h"

/* Queries the ledger for the courier's state. Returns an all-zero row if the query fails. It never
 * sets an error in `c`. */
struct proto_courier_row ctl_courier_ask(struct ctl *c);
/* Returns a message that says why alerts are not delivered and how to fix that. Returns NULL if the
 * courier serves all alert channels. Below feature level 4 it always returns NULL, so that `status
 * --strict` does not block an upgrade. */
const char *ctl_courier_unwell(const struct ctl *c, const struct proto_courier_row *courier);
/* Adds the fields `courier` and `channels_unserved` to the output. A fault that
 * ctl_courier_unwell() does not report is added as a notice. */
void ctl_courier_out(struct ctl *c, const struct proto_courier_row *courier);

#endif
