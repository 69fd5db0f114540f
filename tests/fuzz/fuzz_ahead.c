/* SPDX-License-Identifier: Apache-2.0
 * The reader of the write-ahead file. The input chooses frames, which get valid checksums, and then
 * overwrites parts of the file. The reader returns only consecutive entries, returns every entry
 * before the first change, and never takes a changed frame before an intact one for the log's end.
 *
 * The input can also make blocks unreadable. A read then fails if such a block may hide a frame.
 * Other unreadable blocks change nothing in the result. Each input is tried in every layout.
 */
#include "ledger/store/ahead_file.h"
#include "ledger/store/checksum.h"
#include "ledger/store/files.h"
#include "proto/base/bytes.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/wrap.h"

#include <errno.h>
#include <sys/param.h>

enum {
    FILE_BYTES = 8 * AHEAD_BLOCK,
    FRAMES_MAX = FILE_BYTES / AHEAD_BLOCK,
    FIRST_INDEX = 10,
    LENGTH_AT = 20,
    ENTRIES_SUM_AT = 24,
    HEAD_SUM_AT = 28,
};

enum change { CHANGE_BYTES, CHANGE_AND_SEAL, CHANGE_TO_UNREADABLE, CHANGES };

static struct ahead_cursor start = {
    .generation = UINT64_C(0x9e3779b97f4a7c15), .index = FIRST_INDEX - 1, .term = 1};

/* The disk has these FILE_BYTES, and then its fill. */
static struct {
    const uint8_t *bytes;
    unsigned unreadable; /* One bit for each of the first blocks. */
} disk;

WRAP(const char *, files_path, const char *dir, const char *name, char out[PATH_MAX])
{
    return "/dev/null";
}

WRAP(ssize_t, pread, int fd, void *out, size_t n, off_t offset)
{
    const size_t at = (size_t)offset;
    for (size_t block = at / AHEAD_BLOCK; block < FRAMES_MAX; block++) {
        if (block * AHEAD_BLOCK < at + n && (disk.unreadable >> block & 1)) {
            errno = EIO;
            return -1;
        }
    }
    memset(out, AHEAD_FILL, n);
    if (at < FILE_BYTES)
        memcpy(out, disk.bytes + at, MIN(n, FILE_BYTES - at));
    return (ssize_t)n;
}

/* With _FORTIFY_SOURCE, the reader may call this function instead. */
WRAP(ssize_t, __pread_chk, int fd, void *out, size_t n, off_t offset, size_t room)
{
    FUZZ_HOLDS(n <= room);
    return __wrap_pread(fd, out, n, offset);
}

/* Each frame has one entry. Returns their number, and sets the offset of each frame and the end. */
static unsigned write_frames(struct fuzz_source *s, uint8_t *file, size_t offsets[FRAMES_MAX + 1])
{
    static const uint8_t payload[2 * AHEAD_BLOCK] = {1, 2, 3};
    struct ahead_cursor at = start;
    offsets[0] = 0;
    for (unsigned left = fuzz_byte(s) % (FRAMES_MAX + 1); left > 0; left--) {
        struct log_entry e = {.index = at.index + 1, .data = payload, .kind = ENTRY_COMMAND};
        e.term = at.term + fuzz_byte(s) % 2;
        e.len = (uint32_t)(fuzz_number(s, 2) % sizeof payload);
        const struct log_append append = {&e, 1};
        if (at.offset + ahead_frame_bytes(&append, 1) > FILE_BYTES)
            break;
        ahead_frame_put(file + at.offset, &at, &append, 1);
        offsets[at.sequence] = at.offset;
    }
    return at.sequence;
}

/* Lets a changed frame reach the checks behind its checksums. */
static void seal(uint8_t *file, size_t offset)
{
    uint8_t *frame = file + offset;
    const size_t length = base_get_le(frame + LENGTH_AT, 4);
    if (length <= FILE_BYTES - offset - AHEAD_FRAME_HEAD)
        base_put_le(frame + ENTRIES_SUM_AT,
                    record_checksum(NULL, 0, frame + AHEAD_FRAME_HEAD, length), 4);
    base_put_le(frame + HEAD_SUM_AT, record_checksum(NULL, 0, frame, HEAD_SUM_AT), 4);
}

