/* SPDX-License-Identifier: Apache-2.0
 * Translates calls of OpenAI's Responses API and Anthropic's Messages API for a provider that
 * supports only Chat Completions ("chat"). A request is translated just before it is sent, and a
 * response as soon as it arrives. So the rest of the edge sees only the client's API. The exception
 * is the call's cost, which is read from the untranslated response.
 *
 * If the translation would change a request's meaning, the request is refused, and the error names
 * the field that cannot be translated. Unknown fields are dropped and reported (losses.h).
 * docs/providers/translation.md lists what is refused and what is dropped. This code does no I/O.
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
