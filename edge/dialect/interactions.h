/* SPDX-License-Identifier: Apache-2.0
 * Gemini's Interactions API. A request names its model in the body, and its input is a text or a
 * list of typed steps. Google stores each interaction unless the request forbids that, so its id
 * is signed like that of a stored response (edge/exchange/stored.c). Calls go only to providers
 * that speak Gemini's API, and are never translated. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_INTERACTIONS_H
#define HOLDFAST_EDGE_DIALECT_INTERACTIONS_H

#include "edge/dialect/body.h"

/* The general list EDGE_DIALECTS includes neither of these. The second serves GET and DELETE. */
EDGE_DIALECT_DECLARE(interactions)
EDGE_DIALECT_DECLARE(stored_interaction)

/* ---- interactions_input.c: these functions set `error` when they return false ---- */

/* Accepts null, or an object whose field names are distinct and in snake_case. Google's other APIs
 * also take camelCase, so another spelling could hide a field from the edge. `param` names the
 * object in the error, and is NULL for the body. */
bool edge_interaction_object(const struct edge_call *call, yyjson_val *object, const char *param,
                             struct edge_error *error);
/* Adds `input` and `tools` to call->parts. */
bool edge_interaction_read_input(struct edge_call *call, struct edge_error *error);
/* Returns whether the request goes on with an interaction that waits for the result of a function,
 * or for a continuation. */
bool edge_interaction_resumes(yyjson_val *root);
/* Returns the content in a tool's result, or NULL if the result is plain data. */
yyjson_val *edge_interaction_result_content(yyjson_val *item);
/* Returns whether the item is an inline file whose size does not bound its tokens. */
bool edge_interaction_needs_count(yyjson_val *item);

/* ---- interactions_answer.c: the callbacks `event`, `answer` and `cut` of the dialects ---- */

bool edge_interaction_event(const struct edge_call *call, struct edge_meter *meter,
                            const char *data, size_t n);
void edge_interaction_answer(const struct edge_call *call, struct edge_meter *meter,
                             const char *body, size_t n);
size_t edge_interaction_cut(const struct edge_call *call, const struct edge_cut *cut, char *out,
                            size_t cap);

#endif
