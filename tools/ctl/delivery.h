/* SPDX-License-Identifier: Apache-2.0
 * Tells a person at a terminal whether a message has really left: the test of a channel, or the mail
 * of an invitation. A script gets the ledger's answer as it is, and does not wait.
 */
#ifndef HOLDFAST_TOOLS_CTL_DELIVERY_H
#define HOLDFAST_TOOLS_CTL_DELIVERY_H

#include "tools/ctl/ctl.h"

enum { CTL_DELIVERY_WAIT_S = 15 };

/* Call it before the command is sent, and give the result to ctl_delivery_tell. It is the number
 * of the newest message that waits already. */
uint64_t ctl_delivery_mark(struct ctl *c, const struct proto_command_head *command);
/* Adds the outcome to c->out, which has the answer to the command. */
void ctl_delivery_tell(struct ctl *c, const struct proto_command_head *command, uint64_t mark);

#endif
