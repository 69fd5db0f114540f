/* SPDX-License-Identifier: Apache-2.0
 * The replicated log on disk: a sequence of segments. A segment is an LMDB environment, DIR/<first
 * index, 20 digits>/. When it has about segment_bytes it is sealed, and the next one begins. LMDB
 * files never shrink; so trimming deletes whole segments, and archiving copies them.
 *
 * A segment has three tables by index: entries (entry_codec.h), runs (first index of a term ->
 * term) and confs (the entries that are configurations). So opening a log reads no payload. When
 * log_store_append returns 0, the entries survive a power loss.
 *
 * After log_store_write_ahead, most appends go to the write-ahead file first, and are later *folded*
 * into the newest segment (log_ahead.h). All functions see them in either place. A writer also folds
 * when it opens or closes the log.
 *
 * Threads: one writer (the log thread) appends. Any thread may read at the same time; each read is
 * one short transaction. A failed append is final: the process must end.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_STORE_H
#define HOLDFAST_LEDGER_STORE_LOG_STORE_H

#include "ledger/store/entry.h"
#include "ledger/store/term_runs.h"
#include "ledger/store/why.h"

#include <stdbool.h>

struct log_store;

enum { LOG_PREFIX_BYTES = 32 };

struct log_store_config {
    uint64_t segment_bytes; /* a segment is sealed at this size; 0: 1 GiB */
    /* A second log can share the directory, if the names of its segments begin with a prefix. */
    const char *prefix; /* shorter than LOG_PREFIX_BYTES; NULL: none */
    /* Segments that begin before `from` or after `until` are left out; 0: no limit. A writer without
     * a prefix ignores both. */
    uint64_t from, until;
    /* For a reader that salvages: the log ends before any damage to its write-ahead file. */
    bool skips_bad_frames;
};

enum log_store_mode {
    LOG_STORE_WRITE, /* for the node itself */
    LOG_STORE_LIVE,  /* reads beside a running node; the directory must be writable, because readers
                        register with LMDB. log_store_refresh finds new segments */
    LOG_STORE_COPY,  /* reads a copy to which nobody writes; needs no lock file */
};

/* A missing or empty directory is an empty log; mode WRITE creates it. -EUCLEAN: damaged; *why
 * names the segment or the write-ahead file. Some damage crashes LMDB instead: so data_dir_open and
 * tools read in a child process first. */
__attribute__((warn_unused_result)) int log_store_open(struct log_store **out, const char *dir,
                                                       enum log_store_mode mode,
                                                       const struct log_store_config *config,
                                                       struct store_why *why);
void log_store_close(struct log_store *s);

uint64_t log_store_first(struct log_store *s);                /* 0: empty */
uint64_t log_store_last(struct log_store *s);                 /* 0: empty */
uint64_t log_store_term(struct log_store *s, uint64_t index); /* 0: not in the log */
uint64_t log_store_bytes(struct log_store *s);                /* on disk, all segments */
unsigned log_store_segments(struct log_store *s);
/* About segment i; false: there is none. */
struct log_span {
    uint64_t first, last; /* last < first: empty */
    uint64_t bytes;
    int64_t written_s; /* Unix time of the last write; 0: unknown */
    bool sealed;       /* nothing is written to it any more */
};
bool log_store_span(struct log_store *s, unsigned i, struct log_span *out);
__attribute__((warn_unused_result)) int log_store_runs(struct log_store *s, struct term_runs *out);

/* Entries with consecutive indexes. Appending them first deletes the log's entries from
 * entries[0].index on. */
struct log_append {
    const struct log_entry *entries;
    unsigned n;
};

/* Writes all appends in their order, in one frame or transaction. A new segment, or a
 * truncation that reaches into an older one, needs several; a crash between them leaves the first
 * appends only. */
__attribute__((warn_unused_result)) int log_store_append(struct log_store *s,
                                                         const struct log_append *appends,
                                                         unsigned n, struct store_why *why);

