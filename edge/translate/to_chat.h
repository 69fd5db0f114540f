/* SPDX-License-Identifier: Apache-2.0
 * A chat has only functions with short names, and no path that counts tokens. These are the limits of
 * tools that become such functions (tools.h), and the estimate of a count. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_TO_CHAT_H
#define HOLDFAST_EDGE_TRANSLATE_TO_CHAT_H

#include "edge/dialect/dialect.h"
#include "edge/translate/translate.h"

enum {
    EDGE_TRANSLATED_TOOLS_MAX = 1024, /* A request with more tools than this is refused. */
    /* A request is refused if the name of a tool or namespace has more bytes than this. */
    EDGE_TRANSLATED_NAME_MAX = 128,
};

/* Writes the response to a request that only counts tokens. The count is estimated from `body`, the
 * translated request. Returns false if memory ran out. */
bool edge_to_chat_count(const struct edge_call *call, struct proto_str body, struct base_buf *out);

#endif
