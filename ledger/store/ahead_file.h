/* SPDX-License-Identifier: Apache-2.0
 * The write-ahead file, log/AHEAD: its layout, and how it is written and read. log_ahead.c decides
 * when. Not thread-safe.
 *
 * The file has a fixed size and is filled with written zeros, so a flush changes no metadata.
 * Frames follow each other from its start. Each is padded to whole blocks, so that a torn write
 * cannot damage an earlier frame. Numbers are little-endian, and checksums are CRC-32C.
 *
 *   frame:  generation u64 | sequence number u32, from 0 | first index u64 | length u32
 *           | checksum of the entries u32 | checksum of the preceding 28 bytes u32
 *           | entries: `length` bytes, as a sequence (entry_codec.h)
 *
 * Only frames of the current generation count. The generation is random and never leaves the disk,
 * so neither an old frame nor a payload can pass for a current frame. A frame is written only after
 * the previous one is durable. So a bad frame is a torn write if it is the last, and damage if not.
 *
 * A block that the disk cannot read is damage if it may hide an acknowledged frame, that is, if it
 * lies within ahead_frame_reach of the last complete frame's end. Any later block is unused.
 */
#ifndef HOLDFAST_LEDGER_STORE_AHEAD_FILE_H
#define HOLDFAST_LEDGER_STORE_AHEAD_FILE_H

#include "ledger/store/log_store.h"

#define AHEAD_NAME "AHEAD"

enum {
    AHEAD_BLOCK = 4096,
    AHEAD_FILE_BYTES = 2 << 20,
    AHEAD_FRAME_MAX = AHEAD_FILE_BYTES / 2, /* A larger commit goes straight to its segment. */
    AHEAD_FRAME_HEAD = 32,
};

/* The place of the next frame. */
struct ahead_cursor {
    uint64_t generation;
    uint32_t sequence;
    size_t offset;
    uint64_t index, term; /* of the entry before that frame */
};

/* The size of a frame with these appends, with its padding. */
size_t ahead_frame_bytes(const struct log_append *appends, unsigned n);
/* Writes ahead_frame_bytes bytes to `out`, and moves the cursor past them. The appends must
 * continue the log at the cursor. */
void ahead_frame_put(uint8_t *out, struct ahead_cursor *at, const struct log_append *appends,
                     unsigned n);
/* Adds the entries of all frames from the cursor on to `page`, and moves the cursor past them.
 * `size` is a multiple of AHEAD_BLOCK. 0, -ENOMEM, or -EUCLEAN: the frame at the cursor is damaged.
 * The page has the entries before the cursor in any case. */
__attribute__((warn_unused_result)) int
ahead_frames_get(const uint8_t *file, size_t size, struct ahead_cursor *at, struct log_page *page);
/* The end of the blocks that show whether the frame at the cursor was acknowledged. They are its
 * first block, and if that has a current head, its other blocks and the first of the next frame. */
size_t ahead_frame_reach(const uint8_t *file, size_t size, const struct ahead_cursor *at);

/* Opens DIR/AHEAD for writing, and creates it if it is missing or short. The file must have no
 * current frames. Returns a descriptor of a durable file, or a negative errno. */
__attribute__((warn_unused_result)) int ahead_file_open(const char *dir, struct store_why *why);
/* Creates the file if it is missing, so that no commit waits for that, and replaces it if a block
 * is unreadable. It must have no current frames, so a power cut may leave it missing or short. A
 * failure is left to ahead_file_open. */
void ahead_file_prepare(const char *dir);
/* One write and one flush. */
__attribute__((warn_unused_result)) int ahead_file_write(int fd, const char *dir,
                                                         const uint8_t *frame, size_t size,
                                                         size_t offset, struct store_why *why);
/* As ahead_frames_get, for DIR/AHEAD, to which another process may be writing. The entries that it
 * adds are durable. -EUCLEAN also if the file is missing or short, or if an unreadable block may
 * hide a frame. */
__attribute__((warn_unused_result)) int ahead_file_read(const char *dir, struct ahead_cursor *at,
                                                        struct log_page *page,
                                                        struct store_why *why);

#endif
