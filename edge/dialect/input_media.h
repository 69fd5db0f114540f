/* SPDX-License-Identifier: Apache-2.0
 * Bounds the tokens of audio and video in the input of OpenAI's Responses API. Audio is held by its
 * duration. A client reads a video itself, and sends frames and audio. This code does no I/O.
 *
 * The functions return false if they refuse the request, and then set `error`.
 */
#ifndef HOLDFAST_EDGE_DIALECT_INPUT_MEDIA_H
#define HOLDFAST_EDGE_DIALECT_INPUT_MEDIA_H

#include "edge/dialect/dialect.h"

/* This many tokens are held for a second of audio. OpenAI documents 10 ("Managing costs" of
 * its Realtime API), and Google 32 ("Understand and count tokens"). The rest is a margin. */
enum { EDGE_AUDIO_SECOND_TOKENS = 100 };

/* Reads a content part of the type input_audio. */
bool edge_input_audio_read(struct edge_call *call, yyjson_val *part, struct edge_error *error);
/* Reads the `output` of an item of the type video_read_call_output. */
bool edge_input_video_read(struct edge_call *call, yyjson_val *output, struct edge_error *error);

#endif
