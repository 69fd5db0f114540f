/* SPDX-License-Identifier: Apache-2.0
 * The part of the log that is in the write-ahead file (ahead_file.h) and not in a segment yet. For
 * the log_*.c files only.
 *
 * The *mark* is the record "ahead" in the main table of the newest segment. It names the generation
 * of the frames that continue that segment. Generation 0, or no mark, means that none do.
 *
 *   mark:  format u32 | generation u64 | [fill u8] | checksum of the key and the preceding bytes u32
 *
 * The mark also states the layout of the frames. In format 1, `fill` tells AHEAD_FILLED from
 * AHEAD_ZEROED, and older releases ignore it. A closed mark has format 1 and no `fill`.
 *
 * A *fold* is one transaction that appends the entries of all frames and replaces the mark. So
 * after a crash each entry is either in the segment or in a current frame, and never in both.
 *
 *                 fold, before the first frame
 *     closed   ------------------------------------>   open   --.  a frame; or a fold to a new
 *  generation 0 <-----------------------------------          <-'  generation, by time or for room
 *                 fold, at a start or a clean stop,
 *                 and before any other transaction
 *
 * Truncations, new segments, configurations and large commits happen only while the mark is closed.
 * So frames only append, and a sealed segment never has an open mark. The file is also filled only
 * then, and is durable before the mark opens. A change of layout goes through these same steps, so
 * a crash finds a closed mark or a file that fits the open one.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_AHEAD_H
#define HOLDFAST_LEDGER_STORE_LOG_AHEAD_H

#include "ledger/store/ahead_file.h"

struct log_ahead {
    /* The store's mutex guards these. Only the writer changes `unfolded` and `due_ms`. */
    enum ahead_layout allowed; /* for new frames; AHEAD_ZEROED: the file may not be used */
    struct log_page unfolded;  /* the entries of the current frames */
    uint64_t due_ms;           /* when they must be folded */
    /* Only the writer uses these. */
    struct ahead_cursor at;        /* generation 0: the mark is closed */
    enum ahead_layout file_layout; /* of all frames since the file was opened */
    bool needs_fill; /* The file has zeros that the next generation would take for damage. */
    int fd;
    uint8_t *frame; /* AHEAD_FRAME_MAX bytes; NULL: the file is not open */
};

/* Adds the entries of the current frames to a log whose segments have just been loaded. Nobody else
 * may use the store meanwhile. -EAGAIN, without a cause: another process has folded since. All
 * entries that were durable before this call are in the segments then. */
__attribute__((warn_unused_result)) int log_ahead_load(struct log_store *s, struct store_why *why);
/* Forgets the unfolded entries. */
void log_ahead_drop(struct log_ahead *a);
/* Closes the mark, unless a write has failed, and then the file. */
void log_ahead_close(struct log_store *s);
/* As log_store_read, for unfolded entries only. Any thread. */
__attribute__((warn_unused_result)) int log_ahead_read(struct log_store *s, uint64_t first,
                                                       unsigned max, size_t max_bytes,
                                                       struct log_page *page,
                                                       struct store_why *why);

/* ---- with `writing` held; after a failure, all writes fail ---- */

/* 1: the appends are durable in a frame. 0: the mark is closed, and the caller must write them to
 * the segments. Otherwise a negative code. */
__attribute__((warn_unused_result)) int log_ahead_append(struct log_store *s,
                                                         const struct log_append *appends,
                                                         unsigned n, struct store_why *why);
/* Folds, and closes the mark. Writes nothing if the mark is closed. */
__attribute__((warn_unused_result)) int log_ahead_end(struct log_store *s, struct store_why *why);

#endif
