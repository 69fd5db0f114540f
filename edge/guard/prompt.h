/* SPDX-License-Identifier: Apache-2.0
 * Adds an administrator's system prompt to a request, in the way of its API. Pure.
 */
#ifndef HOLDFAST_EDGE_GUARD_PROMPT_H
#define HOLDFAST_EDGE_GUARD_PROMPT_H

#include "edge/dialect/dialect.h"

/* prompt: as inside a JSON string. An API without system prompts gets none. False: the member for it
 * has a wrong type. */
bool edge_prompt_add(const struct edge_call *call, const char *prompt, struct edge_edits *edits);

#endif
