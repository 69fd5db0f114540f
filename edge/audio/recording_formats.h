/* SPDX-License-Identifier: Apache-2.0
 * Measures the duration of audio files, because providers may bill audio by the second.
 *
 * Each audio format has one function, such as edge_wav_us. The function takes a whole file. It
 * returns the duration in microseconds, or EDGE_NO_LENGTH if the duration is unknown. It may also
 * set *most_us to an upper bound on the duration. That bound assumes that all unrecognized bytes
 * are audio, too.
 */
#ifndef HOLDFAST_EDGE_AUDIO_RECORDING_FORMATS_H
#define HOLDFAST_EDGE_AUDIO_RECORDING_FORMATS_H

#include "edge/audio/recording.h"
#include "proto/base/bytes.h"

#include <sys/param.h>

enum { EDGE_NO_LENGTH = -1, EDGE_SECOND_US = 1000000 };

/* This is a view of a file's bytes. edge_bytes_big and edge_bytes_little return 0 if the integer to
 * read extends past the end of the view. */
struct edge_bytes {
    const uint8_t *p;
    size_t n;
};

/* Returns a view of at most n bytes, starting at offset `at`. */
static inline struct edge_bytes edge_bytes_at(struct edge_bytes b, size_t at, uint64_t n)
{
    at = MIN(at, b.n);
    return (struct edge_bytes){b.p + at, (size_t)MIN(n, b.n - at)};
}

static inline struct edge_bytes edge_bytes_from(struct edge_bytes b, size_t at)
{
    return edge_bytes_at(b, at, b.n);
}

static inline uint64_t edge_bytes_big(struct edge_bytes b, size_t at, size_t n)
{
    return n > 0 && at + n <= b.n ? base_get_be(b.p + at, n) : 0;
}

static inline uint64_t edge_bytes_little(struct edge_bytes b, size_t at, size_t n)
{
    return at + n <= b.n ? base_get_le(b.p + at, n) : 0;
}

static inline bool edge_bytes_are(struct edge_bytes b, size_t at, const char *text)
{
    return at + strlen(text) <= b.n && memcmp(b.p + at, text, strlen(text)) == 0;
}

/* Returns whether FFmpeg would read the file as QuickTime, whatever its first four bytes are. */
static inline bool edge_may_be_mov(struct edge_bytes file)
{
    return edge_bytes_are(file, 4, "moov") || edge_bytes_are(file, 4, "udta");
}

/* Converts ticks, at `rate` ticks per second, to microseconds, rounded up. For a rate of 0, the
 * result exceeds EDGE_RECORDING_SECONDS_MAX. */
static inline int64_t edge_ticks_us(uint64_t ticks, uint64_t rate)
{
    const int64_t too_long = (EDGE_RECORDING_SECONDS_MAX + INT64_C(1)) * EDGE_SECOND_US;
    if (rate == 0 || ticks / rate > EDGE_RECORDING_SECONDS_MAX)
        return too_long;
    return (int64_t)(((unsigned __int128)ticks * EDGE_SECOND_US + rate - 1) / rate);
}

/* Returns the longest time, in microseconds, that `bytes` bytes of unrecognized data could play. It
 * assumes the lowest bit rate: MP3 at 8 kbit/s, which has 995 bytes per second without padding. */
static inline int64_t edge_skipped_us(size_t bytes)
{
    return edge_ticks_us(bytes, 995);
}

/* The next four functions are in recording_frames.c. */
int64_t edge_wav_us(struct edge_bytes file, int64_t *most_us);
int64_t edge_mp3_us(struct edge_bytes file, int64_t *most_us);
int64_t edge_flac_us(struct edge_bytes file, int64_t *most_us);
/* Checks whether a file's size can be used to bound its duration. That requires a bit rate of at
 * least EDGE_AUDIO_SECOND bytes per second. `head` holds the first bytes of the file. If the check
 * passes, the function returns how many bytes of `head` it has read. Otherwise it returns 0. */
size_t edge_dense_head(struct edge_bytes head);
/* The next three functions are in recording_containers.c. */
int64_t edge_ogg_us(struct edge_bytes file, int64_t *most_us);
int64_t edge_webm_us(struct edge_bytes file, int64_t *most_us);
int64_t edge_mp4_us(struct edge_bytes file, int64_t *most_us);

#endif
