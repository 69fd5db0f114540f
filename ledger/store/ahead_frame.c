/* SPDX-License-Identifier: Apache-2.0
 * The frames of the write-ahead file as bytes. ahead_file.h has the layout.
 */
#include "ledger/store/ahead_file.h"

#include "ledger/store/checksum.h"
#include "ledger/store/entry_codec.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"

#include <errno.h>
#include <stdlib.h>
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

/* Masks or unmasks a frame's entries. The factor is odd, so the mask is never zero. The generation
 * itself would not do, because a payload of zeros would then begin like a current head. */
static void apply_mask(uint8_t *entries, size_t length, uint64_t generation)
{
    uint8_t mask[sizeof(uint64_t)];
    uint64_t mask_word, word;
    size_t done = 0;
    base_put_le(mask, generation * UINT64_C(0x9E3779B97F4A7C15), sizeof mask);
    memcpy(&mask_word, mask, sizeof mask);
    for (; done + sizeof word <= length; done += sizeof word) {
        memcpy(&word, entries + done, sizeof word);
        word ^= mask_word;
        memcpy(entries + done, &word, sizeof word);
    }
    for (; done < length; done++)
        entries[done] ^= mask[done % sizeof mask];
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
    if (at->layout == AHEAD_MASKED)
        apply_mask(entries, length, at->generation);
    base_put_le(out + LENGTH_AT, length, 4);
    base_put_le(out + ENTRIES_SUM_AT, checksum(entries, length), 4);
    base_put_le(out + HEAD_SUM_AT, checksum(out, HEAD_SUM_AT), 4);
    memset(entries + length, AHEAD_FILL, padded(length) - AHEAD_FRAME_HEAD - length);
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

static int add_entries(const uint8_t *p, size_t length, struct ahead_cursor *at,
                       struct log_page *page)
{
    const uint8_t *end = p + length;
    while (p < end) {
        struct log_entry e = {.index = at->index + 1};
        if (entry_sequence_get(&p, end, &e) != 0 || e.term < at->term || e.kind == ENTRY_CHANGE)
            return -EUCLEAN;
        if (log_page_put(page, &e) != 0)
            return -ENOMEM;
        at->index = e.index;
        at->term = e.term;
    }
    return 0;
}

static int add_masked_entries(const uint8_t *masked, size_t length, struct ahead_cursor *at,
                              struct log_page *page)
{
    uint8_t *entries = malloc(length);
    if (!entries)
        return -ENOMEM;
    memcpy(entries, masked, length);
    apply_mask(entries, length, at->generation);
    const int rv = add_entries(entries, length, at, page);
    free(entries);
    return rv;
}

/* Adds all entries of the frame, or none. The frame is complete, so no fault that is found here can
 * be a torn write. */
static int add_frame(const uint8_t *frame, struct ahead_cursor *at, struct log_page *page)
{
    const struct ahead_cursor before = *at;
    const unsigned n = page->n;
    const size_t used = page->used;
    const size_t length = base_get_le(frame + LENGTH_AT, 4);
    if (length == 0 || base_get_le(frame + SEQUENCE_AT, 4) != at->sequence ||
        base_get_le(frame + FIRST_AT, 8) != at->index + 1)
        return -EUCLEAN;
    int rv;
    if (at->layout == AHEAD_MASKED)
        rv = add_masked_entries(frame + AHEAD_FRAME_HEAD, length, at, page);
    else
        rv = add_entries(frame + AHEAD_FRAME_HEAD, length, at, page);
    if (rv) {
        *at = before;
        page->n = n;
        page->used = used;
        return rv;
    }
    at->sequence++;
    at->offset += padded(length);
    return 0;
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
    if (rv == 0 && ahead_frame_is_erased(file, size, at))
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

bool ahead_has_zero_run(const uint8_t *bytes, size_t size, size_t step)
{
    static const uint8_t zeros[AHEAD_ZERO_RUN];
    for (size_t offset = 0; offset < size; offset += step)
        if (memcmp(bytes + offset, zeros, sizeof zeros) == 0)
            return true;
    return false;
}

bool ahead_frame_is_erased(const uint8_t *file, size_t size, const struct ahead_cursor *at)
{
    if (at->layout == AHEAD_ZEROED || at->offset == size)
        return false;
    size_t end = at->offset + AHEAD_ZERO_RUN;
    if (at->layout == AHEAD_MASKED)
        end = ahead_frame_reach(file, size, at);
    return ahead_has_zero_run(file + at->offset, end - at->offset, AHEAD_ZERO_RUN);
}
