/* SPDX-License-Identifier: Apache-2.0
 * The length of formats whose samples or frames follow each other: MP3, WAV and FLAC.
 */
#include "edge/audio/recording_formats.h"

/* The next byte 0xff after which the bits of `mask` are `bits`, or the end. */
static size_t next_sync(struct edge_bytes b, size_t at, uint8_t mask, uint8_t bits)
{
    for (const uint8_t *p; at + 1 < b.n && (p = memchr(b.p + at, 0xff, b.n - at - 1)) != NULL;
         at++) {
        at = (size_t)(p - b.p);
        if ((p[1] & mask) == bits)
            return at;
    }
    return b.n;
}

/* ---- MP3: MPEG audio ---- */

#define MPEG_STREAM_BITS 0xfffe0c00u /* sync, version, layer, sample rate */

struct mpeg_frame {
    uint32_t bytes, samples, rate;
};

static bool read_mpeg(uint32_t head, struct mpeg_frame *f)
{
    static const uint16_t kilobits[][16] = {
        {0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160},      /* MPEG 2 and 2.5 */
        {0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320},  /* MPEG 1, layer 3 */
        {0, 32, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320, 384}, /* layer 2 */
        {0, 32, 64, 96, 128, 160, 192, 224, 256, 288, 320, 352, 384, 416, 448}, /* layer 1 */
        {0, 32, 48, 56, 64, 80, 96, 112, 128, 144, 160, 176, 192, 224, 256}, /* layer 1 of MPEG 2 */
    };
    static const uint32_t rates[4] = {44100, 48000, 32000};
    enum { MPEG_2_5, RESERVED, MPEG_2, MPEG_1, LAYER_3 = 1, LAYER_1 = 3 };
    const uint32_t version = head >> 19 & 3, layer = head >> 17 & 3;
    if (head >> 21 != 0x7ff || version == RESERVED || layer == 0)
        return false;
    const uint32_t row = version == MPEG_1 ? layer : layer == LAYER_1 ? 4 : 0;
    const uint32_t bits = 1000u * kilobits[row][head >> 12 & 15], slot = layer == LAYER_1 ? 4 : 1;
    f->rate = rates[head >> 10 & 3] >> (version == MPEG_1 ? 0 : version == MPEG_2 ? 1 : 2);
    f->samples = layer == LAYER_1 ? 384 : version != MPEG_1 && layer == LAYER_3 ? 576 : 1152;
    if (bits == 0 || f->rate == 0)
        return false;
    f->bytes = (f->samples / 8 / slot * bits / f->rate + (head >> 9 & 1)) * slot;
    return true;
}

/* Passes the frames of one stream, and returns their number. *f is then like each of them. */
static uint64_t pass_frames(struct edge_bytes b, size_t *at, struct mpeg_frame *f)
{
    const uint32_t first = (uint32_t)edge_bytes_big(b, *at, 4);
    uint64_t frames = 0;
    for (uint32_t head = first; ((head ^ first) & MPEG_STREAM_BITS) == 0 && read_mpeg(head, f);) {
        frames++;
        *at += f->bytes;
        head = (uint32_t)edge_bytes_big(b, *at, 4);
    }
    return frames;
}

/* The place behind the tags that begin here. A tag has a length of four times 7 bits. */
static size_t pass_tags(struct edge_bytes file, size_t at)
{
    while (edge_bytes_are(file, at, "ID3")) {
        const bool footer = (edge_bytes_big(file, at + 5, 1) & 0x10) != 0;
        size_t n = 0;
        for (size_t i = 6; i < 10; i++)
            n = n << 7 | (edge_bytes_big(file, at + i, 1) & 0x7f);
        at += (footer ? 20 : 10) + n;
    }
    while (at < file.n && file.p[at] == 0) /* padding that the tag does not count */
        at++;
    return MIN(at, file.n);
}

/* The size of the frame that begins here, in a format that needs no container; 0: none begins. */
static size_t bare_frame(struct edge_bytes b, size_t at, bool mpeg)
{
    static const uint16_t ac3_kilobits[32] = {32,  40,  48,  56,  64,  80,  96,  112, 128, 160,
                                              192, 224, 256, 320, 384, 448, 512, 576, 640};
    const uint64_t h = edge_bytes_big(b, at, 6), code = h >> 8 & 0x3f, rate = h >> 14 & 3;
    struct mpeg_frame f;
    if ((h >> 32 & 0xfff6) == 0xfff0) /* AAC in ADTS */
        return (h >> 26 & 15) < 13 && (h >> 5 & 0x1fff) >= 7 ? h >> 5 & 0x1fff : 0;
    if (h >> 37 == 0x2b7) /* AAC in LOAS */
        return (h >> 24 & 0x1fff) + 3;
    if (h >> 32 == 0x0b77 && (h >> 3 & 31) > 10) /* E-AC-3 */
        return 2 * (h >> 16 & 0x7ff) + 2;
    if (h >> 32 == 0x0b77) /* AC-3 */
        return rate == 1 ? 2 * (ac3_kilobits[code / 2] * 320u / 147 + code % 2)
                         : ac3_kilobits[code / 2] * (4 + rate);
    return mpeg && read_mpeg((uint32_t)(h >> 16), &f) ? f.bytes : 0;
}

