/* SPDX-License-Identifier: Apache-2.0
 * Starts `holdfast-ledger daily` as the node's user and in its sandbox, and changes its settings.
 */
#ifndef HOLDFAST_TOOLS_CTL_DAILY_BACKUP_JOB_H
#define HOLDFAST_TOOLS_CTL_DAILY_BACKUP_JOB_H

#include "tools/ctl/host/own_node.h"

/* Runs the job with the options of `holdfastctl daily`, and returns its exit status. */
int backup_job_run(struct ctl *c, const struct args *a);
/* Turns the job on or off. `to` is the absolute path of a new folder, or NULL. Nothing is changed
 * unless the job can write to its folder. */
int backup_job_set(struct ctl *c, struct own_node *node, bool on, const char *to);
/* Notes whether the operator copies the backups to another machine. */
int backup_job_set_copied(struct ctl *c, struct own_node *node, bool copied);

#endif
