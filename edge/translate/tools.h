/* SPDX-License-Identifier: Apache-2.0
 * Keeps the names of the tools of a request of messages or responses. The provider gets every tool
 * as a function, which has no namespace, and whose name has at most 64 bytes. So this code gives each
 * of the client's tools a valid function name, which is the same in each turn. When the model calls
 * a function, this code finds the original tool.
 *
 * The list is an array of struct tool in a base_buf. Only this folder uses this header.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_TOOLS_H
#define HOLDFAST_EDGE_TRANSLATE_TOOLS_H

#include "edge/translate/to_chat.h"

enum { TOOL_FUNCTION_MAX = 64 };

enum tool_kind {
    TOOL_FUNCTION,
    /* The tool takes free text. In the chat API, it becomes a function with the argument
     * `input`. */
    TOOL_CUSTOM,
    TOOL_SEARCH, /* The client runs this tool to search for more tools. */
};

struct tool {
    uint64_t hash;                        /* This is edge_text_hash of `function`. */
    char function[TOOL_FUNCTION_MAX + 1]; /* This is the tool's name in the provider's request. */
    char space[EDGE_TRANSLATED_NAME_MAX + 1], name[EDGE_TRANSLATED_NAME_MAX + 1];
    enum tool_kind kind;
};

/* Zeroes *t, and sets its names from the namespace `space` and `name`. Returns false if either is
 * too long or contains a NUL, or if `name` is empty. */
bool tool_name(struct tool *t, struct proto_str space, struct proto_str name);
/* Returns the tool whose name in the provider's request is `function`, or NULL. The pointer is valid
 * until the list grows. */
struct tool *tools_find(struct base_buf *tools, struct proto_str function);

static inline size_t tools_count(const struct base_buf *tools)
{
    return base_buf_len(tools) / sizeof(struct tool);
}

static inline struct tool *tools_at(struct base_buf *tools, size_t i)
{
    void *first = base_buf_at(tools);
    return (struct tool *)first + i;
}

#endif
