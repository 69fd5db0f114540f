/* SPDX-License-Identifier: Apache-2.0
 * Reads one message of a conversation, in any API, and tells what a bill for it says about later
 * calls that send it again (prefix.h). The tables in turn.c list the fields and types whose effect
 * is known. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_TURN_H
#define HOLDFAST_EDGE_DIALECT_TURN_H

#include "edge/dialect/dialect.h"

/* A field or type that prevents the saving. */
struct edge_obstacle {
    const char *place; /* Static text, such as "content:". NULL: there is no obstacle. */
    yyjson_val *name;  /* The client's value. It may be NULL, or of any type. */
};

struct edge_turn {
    bool by_model;     /* The model wrote the message. */
    bool instructs;    /* It has the role of a system prompt. */
    bool only_results; /* It has tool results, and nothing else. */
    bool thinking;     /* It has thinking, which a provider may leave out after the user's text. */
    bool unsteady;     /* It may be left out for another reason. */
    bool opaque;       /* Its bytes do not bound its tokens: it has a file, or loads a tool. */
    bool adds_tools;
    unsigned images; /* Inline ones. They have a bound, so they do not make the message opaque. */
    int64_t image_bytes; /* Their base64. */
    bool replaces; /* It may take the place of earlier messages or tools, as a summary does. */
    bool outside;  /* It refers to content elsewhere, or has a type that is not known. */
    struct edge_obstacle obstacle; /* The cause of `outside`, or else an unknown field. */
};

/* `message` may be NULL. The result points into it. */
struct edge_turn edge_turn_read(yyjson_val *message, enum edge_schema schema);

#endif
