/* SPDX-License-Identifier: Apache-2.0
 * Tells a folder from a copy of it on another machine, without writing anything.
 */
#ifndef HOLDFAST_PROTO_BASE_FOLDER_ID_H
#define HOLDFAST_PROTO_BASE_FOLDER_ID_H

#include <stdint.h>

/* Returns a number from 1 to INT64_MAX for the folder that holds this file. It comes from the
 * folder's inode and time of birth, so it survives restarts and changes of the files. */
uint64_t base_folder_id(const char *file);

#endif
