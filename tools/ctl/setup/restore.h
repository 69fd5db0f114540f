/* SPDX-License-Identifier: Apache-2.0
 * setup --restore: makes a successor (successor.h) from a backup and a copy of one machine's
 * configuration. That copy may be outdated, and this machine may have another address.
 *
 * With --uuid, the cluster keeps its nodes, and each machine is restored by itself. Each then writes
 * the nodes of its own cluster.conf into the log, so all those files must agree.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_RESTORE_H
#define HOLDFAST_TOOLS_CTL_SETUP_RESTORE_H

#include "tools/ctl/setup/setup.h"

/* Returns whether the same restore was killed before it could replace cluster.conf. */
bool setup_restore_was_interrupted(struct setup *s);
/* The node's data directory must be missing or empty, or be left by an interrupted restore. */
setup_step setup_restore;

#endif
