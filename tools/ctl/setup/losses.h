/* SPDX-License-Identifier: Apache-2.0
 * Tells what a restore loses without the old configuration (from_backup.h).
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_LOSSES_H
#define HOLDFAST_TOOLS_CTL_SETUP_LOSSES_H

#include "tools/ctl/setup/setup.h"

/* Prints the losses and the risk on stderr, for the user's consent. */
void losses_say(const struct setup *s);
/* Adds the list `lost` to the command's output. Each row has `what` and `how`, the remedy. */
void losses_list(const struct setup *s);

#endif
