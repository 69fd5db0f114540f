/* SPDX-License-Identifier: Apache-2.0
 * Builds a chat request from a request in another API. Only this folder uses this header. The
 * caller passes on each role and its content in the client's order. This file arranges them into
 * messages that every chat template accepts:
 *
 *   - There is one system message, at the start. Later system texts go into a user message,
 *     between <system> tags.
 *   - Two user messages, or two assistant messages, never follow each other.
 *   - Tool results directly follow their calls. Images from those results go into the next user
 *     message.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_CHAT_DRAFT_H
#define HOLDFAST_EDGE_TRANSLATE_CHAT_DRAFT_H

#include "edge/dialect/amend.h"
#include "edge/translate/draft.h"
#include "edge/translate/tools.h"

enum { CHAT_TOLD_CALLS = 64 };

enum chat_role { CHAT_SYSTEM, CHAT_USER, CHAT_ASSISTANT, CHAT_TOOL };

struct chat_draft {
    struct draft d;
    const struct edge_call *call;
    struct base_buf *tools;
    /* These come from the fields of the same names in edge/target/kind.h. */
    bool exact_chat, wants_signatures;
    bool wants_reasoning; /* The provider refuses an assistant's message without reasoning. */
    /* If this flag is set, the model is also offered the deferred tools, which a tool search at the
     * provider would normally load on demand. The translation has dropped that search. */
    bool offers_deferred;
    /* This is the name of the field that marks content for the prompt cache, or NULL if the
     * provider gets no such marks. */
    const char *mark;
    enum chat_role role; /* This is the role of the current message. */
    bool begun;          /* A message with a role other than the system's has begun. */
    bool open;           /* The current message has not been written to the output yet. */
    /* These buffers collect the current message. A user message is collected in `user` instead. */
    struct base_buf text, reasoning, calls;
    /* If cache marks are used, these are the finished content parts that come before `text`. */
    struct base_buf parts;
    /* This is the cache mark of a system text that will be moved into a user message. */
    yyjson_val *late_mark;
    /* `marked` is the list of parts that got the last cache mark, and `marked_bytes` was its length
     * at that time. They prevent a part from being marked twice. */
    const struct base_buf *marked;
    size_t marked_bytes;
    struct proto_str result_id;
    /* This ring buffer has the ids of the latest tool calls that were rendered as plain text. Their
     * results must become plain text, too. */
    struct proto_str told_calls[CHAT_TOLD_CALLS];
    size_t n_told_calls;
    size_t unanswered; /* This many tool calls of the last assistant message have no result yet. */
    struct {
        bool open;
        /* The user's message consists of `parts`, followed by `text`. */
        struct base_buf parts, text;
    } user;
};

/* ---- the conversation ---- */

/* Begins a message, or continues the current one if it has this role. For CHAT_TOOL, use
 * chat_begin_result instead. */
void chat_begin(struct chat_draft *c, enum chat_role role);
void chat_begin_result(struct chat_draft *c, yyjson_val *call_id);
void chat_text(struct chat_draft *c, struct proto_str text);
/* Adds the text in the object's field `name`. If the field is not a string, the request is refused;
 * `place` is the object's path for that error. */
void chat_text_of(struct chat_draft *c, yyjson_val *object, const char *place, const char *name);
/* Passes on the cache mark of the block that was just added, if it has one. */
void chat_mark(struct chat_draft *c, yyjson_val *block);
/* Adds a plain-text description (draft_tell) of a content block that a chat cannot represent. */
void chat_tell(struct chat_draft *c, const char *place, yyjson_val *block);
/* Adds an image whose URL is `head` followed by `rest`. Only `rest` gets JSON escapes. `detail` may
 * be NULL. */
void chat_image(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *detail);
void chat_file(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *name);
/* Adds an earlier turn's reasoning, but only if its signature shows that a chat model has written
 * it. */
void chat_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *signature);
/* Adds a tool call to the assistant's message. `arguments` is a JSON value, or a string that
 * contains JSON. For a TOOL_CUSTOM, it is the tool's input text. */
void chat_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool,
               yyjson_val *arguments);
void chat_end_messages(struct chat_draft *c);

/* ---- tools ---- */

/* Sets the names of *t by calling tool_name. If a name is invalid, it refuses the request and
 * returns false. */
bool chat_name_tool(struct chat_draft *c, struct tool *t, yyjson_val *space, struct proto_str name);
/* Adds the tool, or replaces an earlier definition. */
void chat_add_tool(struct chat_draft *c, const struct tool *t);
/* Writes the request's `tools` and `tool_choice`. `chosen` is the tool that the model must call, or
 * NULL. If `chosen` is NULL, `choice` is "auto", "none", "required", or NULL if the client has made
 * no choice. */
void chat_put_tools(struct chat_draft *c, const char *choice, const struct tool *chosen,
                    bool one_call);

/* ---- settings ---- */

/* Writes the optional field that `hint` names, unless the provider has refused that field earlier
 * in this call (edge/dialect/amend.h). */
void chat_put_hint(struct chat_draft *c, enum edge_hint hint, yyjson_val *value);

/* Translates a request of Anthropic's Messages API. It writes all fields except the model, the
 * output limit, `stream` and `metadata`. */
void chat_from_messages(struct chat_draft *c);
/* Works like chat_from_messages for a request of OpenAI's Responses API. */
void chat_from_responses(struct chat_draft *c);

#endif