/* FFmpeg guesses a format from the first megabyte, also that of the samples in a WAV file. Returns
 * whether it could find a row of compressed frames there. mpeg: those of MP3 count, too. */
static bool hides_stream(struct edge_bytes all, bool mpeg)
{
    enum { PROBED_BYTES = 1 << 20, FRAMES = 7, FIRST_FRAMES = 3 };
    const struct edge_bytes b = edge_bytes_at(all, 0, PROBED_BYTES);
    const size_t first = pass_tags(b, 0);
    for (size_t at = 0; at < b.n; at++) {
        size_t left = at == first ? FIRST_FRAMES : FRAMES;
        if (b.p[at] != 0xff && b.p[at] != 0x56 && b.p[at] != 0x0b)
            continue;
        for (size_t end = at, n; (n = bare_frame(b, end, mpeg)) > 0; end += n)
            if (--left == 0)
                return true;
    }
    return false;
}

/* A decoder may begin anywhere: in a tag that it does not accept, or inside a frame. It decodes a frame
 * that follows another one, perhaps behind zeros. Returns the length of all such frames but the first. */
static int64_t chained_us(struct edge_bytes file)
{
    enum { LONGEST_US = 144000 };
    struct mpeg_frame f;
    int64_t us = 0;
    for (size_t at = 0; (at = next_sync(file, at, 0xe0, 0xe0)) < file.n; at++) {
        if (!read_mpeg((uint32_t)edge_bytes_big(file, at, 4), &f) || at + f.bytes + 4 > file.n)
            continue;
        const uint32_t next = (uint32_t)edge_bytes_big(file, at + f.bytes, 4);
        if (read_mpeg(next, &f))
            us += edge_ticks_us(f.samples, f.rate);
        else if (next <= 0xff || next >> 8 == 0xff || next >> 13 == 0x7ff)
            us += LONGEST_US;
    }
    return us;
}

/* Files that were joined have tags between their frames. A decoder searches for frames in those, and
 * behind a gap. So such bytes count at the lowest bit rate. The first tags often have a picture, so
 * they are only held for. */
int64_t edge_mp3_us(struct edge_bytes file, int64_t *most_us)
{
    struct mpeg_frame f;
    const size_t start = pass_tags(file, 0);
    size_t at = start, other = 0;
    int64_t us = 0;
    size_t end = at;
    for (uint64_t frames; (frames = pass_frames(file, &end, &f)) > 1; end = at) {
        end = MIN(end, file.n);
        us += edge_ticks_us(frames * f.samples, f.rate);
        at = pass_tags(file, end);
        other += at - end;
    }
    const struct edge_bytes rest = edge_bytes_from(file, at);
    if (us == 0 || hides_stream(file, false) || hides_stream(rest, false))
        return EDGE_NO_LENGTH;
    us += edge_skipped_us(other + rest.n);
    *most_us = us + edge_skipped_us(start);
    return MAX(us, chained_us(file));
}

/* ---- WAV ---- */

/* Bytes a second, by the least that a "fmt " chunk says; 0: the samples are compressed. */
static uint64_t read_format(struct edge_bytes chunk)
{
    enum { PCM = 1, FLOAT = 3, ALAW = 6, MULAW = 7, EXTENSIBLE = 0xfffe };
    uint64_t format = edge_bytes_little(chunk, 0, 2), bits = edge_bytes_little(chunk, 14, 2);
    if (format == EXTENSIBLE) {
        format = edge_bytes_little(chunk, 24, 2);
        bits = MIN(bits, MAX(edge_bytes_little(chunk, 18, 2), 8)); /* those that are used */
    }
    if (format == ALAW || format == MULAW)
        bits = MIN(bits, 8);
    else if (format != PCM && format != FLOAT)
        return 0;
    const uint64_t frame = MIN(edge_bytes_little(chunk, 2, 2) * bits / 8, /* of all channels */
                               edge_bytes_little(chunk, 12, 2));
    return MIN(frame * edge_bytes_little(chunk, 4, 4), edge_bytes_little(chunk, 8, 4));
}

/* Returns the bytes of a second, and sets the place of the samples. 0: they may be compressed. */
static uint64_t read_chunks(struct edge_bytes file, size_t *samples)
{
    uint64_t second = UINT64_MAX;
    size_t at = 12;
    while (at < file.n && !edge_bytes_are(file, at, "data")) {
        const uint64_t n = edge_bytes_little(file, at + 4, 4);
        if (edge_bytes_are(file, at, "fmt "))
            second = MIN(second, read_format(edge_bytes_at(file, at + 8, n)));
        else if (edge_bytes_are(file, at, "XMA2"))
            second = 0;
        at += 8 + n + n % 2;
    }
    *samples = MIN(at + 8, file.n);
    const bool plain = edge_bytes_are(file, 8, "WAVE") && at < file.n && second != UINT64_MAX &&
                       !hides_stream(edge_bytes_from(file, *samples), true);
    return plain ? second : 0;
}

