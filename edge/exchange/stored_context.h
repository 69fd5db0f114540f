/* SPDX-License-Identifier: Apache-2.0
 * Encodes what is known about a stored response or item, and bounds what a call reads of it.
 *
 * A report counts what one *reader* has read: a model, with the settings that choose what it reads.
 * Another reader may get reasoning that this one has left out, or count an image 30 times as high.
 *
 *   context   | tokens: 22 bits | model: 9 bits | flag |
 *   history   | reasoning: 23 bits | check: 8 bits |
 *
 * A *context* has an upper bound of the tokens for the same reader. The *check* has further bits of
 * the model, which are inverted if the reader has left out earlier turns' reasoning. A *history* has
 * all reasoning tokens of the conversation. Only edges share it (size_notes.h).
 *
 * An id has room for a context alone, and every release must be able to read that. So the tokens in
 * an id are rounded up until their lowest bits are the check. An id without a check, as earlier
 * releases have signed it, counts as that of another reader, except for a chance of 1 in 256.
 *
 * These functions are pure.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_STORED_CONTEXT_H
#define HOLDFAST_EDGE_EXCHANGE_STORED_CONTEXT_H

#include "edge/dialect/dialect.h"

/* This stands for the reasoning of a conversation that has media, or of which a part is unknown.
 * No number then bounds what another reader counts. */
enum { EXCHANGE_OPAQUE = -1 };

struct exchange_reader {
    const struct edge_call *call;
    uint32_t model_bits;
    uint8_t check; /* It is not inverted. */
};

/* What a report has shown about one id. Both numbers are below 2^31, or the table drops them. */
struct exchange_size {
    uint64_t tag;     /* It stands for the id in the table of bills. */
    uint32_t context; /* Its tokens are not rounded. 0: there is no report. */
    uint32_t history; /* 0: it is unknown. */
};

/* What an id stands for, as one reader sees it. */
struct exchange_stored {
    int64_t tokens;    /* for the reader that made it; 0: they have no bound */
    int64_t reasoning; /* of its whole conversation, or EXCHANGE_OPAQUE */
    enum {
        EXCHANGE_SAME_READER, /* The same model reads no more than it did. */
        EXCHANGE_SAME_MODEL,  /* It may read more reasoning. */
        EXCHANGE_UNCHECKED, /* The model's bits match, but there is no check that confirms them. */
        EXCHANGE_ANY_MODEL, /* The tokens are a rough size, which includes all reasoning. */
        EXCHANGE_OTHER_MODEL,
    } match;
};

struct exchange_reader exchange_reader_of(const struct edge_call *call,
                                          const struct edge_route *route);

/* Returns the context for the ids of the reader's answer. `tokens` is 0 if the answer has no bound.
 * `reasoning` is that of its input. 0: the ids get no context. */
uint32_t exchange_context_for_ids(const struct exchange_reader *r, int64_t tokens,
                                  int64_t reasoning);
/* Returns a size without its tag. Its context is 0 if `tokens` is 0 or too high. */
struct exchange_size exchange_size_of(const struct exchange_reader *r, int64_t tokens,
                                      int64_t reasoning);

/* `stated` is the context in the id. */
struct exchange_stored exchange_stored_of(const struct exchange_reader *r, uint32_t stated,
                                          struct exchange_size size);
/* Returns the most tokens of the text that the model has read or written, or 0 if it has no bound. */
int64_t exchange_text_tokens(const struct exchange_stored *s);
/* Returns the most tokens that the reader counts for a whole conversation, or 0 without a bound. */
int64_t exchange_conversation_tokens(const struct exchange_stored *s);
/* Returns the most tokens that the reader counts for one item of it, other than reasoning. */
int64_t exchange_largest_item(const struct exchange_stored *s);
/* Adds the grounding that the interaction with this context could use. */
void exchange_context_add_grounding(uint32_t stated, struct edge_parts *parts);

#endif
