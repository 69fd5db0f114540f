/* SPDX-License-Identifier: Apache-2.0
 * Handles further models that a provider runs within one call: Anthropic's server-side fallback and
 * advisor, and the image model of OpenAI's image_generation tool. These functions find them in a
 * request and in its response; edge/exchange/others.h prices them. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OTHERS_H
#define HOLDFAST_EDGE_DIALECT_OTHERS_H

#include "edge/dialect/body.h"

/* An image_generation tool that names no model uses this one. */
#define EDGE_IMAGE_TOOL_MODEL "gpt-image-1"

/* Reads the request's `fallbacks` into call->parts. Returns false and sets `error` if the request
 * is refused. */
bool edge_fallbacks_read(struct edge_call *call, struct edge_error *error);
/* Reads an image_generation tool into call->parts. The provider may run the tool `calls` times.
 * Returns false and sets `error` if the request is refused. */
bool edge_image_tool_read(struct edge_call *call, yyjson_val *tool, int64_t calls,
                          struct edge_error *error);
/* Marks the call's cost as unbounded, because Anthropic may run this tool any number of times. If
 * the tool is an advisor, its model is recorded. */
void edge_provider_tool_read(struct edge_call *call, yyjson_val *tool);

/* Returns whether Anthropic bills nothing when a model refuses before any output, for the reason
 * given in `details`. `details` is the response's `stop_details`, or the `trigger` of a fallback
 * block. */
bool edge_refusal_is_waived(yyjson_val *details);
/* Records a content block of type `fallback`, which says that one model has declined and another
 * takes over. */
void edge_fallback_meter(struct edge_meter *meter, yyjson_val *block);
/* Records the tokens that a response reports for the image tool in tool_usage.image_gen. */
void edge_image_tool_meter(struct edge_usage *usage, yyjson_val *report);

#endif
