/* SPDX-License-Identifier: Apache-2.0
 * Whether the length of a recording bounds how long it lasts. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_AUDIO_H
#define HOLDFAST_EDGE_DIALECT_AUDIO_H

#include "edge/audio/recording.h"

/* Each second takes EDGE_AUDIO_SECOND bytes or more: WAV without compression, and MP3. Other
 * formats can hold an hour of silence in a few bytes. */
bool edge_audio_is_dense(struct proto_str base64);

#endif
