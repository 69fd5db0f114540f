/* SPDX-License-Identifier: Apache-2.0
 * LiteLLM's clients label a call for the gateway in the fields `metadata` and `litellm_metadata`.
 * Providers refuse such labels: OpenAI takes only strings, and only for what it stores, and
 * Anthropic takes only `user_id`. These functions find and remove them. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_LITELLM_FIELDS_H
#define HOLDFAST_EDGE_TRANSLATE_LITELLM_FIELDS_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

/* Returns whether an open call has any of them. */
bool edge_litellm_fields_found(const struct edge_call *call);
/* Removes them from a copy of the call's document, and names them in `losses`. */
void edge_litellm_fields_remove(const struct edge_call *call, yyjson_mut_doc *copy,
                                struct edge_losses *losses);

#endif
