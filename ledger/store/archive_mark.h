/* SPDX-License-Identifier: Apache-2.0
 * DATA/ARCHIVED: the oldest entry that the node's archive has had, and that archive's directory. It
 * tells an archive that has lost its beginning from one that began late. The operator accepts a
 * loss by deleting the file, and the archive thread then writes it again.
 */
#ifndef HOLDFAST_LEDGER_STORE_ARCHIVE_MARK_H
#define HOLDFAST_LEDGER_STORE_ARCHIVE_MARK_H

#include "ledger/store/archive.h"

/* Notes that the archive in `dir` begins at `first`, unless it has begun earlier before. */
__attribute__((warn_unused_result)) int archive_mark_note(const char *data, const char *dir,
                                                          uint64_t first, struct store_why *why);
/* Returns whether the archive has lost its beginning, and then names the entries in *loss. `first`
 * is 0 if it has no files. It is then made again from the log. */
bool archive_mark_finds_loss(const char *data, const char *dir, const struct proto_uuid *cluster,
                             uint64_t first, struct log_store *log, struct store_why *loss);

#endif
