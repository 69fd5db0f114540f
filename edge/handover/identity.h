/* SPDX-License-Identifier: Apache-2.0
 * What a process gets at its start, and no SIGHUP can change: its program file, its libraries, its
 * environment and its limit of open files. Files count by their inodes, so a replaced file is new
 * even if its contents are the same.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_IDENTITY_H
#define HOLDFAST_EDGE_HANDOVER_IDENTITY_H

#include "edge/handover/channel.h"

enum { HANDOVER_DIGEST_CHARS = 64 };

/* Writes a digest of all that, followed by the path of the configuration. Call it at the start,
 * before the process loads any further library. */
void handover_identity(const char *config_path, char out[HANDOVER_TEXT_MAX]);
/* Returns whether a library of this process has been replaced or deleted. Unlike the identity, this
 * covers those that were loaded later, such as the modules of OpenSSL and of the name service. */
bool handover_has_deleted_library(void);

#endif
