/* SPDX-License-Identifier: Apache-2.0
 * Private to this folder: a chat request while it is written from another API. The readers of those
 * APIs tell who speaks and what is said, in the client's order. This file makes of it the messages
 * that every chat template takes:
 *
 *   - one system message, at the start. Later system texts are the user's, between <system> tags
 *   - no two messages of the user, or of the assistant, in a row
 *   - the results of tools directly behind their calls. Their images follow in the user's message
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
    bool exact_chat, wants_signatures; /* by the provider's kind */
    bool wants_reasoning; /* The provider refuses an assistant's message without reasoning. */
    bool offers_deferred; /* A hosted search for tools was dropped, so nothing would load them. */
    const char *mark;     /* The field of cache marks; NULL: the provider gets none. */
    enum chat_role role;  /* who speaks */
    bool begun;           /* somebody other than the system has spoken */
    bool open;            /* there is a message of `role` that is not written yet */
    struct base_buf text, reasoning, calls; /* ... unless that is the user */
    struct base_buf parts;                  /* With marks, `text` follows these parts. */
    yyjson_val *late_mark;         /* It is that of a system text which the user will say. */
    const struct base_buf *marked; /* The last mark ends these parts, if they have so many bytes. */
    size_t marked_bytes;
    struct proto_str result_id;
    /* The ids of the last calls that were told in words, as a ring. Their results are told, too. */
    struct proto_str told_calls[CHAT_TOLD_CALLS];
    size_t n_told_calls;
    size_t unanswered; /* calls of the assistant's last message */
    struct {
        bool open;
        struct base_buf parts, text; /* the text follows the parts */
    } user;
};

/* ---- the conversation ---- */

void chat_begin(struct chat_draft *c, enum chat_role role); /* not CHAT_TOOL */
void chat_begin_result(struct chat_draft *c, yyjson_val *call_id);
void chat_text(struct chat_draft *c, struct proto_str text);
/* A member with a text. place: as for draft_refuse. */
void chat_text_of(struct chat_draft *c, yyjson_val *object, const char *place, const char *name);
/* Passes on the cache mark of the block that was just added, if it has one. */
void chat_mark(struct chat_draft *c, yyjson_val *block);
/* Adds a block or a part in words: see draft_tell. */
void chat_tell(struct chat_draft *c, const char *place, yyjson_val *block);
/* The URL is `head`, which needs no escapes, and then `rest`. detail may be NULL. */
void chat_image(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *detail);
void chat_file(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *name);
/* Reasoning goes back only if its signature shows that it has come from a chat. */
void chat_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *signature);
/* arguments: a string with JSON, or the value itself; of TOOL_CUSTOM: its text. */
void chat_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool,
               yyjson_val *arguments);
void chat_end_messages(struct chat_draft *c);

/* ---- tools ---- */

/* As tool_name, but refuses. */
bool chat_name_tool(struct chat_draft *c, struct tool *t, yyjson_val *space, struct proto_str name);
/* Adds the tool, or replaces an earlier definition. */
void chat_add_tool(struct chat_draft *c, const struct tool *t);
/* Writes the tools that are offered. choice: "auto", "none" or "required", unless one is `chosen`.
 * NULL: the client does not say. */
void chat_put_tools(struct chat_draft *c, const char *choice, const struct tool *chosen,
                    bool one_call);

/* ---- settings ---- */

/* Writes the member, unless the provider has refused it for this call (edge/dialect/amend.h). */
void chat_put_hint(struct chat_draft *c, enum edge_hint hint, yyjson_val *value);

/* from_messages.c, from_responses.c: write all but model, bound, stream and metadata. */
void chat_from_messages(struct chat_draft *c);
void chat_from_responses(struct chat_draft *c);

#endif
