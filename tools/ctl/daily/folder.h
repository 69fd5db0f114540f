/* SPDX-License-Identifier: Apache-2.0
 * Makes a folder for backups, also in a place where only root may write.
 */
#ifndef HOLDFAST_TOOLS_CTL_DAILY_FOLDER_H
#define HOLDFAST_TOOLS_CTL_DAILY_FOLDER_H

#include "tools/ctl/host/child.h"

/* Makes the folder at the absolute `path` for `user`, with its parents. Root acts only as far as
 * nobody else controls the path, and never changes a folder that exists. */
int folder_make(struct ctl *c, const char *path, struct child_user user);
/* The same, with only that user's rights. It is for paths that the user may have chosen. */
int folder_make_as(struct ctl *c, const char *path, struct child_user user);

#endif
