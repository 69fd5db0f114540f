/* SPDX-License-Identifier: Apache-2.0
 * What a process gets at its start, and no SIGHUP can change: its program file, its environment and
 * its limit of open files. The program counts by its inode, so a replaced file is new even if its
 * contents are the same.
 *
 * Libraries do not count. They are updated without the operator, whose next reload would then end
 * the stored IDs that a former API key has signed.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_IDENTITY_H
#define HOLDFAST_EDGE_HANDOVER_IDENTITY_H

#include "edge/handover/channel.h"

enum { HANDOVER_DIGEST_CHARS = 64 };

/* Writes a digest of all that, followed by the path of the configuration. */
void handover_identity(const char *config_path, char out[HANDOVER_TEXT_MAX]);

#endif
