/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger about the courier, the service of an edge that delivers alerts. This needs no
 * token.
 */
#ifndef HOLDFAST_TOOLS_CTL_COURIER_H
#define HOLDFAST_TOOLS_CTL_COURIER_H

#include "tools/ctl/ctl.h"

/* Returns the courier's state, which is 0 if the ledger did not tell it. It never sets the
 * command's error. */
struct proto_courier_row ctl_courier_ask(struct ctl *c);
/* Returns what keeps alerts from being delivered and how to fix it, or NULL if all channels are
 * served. Below feature level 4 it always returns NULL, so that an upgrade that waits for `status
 * --strict` can go on. */
const char *ctl_courier_unwell(const struct ctl *c, const struct proto_courier_row *courier);
/* Adds the fields `courier` and `channels_unserved` to the output. A fault that
 * ctl_courier_unwell() does not report is added as a notice. */
void ctl_courier_out(struct ctl *c, const struct proto_courier_row *courier);

#endif
