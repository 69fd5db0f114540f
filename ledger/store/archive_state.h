/* SPDX-License-Identifier: Apache-2.0
 * What archive.c and archive_history.c share. No other file includes this one.
 */
#ifndef HOLDFAST_LEDGER_STORE_ARCHIVE_STATE_H
#define HOLDFAST_LEDGER_STORE_ARCHIVE_STATE_H

#include "ledger/store/archive.h"

#include <limits.h>

struct archive_file {
    struct log_file_facts facts;
    char *dir; /* NULL: the archive's own. The archive frees it. */
};

struct archive {
    char dir[PATH_MAX - 64];
    int lock_fd;
    struct archive_file *files; /* in order */
    unsigned n, cap;
    struct log_file *file; /* the last one that was read; NULL: none */
    unsigned open;         /* its number */
};

/* Makes an archive without files, and does not look at the directory. */
__attribute__((warn_unused_result)) int archive_new(struct archive **out, const char *dir,
                                                    struct store_why *why);
/* Adds the files of the directory in their order, without checking that they follow each other. A
 * file that cannot be read is left out, and the result is the first such error. */
__attribute__((warn_unused_result)) int archive_find_files(struct archive *a,
                                                           struct store_why *why);
/* Puts n files of `from`, beginning with its file number `first`, before those of `a`. */
__attribute__((warn_unused_result)) int archive_put_before(struct archive *a,
                                                           const struct archive *from,
                                                           unsigned first, unsigned n,
                                                           struct store_why *why);

#endif
