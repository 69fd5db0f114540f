/* SPDX-License-Identifier: Apache-2.0
 * Counts the AAC frames in one sample of an MP4 file. A recorder writes one, but a decoder goes on
 * until the sample ends, and four bytes can play for 139 ms. A frame does not tell its size, so its
 * syntax is walked (ISO/IEC 14496-3, 4.4.2). No sound is computed. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_AUDIO_AAC_H
#define HOLDFAST_EDGE_AUDIO_AAC_H

#include "edge/audio/aac_tables.h"
#include "edge/audio/recording_formats.h"

/* Reads an AudioSpecificConfig. Returns NULL unless it is AAC-LC with frames of 1,024 samples,
 * which is also the core of HE-AAC. */
const struct edge_aac_rate *edge_aac_config(struct edge_bytes config);
/* Returns the most frames that the sample can have, or EDGE_NO_LENGTH. Bytes that cannot be walked
 * count as frames of the smallest size. */
int64_t edge_aac_frames(const struct edge_aac_rate *rate, struct edge_bytes sample);

#endif
