/* SPDX-License-Identifier: Apache-2.0
 * A store for records that need more memory than --memory allows. It lies in $TMPDIR, or in /tmp.
 * Its files are unlinked as soon as they are open, so nothing is left behind, however the program
 * ends.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SCRATCH_H
#define HOLDFAST_TOOLS_REPLAY_SCRATCH_H

#include "ledger/store/state_store.h"

/* The caller closes it with state_store_close. It begins as a copy of the backup's state; NULL: it
 * is empty. */
__attribute__((warn_unused_result)) int scratch_open(struct state_store **out, const char *backup,
                                                     struct store_why *why);

#endif
