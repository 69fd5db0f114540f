/* SPDX-License-Identifier: Apache-2.0
 * Some providers count a request's input tokens for free. These functions choose such a counter,
 * write its request from the body that the provider gets for the call, and read its response. They
 * do no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_COUNTER_H
#define HOLDFAST_EDGE_DIALECT_COUNTER_H

#include "edge/dialect/dialect.h"

/* A count is no proof, so its bound adds both of these. */
enum { EDGE_COUNT_MARGIN_PERCENT = 2, EDGE_COUNT_MARGIN_TOKENS = 64 };
/* The provider explains its web search to the model. A count may lack these tokens. */
enum { EDGE_COUNT_SEARCH_TOKENS = 8192 };

struct edge_token_counter {
    const char *path;   /* The API's standard path. NULL: the path names the model. */
    const char *action; /* In Gemini's API, this follows the model in the path. */
    /* It takes these fields of the call, and refuses others. NULL: it takes the body in base64, or
     * only its content (counted_content.h). */
    const char *const *fields;
    const char *open, *close; /* The texts around those fields. */
    const char *model_prefix; /* It stands before the model's name. NULL: the body has no model. */
    const char *result;       /* The field of the response that has the count. */
    bool is_partial;          /* It gets only that content, and the other bytes keep their bound. */
    bool of_embeddings;       /* It gets their texts, to which no model adds a prompt. */
    bool refuses_search;      /* It refuses a request with the tool for web search. */
};

/* Returns NULL if the target has no counter, or if a count would not bound the call's input. Call
 * edge_call_fit first. */
const struct edge_token_counter *edge_counter_of(const struct edge_call *call,
                                                 const struct edge_route *route);

/* What a counter does not get, although a model may read it. */
struct edge_unseen {
    int64_t tokens;          /* at most, without stored context and signatures */
    int64_t signature_bytes; /* of Gemini's thought signatures */
};

/* Adds the counter's request to `out`. `body` is the call as the provider gets it, and `model` the
 * provider's name. Returns false if memory runs out, or the body cannot be counted. */
bool edge_counter_write(const struct edge_token_counter *counter, const struct edge_call *call,
                        const char *model, struct proto_str body, struct base_buf *out,
                        struct edge_unseen *unseen);
/* Returns the count with its margin, or 0 if the response has none. */
int64_t edge_counter_read(const struct edge_token_counter *counter, struct proto_str response);
/* Returns the tokens to hold beside a count of `counted` tokens, whose request had `bytes`. */
int64_t edge_unseen_tokens(const struct edge_unseen *unseen, int64_t counted, size_t bytes);

#endif
