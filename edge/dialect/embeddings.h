/* SPDX-License-Identifier: Apache-2.0
 * What the APIs for embeddings have in common.
 */
#ifndef HOLDFAST_EDGE_DIALECT_EMBEDDINGS_H
#define HOLDFAST_EDGE_DIALECT_EMBEDDINGS_H

#include "edge/dialect/dialect.h"

/* Returns whether a call asks for the vectors of nothing but text, in OpenAI's API or in Gemini's.
 * The call may be closed. */
bool edge_call_embeds_text(const struct edge_call *call);

#endif
