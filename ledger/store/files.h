/* SPDX-License-Identifier: Apache-2.0
 * Directories, locks and small text files, written so that they survive a power loss. All calls
 * block.
 */
#ifndef HOLDFAST_LEDGER_STORE_FILES_H
#define HOLDFAST_LEDGER_STORE_FILES_H

#include "ledger/store/why.h"

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* DIR/NAME; returns out. */
const char *files_path(const char *dir, const char *name, char out[PATH_MAX]);
/* Makes a directory of mode 0700. Its name is durable when it returns 0. */
__attribute__((warn_unused_result)) int files_make_dir(const char *dir, struct store_why *why);
/* Makes the names in a directory durable, after files were made, renamed or deleted there. */
__attribute__((warn_unused_result)) int files_sync_dir(const char *dir, struct store_why *why);
/* Copies a file to a new one of mode 0600, and syncs that. -ENOENT: `from` is not there. */
__attribute__((warn_unused_result)) int files_copy(const char *from, const char *to,
                                                   struct store_why *why);
/* The same. After each n bytes it calls goes_on, whose false ends the copy with -ECANCELED. */
__attribute__((warn_unused_result)) int files_copy_while(const char *from, const char *to,
                                                         bool (*goes_on)(void *ctx, size_t n),
                                                         void *ctx, struct store_why *why);
/* Renames a file or a directory, durably. Landlock or another file system can forbid that. It is then
 * copied, appears as `to` in one step, and also stays as `from`, which the caller deletes. */
__attribute__((warn_unused_result)) int files_move(const char *from, const char *to,
                                                   struct store_why *why);
/* Deletes a file, or a directory with all that is in it. What cannot be deleted stays. */
void files_remove(const char *path);

/* Locks DIR/NAME for this process alone; close() unlocks it. flags: O_CREAT, O_EXCL or 0. Returns
 * the file, or a negative errno; -EBUSY: another process has it. */
__attribute__((warn_unused_result)) int files_lock(const char *dir, const char *name, int flags);

/* Writes DIR/NAME. After a crash it has the whole new text, or it is as it was before. */
__attribute__((warn_unused_result)) int files_write_text(const char *dir, const char *name,
                                                         const char *text, struct store_why *why);
/* Reads the first line, without its end. 0, or a negative errno. */
__attribute__((warn_unused_result)) int files_read_line(const char *dir, const char *name,
                                                        char *line, size_t size);

/* For the text files whose format 1 has no number. A later one begins with the line "format N".
 * -ENOTSUP: DIR/NAME is such a file. Else 0, also if it is missing. */
__attribute__((warn_unused_result)) int files_check_format(const char *dir, const char *name,
                                                           struct store_why *why);

#endif
