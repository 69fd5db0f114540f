/* SPDX-License-Identifier: Apache-2.0
 * The prefixes of a request: its tools and settings with its first message, its first two messages,
 * and so on. Clients send a whole conversation again in each turn, so a prefix comes back, and what
 * a provider has billed for it is known (edge/cost/billed.h). Pure.
 *
 * Only members whose effect on the input is known take part: a request with any other one has no
 * prefixes. Neither has one with content that does not stand in it, such as an image by its URL.
 * `cache_control` moves from turn to turn, and is left out.
 */
#ifndef HOLDFAST_EDGE_DIALECT_PREFIX_H
#define HOLDFAST_EDGE_DIALECT_PREFIX_H

#include "edge/dialect/dialect.h"

enum { EDGE_PREFIX_POWERS = 16 };

struct edge_prefix {
    uint64_t tag; /* stands for the prefix; nobody without the key can make two that are alike */
    int64_t size; /* a token a byte of its text, and what providers add to each message */
    /* Bytes of messages that may count now and not later, or the other way: a model's thinking. They
     * are to be added to whatever is known of the prefix. */
    int64_t unsteady;
    bool opaque;  /* its last message has data that `size` does not bound: an image, a file */
    bool outside; /* its last message refers to content elsewhere: the request has no prefixes */
    /* private */
    uint64_t powers[EDGE_PREFIX_POWERS]; /* of a point; the tag is a polynomial there: prefix.c */
    yyjson_arr_iter messages;
};

/* Begins with the prefix before the first message. key: made of a secret, and of all else that two
 * requests must have in common to count alike: the API, the model. The call must be open. False:
 * the request has no prefixes. */
bool edge_prefix_first(struct edge_prefix *p, const struct edge_call *call,
                       const struct proto_hash *key);
/* Goes on to the prefix with one more message. False: there is none, or `outside` is set. */
bool edge_prefix_next(struct edge_prefix *p);

#endif
