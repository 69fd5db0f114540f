/* SPDX-License-Identifier: Apache-2.0
 * A directory of log files (log_file.h) that follow each other: DIR/<first index, 20 digits>.hflog.
 * Archives of a node's sealed segments and the logs of backups are such directories. A file is
 * written under another name and renamed when it is durable, so every file is complete. One owner
 * at a time; DIR/LOCK keeps other writers out. To read the archive of a node, which may span
 * restores, use archive_history.h.
 */
#ifndef HOLDFAST_LEDGER_STORE_ARCHIVE_H
#define HOLDFAST_LEDGER_STORE_ARCHIVE_H

#include "ledger/store/log_file.h"

struct archive;

enum archive_mode {
    ARCHIVE_READ,
    ARCHIVE_WRITE, /* DIR is made if it is missing; -EBUSY: another process writes */
};

/* Reads head and trailer of every file. They must be of one cluster, without a gap, and each linked
 * to the one before. -ENOENT (mode READ); -EUCLEAN: *why names the file. */
__attribute__((warn_unused_result)) int archive_open(struct archive **out, const char *dir,
                                                     enum archive_mode mode, struct store_why *why);
void archive_close(struct archive *a);

uint64_t archive_first(const struct archive *a); /* 0: empty */
uint64_t archive_last(const struct archive *a);  /* 0: empty */
unsigned archive_files(const struct archive *a);
const struct log_file_facts *archive_facts(const struct archive *a, unsigned i);
/* Name of file i, without the directory. */
void archive_name(const struct archive *a, unsigned i, char out[32]);
/* Returns whether this is the name of a complete log file. */
bool archive_is_file_name(const char *name);

/* As log_store_read. */
__attribute__((warn_unused_result)) int archive_read(struct archive *a, uint64_t first,
                                                     unsigned max, size_t max_bytes,
                                                     struct log_page *page, struct store_why *why);

/* Progress of a long operation. */
struct archive_watch {
    void *ctx;
    /* Called after each piece. False: the operation ends with -ECANCELED. May be NULL. */
    bool (*on_entries)(void *ctx, uint64_t last, uint64_t raw_bytes);
};

/* Whose log is added: it must be the same as the archive's. */
struct archive_owner {
    struct proto_uuid cluster;
    uint16_t group;
};

/* Adds one file with the log's entries after the archive's last one, up to `last`. An empty archive
 * begins with the log's first entry. -ERANGE: entries between archive and log are missing. -EXDEV:
 * the archive is of another cluster, or its entries differ from the log's. */
__attribute__((warn_unused_result)) int
archive_add(struct archive *a, struct log_store *log, const struct archive_owner *owner,
            uint64_t last, const struct archive_watch *watch, struct store_why *why);
/* Reads the entries from `first` to `last`, which checks the hash of each block. */
__attribute__((warn_unused_result)) int archive_reread(struct archive *a, uint64_t first,
                                                       uint64_t last, struct store_why *why);
/* Writes file i again from the log. -ERANGE: the log lacks some of its entries. -EXDEV: the result
 * is not the file to which the next one is linked. The old file stays after a failure. */
__attribute__((warn_unused_result)) int archive_rewrite(struct archive *a, unsigned i,
                                                        struct log_store *log,
                                                        const struct archive_watch *watch,
                                                        struct store_why *why);
/* Reads every entry, and checks hashes, order and terms. */
__attribute__((warn_unused_result)) int
archive_verify(struct archive *a, const struct archive_watch *watch, struct store_why *why);

#endif
