/* SPDX-License-Identifier: Apache-2.0
 * Finds the samples of an MP4 file with one track, by its tables and its fragments (ISO/IEC
 * 14496-12, 8.7 and 8.8), and counts their frames. This code does no I/O.
 *
 * The functions return false if readers could disagree about the samples, or if the samples have
 * more bytes than the file, so that they overlap. The duration is then unknown.
 */
#ifndef HOLDFAST_EDGE_AUDIO_MP4_SAMPLES_H
#define HOLDFAST_EDGE_AUDIO_MP4_SAMPLES_H

#include "edge/audio/aac.h"

/* Zero it and set `file`. Set `aac` before the first fragment. */
struct edge_mp4_samples {
    struct edge_bytes file;
    const struct edge_aac_rate *aac; /* NULL: each sample is one frame. */
    uint64_t frames;                 /* The result. */

    uint64_t samples, bytes;
    struct edge_bytes sizes, runs, chunks, defaults; /* The boxes stsz, stsc, stco and trex. */
    size_t offset_bytes;                             /* The size of an entry of `chunks`. */
    /* Offsets in the file: of the present fragment, the base of its runs, and the next sample. */
    uint64_t fragment, base, next;
    uint64_t usual_size; /* The default size of a sample in the present fragment. */
};

/* Takes each box of the file in order. `box` is its content. */
bool edge_mp4_samples_box(struct edge_mp4_samples *s, struct edge_bytes type,
                          struct edge_bytes box);
bool edge_mp4_samples_end(struct edge_mp4_samples *s);

#endif
