/* SPDX-License-Identifier: Apache-2.0
 * Opens the parts of a backup, and compares them with its manifest. Nothing is written there, not
 * even a lock file. The usage store is not part of the books, and reports.h reads it.
 *
 * -EUCLEAN: a part is missing, or is not the one in the manifest. The caller closes *out, also after
 * a failure.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_BACKUP_H
#define HOLDFAST_TOOLS_REPLAY_BACKUP_H

#include "ledger/copy/manifest.h"
#include "ledger/store/state_store.h"

bool replay_is_backup(const char *dir);
/* Reads the whole file to check its hash. */
__attribute__((warn_unused_result)) int replay_backup_state(struct state_store **out,
                                                            const char *dir,
                                                            const struct backup_manifest *m,
                                                            struct store_why *why);
/* Reads only the two ends of each file. Entries are checked when they are read. */
__attribute__((warn_unused_result)) int replay_backup_log(struct archive **out, const char *dir,
                                                          const struct backup_manifest *m,
                                                          struct store_why *why);

#endif
