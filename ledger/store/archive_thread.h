/* SPDX-License-Identifier: Apache-2.0
 * The archive thread. Every few seconds it copies segments that are sealed and applied into the
 * archive, and reports which entries the log must still keep. It deletes nothing: the log thread
 * does that, when consensus agrees.
 *
 * A sealed segment may be deleted when it is archived (or with trim_unarchived), and when it is
 * older than keep_s or the log is larger than keep_bytes. If neither is set, nothing is deleted. If
 * archiving fails (the disk is full, a file is missing), each cause is reported once, and the
 * thread tries again. Until an operator acts the log grows; nothing is lost.
 *
 * Each time before it lets entries go, it reads their archived copy. It writes a damaged file again
 * from the log. If it cannot, that is such a failure.
 */
#ifndef HOLDFAST_LEDGER_STORE_ARCHIVE_THREAD_H
#define HOLDFAST_LEDGER_STORE_ARCHIVE_THREAD_H

#include "ledger/store/archive.h"
#include "proto/message/archive.h"

enum { ARCHIVE_EVERY_MS = 5000 };

struct archive_thread_config {
    const char *archive; /* the directory; NULL: nothing is archived */
    const char *data;    /* the directory of the mark (archive_mark.h); NULL: none is kept */
    struct archive_owner owner;
    uint64_t keep_bytes, keep_s; /* 0: not set */
    bool trim_unarchived;
    bool paused;       /* as after archive_thread_pause */
    unsigned every_ms; /* 0: ARCHIVE_EVERY_MS */
    void *ctx;
    /* All are called on the archive thread. */
    void (*on_wanted)(void *ctx, uint64_t first); /* entries before may be deleted */
    void (*on_archived)(void *ctx, uint64_t first, uint64_t last);
    void (*on_rewritten)(void *ctx, const char *damage); /* may be NULL */
    void (*on_failed)(void *ctx, const char *why);
};

struct archive_thread;

/* The texts of config and the store must outlive the thread. */
__attribute__((warn_unused_result)) int
archive_thread_start(struct archive_thread **out, struct log_store *log,
                     const struct archive_thread_config *config);
/* The state is durable up to this entry, so segments up to it may be archived. Any thread. */
void archive_thread_applied(struct archive_thread *t, uint64_t index);
/* While the thread is paused, it archives nothing and lets nothing be deleted. Any thread. */
void archive_thread_pause(struct archive_thread *t, bool paused);
/* The file with this entry is said to be damaged, so the next look mends it if it can. Any thread. */
void archive_thread_suspect(struct archive_thread *t, uint64_t index);
/* Whether the last try to archive has failed, and why. Any thread. */
bool archive_thread_fails(struct archive_thread *t, struct store_why *why);
/* What the last look has found. Of trimmed entries it reads only heads and trailers. Any thread. */
enum archive_trouble_kind archive_thread_trouble(struct archive_thread *t, struct store_why *why);
/* The entries of the cluster's history in the archive. It has none if it cannot be read. */
struct archive_range {
    bool is_read; /* The thread has looked at least once. */
    uint64_t first, last;
};
struct archive_range archive_thread_range(struct archive_thread *t); /* Any thread. */
void archive_thread_stop(struct archive_thread *t);                  /* cancels a copy under way */

/* The first entry that the log must keep by these rules; 0: all. archived: the last archived entry.
 * now_s: Unix time. */
uint64_t archive_wanted(struct log_store *log, const struct archive_thread_config *config,
                        uint64_t archived, int64_t now_s);

#endif
