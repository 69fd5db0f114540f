/* SPDX-License-Identifier: Apache-2.0
 * Finds the duration of an audio recording without decoding it, because providers may bill audio by
 * the second. The duration in a file's header may be false, so the audio frames are counted, too.
 * The longer of the two durations is used. This code does no I/O.
 *
 * The supported formats are uncompressed WAV, MP3, FLAC, Opus or Vorbis in Ogg, Opus in WebM, and
 * AAC or Opus in MP4. The duration counts as unknown if the file has a video track. It also counts
 * as unknown if the file uses an unusual format feature that audio recorders do not write.
 */
#ifndef HOLDFAST_EDGE_AUDIO_RECORDING_H
#define HOLDFAST_EDGE_AUDIO_RECORDING_H

#include "proto/base/types.h"

/* A second of uncompressed WAV or of MP3 takes at least this many bytes. */
enum { EDGE_AUDIO_SECOND = 1000 };

/* If a recording exceeds one of these limits, its duration counts as unknown. */
enum {
    EDGE_RECORDING_SECONDS_MAX = 1000000,
    /* At most this many Ogg segments, WebM elements or MP4 boxes are read. */
    EDGE_RECORDING_PARTS_MAX = 1000000,
};

struct edge_recording {
    /* This is the file extension of the detected format, or NULL if the duration is unknown. */
    const char *extension;
    const char *type; /* This is the media type, or NULL if the duration is unknown. */
    /* This is the duration, rounded up to at least 1 second. If the duration is unknown, it is
     * estimated from the file's size: one second for every EDGE_AUDIO_SECOND bytes. */
    int64_t seconds;
    /* This upper bound of the duration assumes that all unrecognized bytes are audio, too. */
    int64_t most_seconds;
};

void edge_recording_read(struct edge_recording *out, const void *bytes, size_t n);

#endif