/* A recorder that streams cannot know the size of "data". So all bytes behind its head count. */
int64_t edge_wav_us(struct edge_bytes file, int64_t *most_us)
{
    enum { PLAIN_HEAD = 128 }; /* An ordinary header has at most so many bytes. */
    size_t at;
    const uint64_t second = read_chunks(file, &at);
    const int64_t us = edge_ticks_us(file.n - at, second);
    *most_us = us + edge_skipped_us(at - MIN(at, PLAIN_HEAD));
    return second > 0 ? us : EDGE_NO_LENGTH;
}

size_t edge_dense_head(struct edge_bytes head)
{
    struct mpeg_frame f;
    size_t at = pass_tags(head, 0);
    if (edge_may_be_mov(head) || edge_bytes_are(head, 4, "ftyp"))
        return 0;
    if (edge_bytes_are(head, 0, "RIFF"))
        return read_chunks(head, &at) >= EDGE_AUDIO_SECOND ? at : 0;
    const bool mp3 = read_mpeg((uint32_t)edge_bytes_big(head, at, 4), &f);
    return mp3 && !hides_stream(head, false) ? at + 4 : 0;
}

/* ---- FLAC (RFC 9639) ---- */

static uint8_t crc8(struct edge_bytes b)
{
    uint8_t crc = 0;
    for (size_t i = 0; i < b.n; i++) {
        crc ^= b.p[i];
        for (int bit = 0; bit < 8; bit++)
            crc = (uint8_t)(crc << 1 ^ (crc >> 7) * 7);
    }
    return crc;
}

/* The samples of the frame whose header begins here; 0: none does. It may set *rate. */
static uint64_t read_flac_frame(struct edge_bytes b, uint64_t *rate)
{
    static const uint32_t rates[] = {0,     88200, 176400, 192000, 8000,  16000,
                                     22050, 24000, 32000,  44100,  48000, 96000};
    const uint64_t size = edge_bytes_big(b, 2, 1) >> 4, speed = edge_bytes_big(b, 2, 1) & 15;
    /* The next byte has the channels, the bits of a sample, and a bit that is 0. */
    const uint64_t form = edge_bytes_big(b, 3, 1), depth = form >> 1 & 7;
    if (size == 0 || speed == 15 || form >> 4 > 10 || depth == 3 || form % 2 != 0)
        return 0;
    size_t at = 5; /* behind the frame's number, which is coded like UTF-8 */
    for (uint64_t lead = edge_bytes_big(b, 4, 1); (lead & 0xc0) == 0xc0; lead = lead << 1 & 0xff)
        at++;
    const size_t size_bytes = size == 6 ? 1 : size == 7 ? 2 : 0;
    const size_t speed_bytes = speed < 12 ? 0 : speed == 12 ? 1 : 2;
    const uint64_t told = edge_bytes_big(b, at + size_bytes, speed_bytes);
    if (crc8(edge_bytes_at(b, 0, at + size_bytes + speed_bytes + 1)) != 0)
        return 0;
    if (speed > 0 && (speed < 12 || told > 0))
        *rate = speed < 12 ? rates[speed] : told * (speed == 12 ? 1000 : speed == 13 ? 1 : 10);
    if (size_bytes > 0)
        return edge_bytes_big(b, at, size_bytes) + 1;
    return size == 1 ? 192 : size < 6 ? 144u << size : 1u << size;
}

/* A frame does not tell its size, so each header counts, wherever it stands. So no byte is skipped.
 * Compressed samples look like a header about once in 30 MB. A frame without a rate takes that of an
 * earlier one, or of another STREAMINFO block. */
int64_t edge_flac_us(struct edge_bytes file, int64_t *most_us)
{
    enum { STRANGERS_MAX = 32, FRAMES_MAX = EDGE_RECORDING_PARTS_MAX / 4 };
    const uint64_t info = edge_bytes_big(file, 18, 8), rate = info >> 44;
    uint64_t samples = 0, frames = 0, strangers = 0, lowest = rate;
    int64_t strange_us = 0;
    if ((edge_bytes_big(file, 4, 4) & 0x7fffffff) != 34 ||
        memmem(file.p + 1, file.n - 1, "fLaC\0\0\0", 7) != NULL ||
        memmem(file.p + 1, file.n - 1, "fLaC\x80\0\0", 7) != NULL)
        return EDGE_NO_LENGTH;
    for (size_t at = 0; (at = next_sync(file, at, 0xfe, 0xf8)) < file.n; at++) {
        uint64_t own_rate = lowest;
        const uint64_t n = read_flac_frame(edge_bytes_from(file, at), &own_rate);
        lowest = MIN(lowest, own_rate);
        if (own_rate == rate) {
            samples += n;
        } else if (n > 0) {
            strangers++;
            strange_us += edge_ticks_us(n, own_rate);
        }
        if (++frames > FRAMES_MAX || strangers > STRANGERS_MAX)
            return EDGE_NO_LENGTH;
    }
    const int64_t us = edge_ticks_us(MAX(samples, info & ((UINT64_C(1) << 36) - 1)), rate);
    *most_us = us + strange_us;
    return samples > 0 ? *most_us : EDGE_NO_LENGTH;
}
