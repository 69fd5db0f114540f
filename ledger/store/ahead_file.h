/* SPDX-License-Identifier: Apache-2.0
 * The write-ahead file, log/AHEAD: its layout, and how it is written and read. log_ahead.c decides
 * when. Not thread-safe.
 *
 * The file has a fixed size and is written whole beforehand, so a flush changes no metadata.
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
 * A torn write leaves each byte either old or new. So if neither the old nor the new bytes have a
 * *zero run*, which is AHEAD_ZERO_RUN aligned zeros, such a run shows that the last frames were
 * erased and not torn. For this, the file and the padding are filled with AHEAD_FILL. A payload may
 * have zeros too, and enum ahead_layout says how they are kept apart.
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
    AHEAD_FILL = 0xA7,
    AHEAD_ZERO_RUN = 16, /* Neither half of a head is ever zero: see its generation and length. */
};

/* The layout of a generation's frames. The mark states it (log_ahead.h). */
enum ahead_layout {
    /* Format 1 as releases up to 0.24.0 wrote it. Zeros mean nothing. */
    AHEAD_ZEROED,
    /* Format 1, in a file in which no block began with a zero run when the generation began. A zero
     * run in the place of a head is damage. */
    AHEAD_FILLED,
    /* Format 2. The entries are XORed with a mask that derives from the generation, so no payload
     * can cause a zero run. Any zero run within ahead_frame_reach is damage. */
    AHEAD_MASKED,
};

/* The place of the next frame. */
struct ahead_cursor {
    uint64_t generation;
    enum ahead_layout layout;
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
/* Returns whether there is a zero run at a multiple of `step`. That is AHEAD_ZERO_RUN or
 * AHEAD_BLOCK, and divides `size`. */
bool ahead_has_zero_run(const uint8_t *bytes, size_t size, size_t step);
/* Returns whether zeros may have erased an acknowledged frame at the cursor. */
bool ahead_frame_is_erased(const uint8_t *file, size_t size, const struct ahead_cursor *at);

/* Opens DIR/AHEAD for writing, and fills every part that is missing or has a zero run. The file must
 * have no current frames. Returns a descriptor of a durable file, or a negative errno. */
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
