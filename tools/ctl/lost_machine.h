/* SPDX-License-Identifier: Apache-2.0
 * The commands `token reset` and `cluster forget`, which an operator needs after losing a machine.
 */
#ifndef HOLDFAST_TOOLS_CTL_LOST_MACHINE_H
#define HOLDFAST_TOOLS_CTL_LOST_MACHINE_H

#include "tools/ctl/ctl.h"

extern const struct args_command cmd_token_reset, cmd_cluster_forget;

/* cmd_token.c. Clears the command's error if this is the hash of a valid token. */
int ctl_check_new_token(struct ctl *c, const struct proto_hash *secret);

#endif
