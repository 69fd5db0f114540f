/* SPDX-License-Identifier: Apache-2.0
 * Builds a Chat Completions ("chat") request from a request in another API. The "draft" is the chat
 * request while it is being built. Only this folder uses this header.
 *
 * The caller adds each role and its content in the order of the client's request. Some models have
 * chat templates that accept only certain sequences of roles. So this file arranges the messages in
 * a way that every template accepts:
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
    /* `exact_chat` is set if the provider follows OpenAI's definition of the chat API exactly.
     * `wants_signatures` is set if the model needs Gemini's thought signature on tool calls. Both
     * are derived from struct edge_provider_kind (edge/target/kind.h). */
    bool exact_chat, wants_signatures;
    bool wants_reasoning; /* The provider refuses an assistant's message without reasoning. */
    bool keeps_custom;    /* A custom tool stays one, because the answer is not translated. */
    /* A client can declare tools as "deferred": the model sees them only after a tool search has
     * found them. If the client has asked the provider to run that search, the translation drops
     * the search and sets this flag. The model then sees the deferred tools from the start. */
    bool offers_deferred;
    /* A "cache mark" is a JSON field, such as cache_control, that asks the provider to cache the
     * prompt up to that point. `mark` is the field's name, or NULL if the provider gets no
     * marks. */
    const char *mark;
    enum chat_role role; /* This is the role of the current message. */
    bool begun;          /* At least one user, assistant or tool message has begun. */
    bool open;           /* The current message has not been written to the output yet. */
    /* These buffers collect the current system, assistant or tool message. The field `user`
     * collects a user message. */
    struct base_buf text, reasoning, thoughts, calls;
    /* If cache marks are used, a message's content is a list of parts. This buffer holds the
     * current message's finished parts, which come before `text`. */
    struct base_buf parts;
    /* This is the cache mark of a system text that will be moved into a user message. */
    yyjson_val *late_mark;
    /* These two fields prevent a content part from getting two cache marks. `marked` points to the
     * buffer (`parts` or `user.parts`) that got the last mark. `marked_bytes` is the length that
     * the buffer had just after that. */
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
/* Copies the cache mark of the client's content block, if it has one, to the chat request. Call it
 * directly after adding the block's content. */
void chat_mark(struct chat_draft *c, yyjson_val *block);
/* Adds a plain-text description in place of a content block that the chat API cannot represent.
 * draft_tell makes the description. `place` is the block's path in the client's request. */
void chat_tell(struct chat_draft *c, const char *place, yyjson_val *block);
/* Adds an image. Its URL is `head` followed by `rest`, for example "data:image/png;base64," and the
 * data. Only `rest` is JSON-escaped. `detail` is the image's field of that name, or NULL. */
void chat_image(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *detail);
void chat_file(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *name);
/* Adds the model's reasoning from an earlier turn, but only if `signature` is EDGE_UNSIGNED. The
 * edge puts that signature on reasoning that it has translated from a chat response. */
void chat_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *signature);
/* Adds reasoning whose seal has the tag of the provider's API (edge/dialect/unsigned.h) to the
 * message's `thinking_blocks`. Other reasoning is left out. */
void chat_sealed_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *seal);
/* Adds a tool call to the assistant's message. `arguments` is a JSON value, or a string that
 * contains JSON. For a TOOL_CUSTOM, it is the tool's input text. */
void chat_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool,
               yyjson_val *arguments);
void chat_end_messages(struct chat_draft *c);

/* Frees the draft's memory, and returns what draft_close does. */
bool chat_close(struct chat_draft *c);

/* ---- tools ---- */

/* Initialises *t from the tool's namespace `space` and its `name` (see tool_name). If either is
 * invalid, the function refuses the request and returns false. */
bool chat_name_tool(struct chat_draft *c, struct tool *t, yyjson_val *space, struct proto_str name);
/* Adds the tool, or replaces an earlier definition. */
void chat_add_tool(struct chat_draft *c, const struct tool *t);
/* Writes a custom tool of the Responses API as one of a chat. */
void chat_put_custom_tool(struct edge_writer *w, struct proto_str name, yyjson_val *flat);
/* Writes the request's `tools` and `tool_choice`. `chosen` is the tool that the model must call, or
 * NULL. If `chosen` is NULL, `choice` is "auto", "none", "required", or NULL if the client has made
 * no choice. `one_call` forbids parallel tool calls. */
void chat_put_tools(struct chat_draft *c, const char *choice, const struct tool *chosen,
                    bool one_call);

/* ---- settings ---- */

/* Returns whether the provider gets a hint that the request has. If not, the loss is noted. */
bool chat_takes_hint(const struct chat_draft *c, enum edge_hint hint);
/* Writes an optional request field, such as the reasoning effort; `hint` says which field. Writes
 * nothing if the provider has refused the field (edge/dialect/amend.h). */
void chat_put_hint(struct chat_draft *c, enum edge_hint hint, yyjson_val *value);

/* Translates a request of Anthropic's Messages API. It writes all fields except the model, the
 * output limit, `stream` and `metadata`. */
void chat_from_messages(struct chat_draft *c);
/* Works like chat_from_messages for a request of OpenAI's Responses API. */
void chat_from_responses(struct chat_draft *c);

#endif
