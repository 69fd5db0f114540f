/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/audio/mp4_samples.h"

/* Counts the sample at s->next. The file may end before it does. */
static bool add_sample(struct edge_mp4_samples *s, uint64_t size)
{
    const struct edge_bytes sample = edge_bytes_at(s->file, s->next, size);
    int64_t frames = 1;
    s->next += size;
    s->bytes += sample.n;
    if (++s->samples > s->file.n || s->bytes > s->file.n)
        return false;
    if (s->aac != NULL)
        frames = edge_aac_frames(s->aac, sample);
    s->frames += (uint64_t)MAX(frames, 1);
    return frames >= 0;
}

/* FFmpeg takes what a box lacks from the next one. Only the file's end may cut a box short. */
static bool has_bytes(const struct edge_mp4_samples *s, struct edge_bytes box, uint64_t n)
{
    return box.n >= n || box.p + box.n == s->file.p + s->file.n;
}

/* ---- fragments ---- */

/* Each flag of "tfhd" and "trun" announces a field of 4 bytes. Only BASE_OFFSET has 8. */
enum { BASE_OFFSET = 1, BEFORE_DEFAULT_SIZE = 0xb, DEFAULT_SIZE = 0x10, BASE_IS_MOOF = 0x20000 };
enum { DATA_OFFSET = 1, OF_RUN = 5, DURATIONS = 0x100, SIZES = 0x200, OF_SAMPLE = 0xf00 };

static size_t fields(uint64_t flags)
{
    return 4 * (size_t)__builtin_popcountll(flags);
}

static bool read_tfhd(struct edge_mp4_samples *s, struct edge_bytes box)
{
    const uint64_t flags = edge_bytes_big(box, 1, 3);
    const size_t size_at = 8 + fields(flags & BEFORE_DEFAULT_SIZE) + fields(flags & BASE_OFFSET);
    s->base = s->next;
    if (flags & BASE_OFFSET)
        s->base = edge_bytes_big(box, 8, 8);
    else if (flags & BASE_IS_MOOF)
        s->base = s->fragment;
    s->usual_size = edge_bytes_big(s->defaults, 16, 4);
    if (flags & DEFAULT_SIZE)
        s->usual_size = edge_bytes_big(box, size_at, 4);
    const bool other_track =
        box.n >= 8 && edge_bytes_big(box, 4, 4) != edge_bytes_big(s->defaults, 4, 4);
    return !other_track && has_bytes(s, box, size_at + fields(flags & DEFAULT_SIZE));
}

static bool read_trun(struct edge_mp4_samples *s, struct edge_bytes box)
{
    const uint64_t flags = edge_bytes_big(box, 1, 3), n = edge_bytes_big(box, 4, 4);
    const size_t table = 8 + fields(flags & OF_RUN), step = fields(flags & OF_SAMPLE);
    s->next = s->base;
    if (flags & DATA_OFFSET)
        s->next += (uint64_t)(int32_t)edge_bytes_big(box, 8, 4);
    for (uint64_t i = 0; i < n; i++) {
        uint64_t size = s->usual_size;
        if (flags & SIZES)
            size = edge_bytes_big(box, table + i * step + fields(flags & DURATIONS), 4);
        if (!add_sample(s, size))
            return false;
    }
    return has_bytes(s, box, table + n * step);
}

/* ---- tables ---- */

enum { RUN_BYTES = 12 }; /* An entry of "stsc": first chunk, samples of a chunk, description. */

static bool keep(const struct edge_mp4_samples *s, struct edge_bytes *place, struct edge_bytes box,
                 uint64_t least_bytes)
{
    const bool is_first = place->p == NULL;
    *place = box;
    return is_first && has_bytes(s, box, least_bytes);
}

bool edge_mp4_samples_box(struct edge_mp4_samples *s, struct edge_bytes type, struct edge_bytes box)
{
    const uint64_t first_field = edge_bytes_big(box, 4, 4);
    if (edge_bytes_are(type, 0, "moof"))
        s->next = s->fragment = (uint64_t)(box.p - s->file.p) - 8;
    if (edge_bytes_are(type, 0, "tfhd"))
        return read_tfhd(s, box);
    if (edge_bytes_are(type, 0, "trun"))
        return read_trun(s, box);
    if (edge_bytes_are(type, 0, "trex"))
        return keep(s, &s->defaults, box, 20);
    if (edge_bytes_are(type, 0, "stsc"))
        return keep(s, &s->runs, box, 8 + first_field * RUN_BYTES);
    if (edge_bytes_are(type, 0, "stsz")) {
        const uint64_t listed = first_field == 0 ? edge_bytes_big(box, 8, 4) : 0;
        return keep(s, &s->sizes, box, 12 + 4 * listed);
    }
    if (edge_bytes_are(type, 0, "stco") || edge_bytes_are(type, 0, "co64")) {
        s->offset_bytes = edge_bytes_are(type, 0, "co64") ? 8 : 4;
        return keep(s, &s->chunks, box, 8 + first_field * s->offset_bytes);
    }
    return true;
}

/* Counts the n samples of a chunk. *sample is the index of the first one, and then of the next. */
static bool add_chunk(struct edge_mp4_samples *s, uint64_t chunk, uint64_t n, uint64_t *sample)
{
    const uint64_t end = MIN(*sample + n, edge_bytes_big(s->sizes, 8, 4));
    s->next = edge_bytes_big(s->chunks, 8 + (chunk - 1) * s->offset_bytes, s->offset_bytes);
    for (; *sample < end; ++*sample) {
        uint64_t size = edge_bytes_big(s->sizes, 4, 4);
        if (size == 0)
            size = edge_bytes_big(s->sizes, 12 + 4 * *sample, 4);
        if (!add_sample(s, size))
            return false;
    }
    return true;
}

/* Readers repair an invalid entry of "stsc", each in its own way. */
bool edge_mp4_samples_end(struct edge_mp4_samples *s)
{
    const uint64_t runs = edge_bytes_big(s->runs, 4, 4), chunks = edge_bytes_big(s->chunks, 4, 4);
    uint64_t chunk = 1, sample = 0;
    if (chunks == 0)
        return true;
    if (runs == 0 || chunks > s->chunks.n)
        return false;
    for (uint64_t i = 0; i < runs; i++) {
        const struct edge_bytes run = edge_bytes_from(s->runs, 8 + i * RUN_BYTES);
        const uint64_t each = edge_bytes_big(run, 4, 4);
        const uint64_t end = i + 1 < runs ? edge_bytes_big(run, RUN_BYTES, 4) : chunks + 1;
        if (edge_bytes_big(run, 0, 4) != chunk || end <= chunk || end > chunks + 1 || each == 0 ||
            each > INT32_MAX || edge_bytes_big(run, 8, 4) != 1)
            return false;
        for (; chunk < end; chunk++)
            if (!add_chunk(s, chunk, each, &sample))
                return false;
    }
    return true;
}
