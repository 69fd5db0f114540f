/* SPDX-License-Identifier: Apache-2.0
 * Keeps the table of profiles (edge/cost/profile_table.h) in the file `profiles`, for later processes. Several
 * processes may use one file, as during a hand-over: each takes the rows that another has saved
 * later, unless it has changed them itself since its own last save.
 *
 * A missing or damaged file means that nothing was learned. A file with a higher format number is
 * neither read nor replaced. These functions block, so no worker may call them. Other threads may.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_PROFILE_FILE_H
#define HOLDFAST_EDGE_HANDOVER_PROFILE_FILE_H

#include "edge/cost/profile_table.h"

/* edge_profile_file_refresh writes at most once in this time. */
enum { PROFILE_FILE_PAUSE_MS = 5000 };

struct edge_profile_file;

/* Reads the file in `dir` into the table. Returns NULL without memory.
 * The other functions do nothing with NULL. */
struct edge_profile_file *edge_profile_file_new(struct edge_profile_table *table, const char *dir);
/* Takes what other processes have saved, and saves the table if it has changed. It logs a failure,
 * and the next call tries again. */
void edge_profile_file_sync(struct edge_profile_file *f);
/* The same, for a caller that comes every second. */
void edge_profile_file_refresh(struct edge_profile_file *f);
/* Saves the table for the last time. */
void edge_profile_file_free(struct edge_profile_file *f);

#endif
