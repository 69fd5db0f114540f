/* SPDX-License-Identifier: Apache-2.0
 * Conversations that grow as an agent's do (--turns N). Each connection has one. It begins without
 * the last N messages of the body, and each turn adds the next of them. After the last one it goes
 * back, and adds them again.
 *
 * Each message begins with a tag. An added message gets a random tag, so no turn's last message was
 * ever sent before. The others have the number of their connection.
 */
#ifndef HOLDFAST_TOOLS_BENCH_CONVERSATION_H
#define HOLDFAST_TOOLS_BENCH_CONVERSATION_H

#include "proto/base/buf.h"
#include "tools/bench/load.h"

/* The text of the longest body. Threads share it. */
struct conversation_plan {
    struct base_buf text;
    struct conversation_message {
        size_t tag, end; /* offsets in the text */
    } *messages;
    size_t n, turns;
};

/* NULL, or why the body does not suit. Close the plan in either case. */
const char *conversation_plan_init(struct conversation_plan *plan, const char *body, size_t body_n,
                                   unsigned turns);
void conversation_plan_close(struct conversation_plan *plan);

struct conversation {
    char *body; /* the caller's room, as long as the plan's text */
    size_t n;   /* messages of the last turn */
};

void conversation_init(struct conversation *c, const struct conversation_plan *plan, char *room,
                       unsigned number);
/* Makes c->body that of the next turn. Returns its length. */
size_t conversation_grow(struct conversation *c, const struct conversation_plan *plan,
                         struct load_random *random);

#endif
