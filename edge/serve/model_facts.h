/* SPDX-License-Identifier: Apache-2.0
 * What lists of models say of one: names that several kinds of clients read, limits and prices.
 */
#ifndef HOLDFAST_EDGE_SERVE_MODEL_FACTS_H
#define HOLDFAST_EDGE_SERVE_MODEL_FACTS_H

#include "edge/mirror/prices.h"
#include "proto/text/text.h"

enum { EDGE_MODEL_BYTES = 4 * 6 * PROTO_NAME_MAX + 1024 }; /* of one entry */

/* price: NULL: it has none. */

/* Returns whether a chat with the model is likely to work. */
bool edge_model_can_chat(const char *model, const struct edge_route *route,
                         const struct edge_price *price);
/* An entry of /v1/models, as the clients of OpenAI and of Anthropic read it. */
void edge_model_put(struct proto_text *t, const char *model, const struct edge_route *route,
                    const struct edge_price *price);
/* An entry of /v1/model/info, as the clients of LiteLLM read it. */
void edge_model_put_info(struct proto_text *t, const char *model, const struct edge_route *route,
                         const struct edge_price *price);
/* The same for Gemini's clients. */
void edge_model_put_gemini(struct proto_text *t, const char *model, const struct edge_route *route,
                           const struct edge_price *price);

#endif
