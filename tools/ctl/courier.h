/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger whether alerts are delivered. It needs no token.
 */
#ifndef HOLDFAST_TOOLS_CTL_COURIER_H
#define HOLDFAST_TOOLS_CTL_COURIER_H

#include "tools/ctl/ctl.h"

/* State 0: the ledger did not tell. It sets no error. */
struct proto_courier_row ctl_courier_ask(struct ctl *c);
/* What is wrong and how to mend it. NULL: no channel lacks its delivery, or level 4 is not in force:
 * the steps of an upgrade wait for status --strict. */
const char *ctl_courier_unwell(const struct ctl *c, const struct proto_courier_row *courier);
/* The members `courier` and `channels_unserved`, and a notice of a fault that is not unwell. */
void ctl_courier_out(struct ctl *c, const struct proto_courier_row *courier);

#endif
