/* SPDX-License-Identifier: Apache-2.0
 * Checks whether this version of the ledger can use the data on disk. There are two data formats:
 * the old release b675346 wrote the first, and later releases write the second. The checks never
 * write data. They return:
 *
 *   -ENOEXEC  The data has the first format, of the release b675346. 'holdfast-ledger migrate'
 *             converts it.
 *   -ENOTSUP  A newer version wrote the data, with a format or a feature level that this one does
 *             not know.
 *   0         Neither applies. Missing, empty or damaged data also gives 0; the code that reads it
 *             reports that.
 *
 * With either error, *why holds the message for the operator.
 *
 * Both formats store the same version numbers, so the checks tell them apart by content. In a state
 * store (the database of the ledger's current state), the size of the cluster's `group` record
 * shows the format. In a Raft log, some commands have a different count of fields in each format,
 * and the earliest such command shows the format. A log without such a command has created no org,
 * and so holds no money.
 */
#ifndef HOLDFAST_LEDGER_COPY_FORMAT_H
#define HOLDFAST_LEDGER_COPY_FORMAT_H

#include "ledger/store/archive.h"
#include "ledger/store/state_store.h"

/* Checks the format of the data in `dir`. `dir` is a node's data directory (the node may be
 * running), a backup, or an archive of old log entries. The function reads the data in a child
 * process, as data_dir_open does. Call it before this process opens a store in `dir`. */
__attribute__((warn_unused_result)) int format_check(const char *dir, struct store_why *why);
/* Works like format_check for a directory in which no node is running. It does not even write
 * LMDB's lock files. */
__attribute__((warn_unused_result)) int format_check_copy(const char *dir, struct store_why *why);

/* Returns whether 'holdfast-ledger migrate' has converted `dir`, a node's directory or a backup.
 * After that conversion, the log and its archive still begin with entries of the first format. Set
 * `copy` if no node is running in `dir`. */
bool format_is_migrated(const char *dir, bool copy);

/* Works like format_check for a state store that is already open. `name` identifies the store in
 * the error message. */
__attribute__((warn_unused_result)) int format_check_state(struct state_store *state,
                                                           const char *name, struct store_why *why);
/* Works like format_check for an archive that is already open. `name` identifies the archive in the
 * error message. */
__attribute__((warn_unused_result)) int format_check_archive(struct archive *a, const char *name,
                                                             struct store_why *why);
/* Returns -ENOTSUP if a newer version wrote this log entry, and 0 otherwise. */
__attribute__((warn_unused_result)) int format_check_entry(const struct log_entry *e,
                                                           struct store_why *why);

#endif
