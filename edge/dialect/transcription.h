/* SPDX-License-Identifier: Apache-2.0
 * Converts transcripts between the provider's format and the client's. Inside the edge, a
 * plain-text transcript (text, srt or vtt) is wrapped as {"text": ...}, so that guardrails and
 * moderators can read it. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_TRANSCRIPTION_H
#define HOLDFAST_EDGE_DIALECT_TRANSCRIPTION_H

#include "edge/dialect/dialect.h"

#define EDGE_TRANSCRIPT_TYPE "text/plain; charset=utf-8"

/* Sets call->verbose if the provider is to be asked for `verbose_json`, which reports the billed
 * seconds. call->by_piece must already be set. */
void edge_transcript_fit(struct edge_call *call, const struct edge_route *route);
/* Wraps a plain-text response in JSON. If the edge has asked for `verbose_json`, it converts the
 * response to the client's format first. Other responses are unchanged. Returns false if memory ran
 * out. */
bool edge_transcript_wrap(const struct edge_call *call, struct base_buf *answer);
/* Unwraps the response to plain text if the client has asked for that. Returns whether it has
 * changed the response. */
bool edge_transcript_unwrap(const struct edge_call *call, struct base_buf *answer);

#endif
