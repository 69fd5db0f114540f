/* SPDX-License-Identifier: Apache-2.0
 * With --turns N, the benchmark imitates an AI agent, whose conversation grows with each request.
 * Each connection has its own conversation. A conversation starts as the benchmark's request body
 * without its last N messages. Each request, or *turn*, adds the next of those messages. After the
 * last message, the conversation starts over.
 *
 * The content of each message begins with a *tag* of 12 letters. The tags make the requests differ
 * from each other. The messages that a conversation starts with are tagged with their connection's
 * index. Each message that a turn adds gets a random tag, so the last message of a request has
 * never been sent before.
 *
 * If a content is not a string, the tag replaces twelve '@' in the message. A message without them,
 * such as a tool call, counts as a part of the next message.
 */
#ifndef HOLDFAST_TOOLS_BENCH_CONVERSATION_H
#define HOLDFAST_TOOLS_BENCH_CONVERSATION_H

#include "proto/base/buf.h"
#include "tools/bench/load.h"

/* Holds the request body with all its messages, as a template that all threads share. */
struct conversation_plan {
    struct base_buf text;
    struct conversation_message {
        /* `tag` is the offset in `text` of the message's tag. `end` is the offset at which the
         * message ends. */
        size_t tag, end;
    } *messages;
    size_t n, turns;
};

/* Builds the template from a JSON request body. Returns NULL on success, or an error message if the
 * body is unsuitable. Close the plan in either case. */
const char *conversation_plan_init(struct conversation_plan *plan, const char *body, size_t body_n,
                                   unsigned turns);
void conversation_plan_close(struct conversation_plan *plan);

struct conversation {
    char *body; /* The caller provides this buffer, which is as long as the plan's text. */
    /* `n` is the number of messages in the latest request. */
    size_t n;
};

void conversation_init(struct conversation *c, const struct conversation_plan *plan, char *room,
                       unsigned number);
/* Updates c->body for the next turn, and returns the body's length. */
size_t conversation_grow(struct conversation *c, const struct conversation_plan *plan,
                         struct load_random *random);

#endif
