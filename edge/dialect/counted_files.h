/* SPDX-License-Identifier: Apache-2.0
 * Chat Completions has no counter. But a model reads a file alike in both of OpenAI's APIs, so the
 * counter of Responses can count a chat's files. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_COUNTED_FILES_H
#define HOLDFAST_EDGE_DIALECT_COUNTED_FILES_H

#include "edge/dialect/json.h"

/* Adds the field `input` with all files of the chat. Returns false if the chat has none, if it has
 * a file in place of an image, or if memory runs out. */
bool edge_counted_files_write(struct proto_str chat, struct base_buf *out);

#endif
