/* SPDX-License-Identifier: Apache-2.0
 * Tells data that this version must leave alone from data that it can use:
 *
 *   -ENOEXEC  the first format, of the release b675346: 'holdfast-ledger migrate' brings it over
 *   -ENOTSUP  a newer version wrote it: a format or a feature level is above what this one knows
 *   0         neither. That includes missing, empty and damaged data: their readers say so
 *
 * With the first two, *why has the message for the operator. Nothing here writes data.
 *
 * The first format has the same numbers as the second. Its state is known by the size of the group
 * record. Its log is known by the first command whose fields differ between the two. A log without
 * such a command has no org, and so no books.
 */
#ifndef HOLDFAST_LEDGER_COPY_FORMAT_H
#define HOLDFAST_LEDGER_COPY_FORMAT_H

#include "ledger/store/archive.h"
#include "ledger/store/state_store.h"

/* dir: a node's directory (the node may be running), a backup or an archive. Reads in a child
 * process, as data_dir_open does. Call it before this process opens a store in dir. */
__attribute__((warn_unused_result)) int format_check(const char *dir, struct store_why *why);
/* The same where no node is running. Does not even write to LMDB's lock files. */
__attribute__((warn_unused_result)) int format_check_copy(const char *dir, struct store_why *why);

/* Whether a node's directory or a backup has been migrated. Then its log and its archive still begin
 * with entries of the first format. copy: no node is running. */
bool format_is_migrated(const char *dir, bool copy);

/* As format_check, for parts that are open. name: what the message calls them. */
__attribute__((warn_unused_result)) int format_check_state(struct state_store *state,
                                                           const char *name, struct store_why *why);
__attribute__((warn_unused_result)) int format_check_archive(struct archive *a, const char *name,
                                                             struct store_why *why);
/* 0 or -ENOTSUP. */
__attribute__((warn_unused_result)) int format_check_entry(const struct log_entry *e,
                                                           struct store_why *why);

#endif
