/* SPDX-License-Identifier: Apache-2.0
 * The frames of the write-ahead file as bytes. ahead_file.h has the layout.
 */
#include "ledger/store/ahead_file.h"

#include "ledger/store/checksum.h"
#include "ledger/store/entry_codec.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

/* Offsets in the head of a frame. */
enum { SEQUENCE_AT = 8, FIRST_AT = 12, LENGTH_AT = 20, ENTRIES_SUM_AT = 24, HEAD_SUM_AT = 28 };

static uint32_t checksum(const uint8_t *p, size_t n)
{
    return record_checksum(NULL, 0, p, n);
}

static size_t padded(size_t length)
{
    return (AHEAD_FRAME_HEAD + length + AHEAD_BLOCK - 1) / AHEAD_BLOCK * AHEAD_BLOCK;
}

size_t ahead_frame_bytes(const struct log_append *appends, unsigned n)
{
    size_t length = 0;
    for (unsigned i = 0; i < n; i++)
        for (unsigned j = 0; j < appends[i].n; j++)
            length += ENTRY_SEQUENCE_HEAD + appends[i].entries[j].len;
    return padded(length);
}

void ahead_frame_put(uint8_t *out, struct ahead_cursor *at, const struct log_append *appends,
                     unsigned n)
{
    uint8_t *entries = out + AHEAD_FRAME_HEAD;
    size_t length = 0;
    base_put_le(out, at->generation, 8);
    base_put_le(out + SEQUENCE_AT, at->sequence, 4);
    base_put_le(out + FIRST_AT, at->index + 1, 8);
    for (unsigned i = 0; i < n; i++) {
        for (unsigned j = 0; j < appends[i].n; j++) {
            const struct log_entry *e = &appends[i].entries[j];
            CHECK(e->index == at->index + 1 && e->term >= at->term && e->len <= ENTRY_LEN_MAX);
            length += entry_sequence_put(entries + length, e);
            at->index = e->index;
            at->term = e->term;
        }
    }
    base_put_le(out + LENGTH_AT, length, 4);
    base_put_le(out + ENTRIES_SUM_AT, checksum(entries, length), 4);
    base_put_le(out + HEAD_SUM_AT, checksum(out, HEAD_SUM_AT), 4);
    memset(entries + length, 0, padded(length) - AHEAD_FRAME_HEAD - length);
    at->sequence++;
    at->offset += padded(length);
}

static bool has_current_head(const uint8_t *block, uint64_t generation)
{
    return base_get_le(block, 8) == generation &&
           base_get_le(block + HEAD_SUM_AT, 4) == checksum(block, HEAD_SUM_AT);
}

/* room: the bytes from the frame's start to the end of the file. */
static bool is_complete(const uint8_t *frame, size_t room, uint64_t generation)
{
    const size_t length = base_get_le(frame + LENGTH_AT, 4);
    return has_current_head(frame, generation) && length <= room - AHEAD_FRAME_HEAD &&
           base_get_le(frame + ENTRIES_SUM_AT, 4) == checksum(frame + AHEAD_FRAME_HEAD, length);
}

/* The frame is complete, so no fault that is found here can be a torn write. */
static int add_entries(const uint8_t *frame, struct ahead_cursor *at, struct log_page *page)
{
    const size_t length = base_get_le(frame + LENGTH_AT, 4);
    const uint8_t *p = frame + AHEAD_FRAME_HEAD;
    const uint8_t *end = p + length;
    if (length == 0 || base_get_le(frame + SEQUENCE_AT, 4) != at->sequence ||
        base_get_le(frame + FIRST_AT, 8) != at->index + 1)
        return -EUCLEAN;
    while (p < end) {
        struct log_entry e = {.index = at->index + 1};
        if (entry_sequence_get(&p, end, &e) != 0 || e.term < at->term || e.kind == ENTRY_CHANGE)
            return -EUCLEAN;
        if (log_page_put(page, &e) != 0)
            return -ENOMEM;
        at->index = e.index;
        at->term = e.term;
    }
    at->sequence++;
    at->offset += padded(length);
    return 0;
}

/* Adds all entries of the frame, or none. */
static int add_frame(const uint8_t *frame, struct ahead_cursor *at, struct log_page *page)
{
    const struct ahead_cursor before = *at;
    const unsigned n = page->n;
    const size_t used = page->used;
    const int rv = add_entries(frame, at, page);
    if (rv) {
        *at = before;
        page->n = n;
        page->used = used;
    }
    return rv;
}

int ahead_frames_get(const uint8_t *file, size_t size, struct ahead_cursor *at,
                     struct log_page *page)
{
    int rv = 0;
    while (rv == 0 && at->offset < size &&
           is_complete(file + at->offset, size - at->offset, at->generation))
        rv = add_frame(file + at->offset, at, page);
    log_page_settle(page);
    /* Even the head of a later frame proves that the frame at the cursor was once durable. */
    for (size_t later = at->offset + AHEAD_BLOCK; rv == 0 && later < size; later += AHEAD_BLOCK)
        if (has_current_head(file + later, at->generation))
            rv = -EUCLEAN;
    return rv;
}

size_t ahead_frame_reach(const uint8_t *file, size_t size, const struct ahead_cursor *at)
{
    size_t reach = at->offset + AHEAD_BLOCK;
    if (at->offset < size && has_current_head(file + at->offset, at->generation))
        reach += padded(base_get_le(file + at->offset + LENGTH_AT, 4));
    return MIN(reach, size);
}