/* Returns whether it has sealed a frame. */
static bool overwrite(struct fuzz_source *s, uint8_t *file)
{
    bool has_sealed = false;
    while (s->n > 0) {
        size_t n;
        const enum change change = fuzz_byte(s) % CHANGES;
        const size_t offset = fuzz_number(s, 2) % FILE_BYTES;
        if (change == CHANGE_TO_UNREADABLE) {
            disk.unreadable |= 1U << offset / AHEAD_BLOCK;
            continue;
        }
        const uint8_t *bytes = fuzz_piece(s, FILE_BYTES - offset, &n);
        memcpy(file + offset, bytes, n);
        if (change == CHANGE_AND_SEAL) {
            seal(file, offset / AHEAD_BLOCK * AHEAD_BLOCK);
            has_sealed = true;
        }
    }
    return has_sealed;
}

/* Returns whether the read has succeeded, and sets the number of entries that it has found. */
static bool read_disk(const uint8_t *file, unsigned *entries)
{
    struct ahead_cursor at = start;
    struct log_page page;
    struct store_why why;
    disk.bytes = file;
    log_page_init(&page);
    const int rv = ahead_file_read("data", &at, &page, &why);
    FUZZ_HOLDS(rv == 0 || rv == -EUCLEAN);
    FUZZ_HOLDS(at.index == start.index + page.n);
    *entries = page.n;
    log_page_close(&page);
    return rv == 0;
}

/* The block at `end`, after the last frame, could have had a further frame. A frame whose
 * unreadable block had only zeros still matches its checksum. */
static void check_unreadable(const uint8_t *file, bool is_changed, unsigned frames, size_t end)
{
    unsigned entries;
    const bool is_read = read_disk(file, &entries);
    if (is_changed)
        return;
    const unsigned last = 1U << end / AHEAD_BLOCK;
    if (is_read)
        FUZZ_HOLDS(entries == frames && (disk.unreadable & last) == 0);
    else
        FUZZ_HOLDS(disk.unreadable % (2 * last) != 0);
}

static void try_input(struct fuzz_source s)
{
    size_t offsets[FRAMES_MAX + 1] = {0};
    uint8_t *written = malloc(FILE_BYTES);
    FUZZ_HOLDS(written);
    memset(written, AHEAD_FILL, FILE_BYTES);
    const unsigned frames = write_frames(&s, written, offsets);
    uint8_t *file = fuzz_copy(written, FILE_BYTES);
    disk.unreadable = 0;
    const bool has_sealed = overwrite(&s, file);
    if (disk.unreadable != 0)
        check_unreadable(file, memcmp(file, written, FILE_BYTES) != 0, frames, offsets[frames]);

    struct ahead_cursor at = start;
    struct log_page page;
    log_page_init(&page);
    const int rv = ahead_frames_get(file, FILE_BYTES, &at, &page);
    FUZZ_HOLDS(rv == 0 || rv == -EUCLEAN);
    FUZZ_HOLDS(at.offset <= FILE_BYTES && at.index == start.index + page.n);
    const size_t reach = ahead_frame_reach(file, FILE_BYTES, &at);
    FUZZ_HOLDS(reach <= FILE_BYTES && reach % AHEAD_BLOCK == 0);
    FUZZ_HOLDS(reach > at.offset || at.offset == FILE_BYTES);
    for (unsigned i = 0; i < page.n; i++) {
        FUZZ_HOLDS(page.entries[i].index == FIRST_INDEX + i);
        FUZZ_HOLDS(i == 0 || page.entries[i].term >= page.entries[i - 1].term);
    }
    bool follows_change = false;
    for (unsigned i = 0; i < frames; i++) {
        if (memcmp(file + offsets[i], written + offsets[i], offsets[i + 1] - offsets[i]) != 0)
            follows_change = true;
        else if (!follows_change)
            FUZZ_HOLDS(page.n > i);
        else if (!has_sealed)
            FUZZ_HOLDS(page.n > i || rv == -EUCLEAN);
    }
    log_page_close(&page);
    free(file);
    free(written);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    for (start.layout = AHEAD_ZEROED; start.layout <= AHEAD_MASKED; start.layout++)
        try_input((struct fuzz_source){data, n});
    return 0;
}
