/* SPDX-License-Identifier: Apache-2.0
 * Finds this machine's edge and edit token, for the commands that ask an edge about providers or
 * prices.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_EDIT_TOKEN_H
#define HOLDFAST_TOOLS_CTL_HOST_EDIT_TOKEN_H

#include "tools/ctl/host/disk.h"

#define DOCUMENT_TOKEN_FILE "edit.token"

/* Finds the edge's address and the edit token. Call it before a request. Returns an enum ctl_exit. */
int provider_open(struct ctl *c);
/* Returns the folder of a file. */
struct disk_path provider_folder_of(const char *path);
/* Returns the folder of providers.key and edit.token, which is that of the operator token. */
struct disk_path provider_secrets_folder(const struct ctl *c);

#endif