/* Lets appends use the write-ahead file, until the log is closed. Programs before 0.23.0 do not see
 * unfolded entries, so call it only when they refuse the directory. Not for a log with a prefix.
 * `level` is the feature level of the durable state, and chooses the file's format. Call it again
 * when that rises. Any thread, one at a time. It may write the file. */
void log_store_write_ahead(struct log_store *s, uint32_t level);

/* The age at which an entry is due for a fold. The fold then ends within a second, and does not
 * delay a client that calls once a second. */
enum { LOG_FOLD_MS = 900 };

/* Both are UINT64_MAX if no entry is unfolded. */
struct log_unfolded {
    uint64_t first;  /* the oldest unfolded entry */
    uint64_t due_ms; /* when the writer should call log_store_fold, by base_mono_ms */
};
struct log_unfolded log_store_unfolded(struct log_store *s);
/* Moves all unfolded entries to the newest segment. Writer thread. A failure is final. */
__attribute__((warn_unused_result)) int log_store_fold(struct log_store *s, struct store_why *why);

/* Lengthens the newest segment's file, so that the next appends need not. Speed only. Writer
 * thread, between appends. */
void log_store_preallocate(struct log_store *s);

/* A reusable buffer for entries. Their data stay valid until the next read into it. */
struct log_page {
    struct log_entry *entries;
    unsigned n, cap;
    uint8_t *bytes;
    size_t used, size;
};
void log_page_init(struct log_page *p);
void log_page_close(struct log_page *p);
/* To fill a page from another source: put copies an entry to the end (0 or -ENOMEM); after the last
 * one settle sets the entries' `data`. */
__attribute__((warn_unused_result)) int log_page_put(struct log_page *p, const struct log_entry *e);
void log_page_settle(struct log_page *p);

/* Reads entries from `first` on: at most `max`, and none after max_bytes have been read. If `first`
 * is in the log, at least that one is read. Returns how many (0: `first` is not in the log), or a
 * negative code. */
__attribute__((warn_unused_result)) int log_store_read(struct log_store *s, uint64_t first,
                                                       unsigned max, size_t max_bytes,
                                                       struct log_page *page,
                                                       struct store_why *why);

/* The newest configurations in order, at most ENTRY_CONFS_MAX. The caller frees *out. */
__attribute__((warn_unused_result)) int log_store_confs(struct log_store *s, struct log_conf **out,
                                                        unsigned *n, struct store_why *why);

/* Mode LIVE: looks for new entries and segments. */
__attribute__((warn_unused_result)) int log_store_refresh(struct log_store *s,
                                                          struct store_why *why);

/* Deletes the segments that end before `index`. Writer thread. -EBUSY: somebody holds the log, and
 * nothing was deleted. */
__attribute__((warn_unused_result)) int log_store_trim(struct log_store *s, uint64_t index,
                                                       struct store_why *why);

/* Moves the segments of n closed logs, which share the directory, to the front of the log. `older`
 * has them in order. Any thread may call it while the writer appends. After a failure or a crash,
 * the newest segments may have moved.
 * -EBUSY: somebody holds the log. -ERANGE, -EUCLEAN: indexes or terms do not join. */
__attribute__((warn_unused_result)) int log_store_prepend(struct log_store *s,
                                                          const struct log_store_config *older,
                                                          unsigned n, struct store_why *why);

/* A trim may have been decided before older entries moved in. So after log_store_prepend, each trim
 * fails with -EBUSY until this is called with the log's first entry. Any thread. */
void log_store_allow_trims(struct log_store *s, uint64_t first);

/* Gives the segments of a closed log, which may be damaged, another prefix. new_prefix NULL deletes
 * them. The newest goes first, so a crash leaves a shorter log. */
__attribute__((warn_unused_result)) int log_store_retire(const char *dir, const char *prefix,
                                                         const char *new_prefix,
                                                         struct store_why *why);

/* While a process holds the log, its start is fixed. dir: of the log. *fd is -1 if we may not write
 * there, as in a copy: then nothing is held. */
__attribute__((warn_unused_result)) int log_store_hold(const char *dir, int *fd,
                                                       struct store_why *why);
void log_store_unhold(int fd);

#endif
