/* SPDX-License-Identifier: Apache-2.0
 * Converts the response of a speech-to-text call from the provider's format to the format that the
 * client has asked for. Inside the edge, a plain-text transcript (text, srt or vtt) is wrapped as
 * {"text": ...}, so that guardrails and moderation services can read it. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_TRANSCRIPTION_H
#define HOLDFAST_EDGE_DIALECT_TRANSCRIPTION_H

#include "edge/dialect/dialect.h"

#define EDGE_TRANSCRIPT_TYPE "text/plain; charset=utf-8"

/* Decides whether the edge asks the provider for the format `verbose_json`, which reports the
 * billed seconds. Stores the decision in call->verbose. The caller must first set call->by_piece,
 * which says whether the call is charged by seconds instead of tokens. */
void edge_transcript_fit(struct edge_call *call, const struct edge_route *route);
/* Wraps a plain-text response as {"text": ...}. If the edge has asked the provider for
 * `verbose_json`, the response is first converted to the client's format. Other responses are
 * unchanged. Returns false if memory ran out. */
bool edge_transcript_wrap(const struct edge_call *call, struct base_buf *answer);
/* Replaces a response {"text": ...} by its text, if the client has asked for a plain-text format.
 * Returns whether the response was changed. */
bool edge_transcript_unwrap(const struct edge_call *call, struct base_buf *answer);

#endif
