/* SPDX-License-Identifier: Apache-2.0
 * Generates requests whose conversation grows like an agent's (--turns N). Each connection has its
 * own conversation. It starts without the last N messages of the request body, and each turn adds
 * the next of them. After the last message, it starts over.
 *
 * Each message begins with a tag. A newly added message gets a random tag, so the last message of a
 * request has never been sent before. The other messages are tagged with the number of their
 * connection.
 */
#ifndef HOLDFAST_TOOLS_BENCH_CONVERSATION_H
#define HOLDFAST_TOOLS_BENCH_CONVERSATION_H

#include "proto/base/buf.h"
#include "tools/bench/load.h"

/* Holds the request body with all its messages, as a template that all threads share. */
struct conversation_plan {
    struct base_buf text;
    struct conversation_message {
        size_t tag, end; /* These are the offsets in `text` of the message's tag and of its end. */
    } *messages;
    size_t n, turns;
};

/* Builds the template from a JSON request body. Returns NULL, or an error message if the body is
 * unsuitable. Close the plan in either case. */
const char *conversation_plan_init(struct conversation_plan *plan, const char *body, size_t body_n,
                                   unsigned turns);
void conversation_plan_close(struct conversation_plan *plan);

struct conversation {
    char *body; /* The caller provides this buffer, which is as long as the plan's text. */
    size_t n;   /* The latest request had this many messages. */
};

void conversation_init(struct conversation *c, const struct conversation_plan *plan, char *room,
                       unsigned number);
/* Updates c->body for the next turn, and returns the body's length. */
size_t conversation_grow(struct conversation *c, const struct conversation_plan *plan,
                         struct load_random *random);

#endif
