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

#include "edge/dialect/turn.h"

enum { EDGE_PREFIX_POWERS = 16 };

struct edge_prefix {
    uint64_t tag; /* stands for the prefix; nobody without the key can make two that are alike */
    int64_t size; /* Its bytes without escapes, and what providers add to each message. */
    /* Bytes of messages that may count in one call and not in another, such as a model's thinking.
     * They are not part of `size`. */
    int64_t unsteady;
    int64_t shown; /* The part of `unsteady` that is billed if the request ends with this prefix. */
    struct edge_turn last; /* Its last message. If that is `outside`, the request has no prefixes. */
    struct edge_obstacle obstacle; /* The last one so far. */
    /* Its last message changes how the model reads earlier ones, so the provider's cache misses. */
    bool rewrites;
    size_t blocks; /* Its messages, tool calls and blocks of content, also of the system prompt. */
    size_t marked; /* Its last cache mark is on this one of them, counted from 1; 0: it has none. */
    /* private */
    enum edge_schema schema;
    bool keeps_thinking;
    int64_t unanswered; /* Bytes of thinking that no tool result has followed yet. */
    uint64_t powers[EDGE_PREFIX_POWERS]; /* of a point; the tag is a polynomial there: prefix.c */
    yyjson_arr_iter messages;
};

/* Begins with the prefix before the first message. key: made of a secret, and of all else that two
 * requests must have in common to count alike: the API, the model. The call must be open. False:
 * the request has no prefixes. */
bool edge_prefix_first(struct edge_prefix *p, const struct edge_call *call,
                       const struct proto_hash *key);
/* Adds to the first prefix a setting that is not in the body, such as a header. */
void edge_prefix_add_setting(struct edge_prefix *p, const void *bytes, size_t n);
/* Returns a tag for all that can choose the provider's cache or turn it off, and is in no prefix: some
 * fields of the request, and the `headers` that the provider gets, which end with NULL. If the
 * provider chooses_hosts, any field can choose one of them, and so its cache. `p` gives the key. */
uint64_t edge_prefix_steering(const struct edge_prefix *p, const struct edge_call *call,
                              const char *const *headers, bool chooses_hosts);
/* Goes on to the prefix with one more message. False: there is none, or last.outside is set. */
bool edge_prefix_next(struct edge_prefix *p);
/* Returns the most tokens of the messages that follow the first `known` ones: one for each byte of
 * their JSON, and what providers add to each message. Images are left out. None may be `opaque`. */
int64_t edge_prefix_rest(const struct edge_call *call, size_t known);
/* Returns whether a field of a request is known not to change its input. */
bool edge_prefix_ignores(yyjson_val *name);

#endif
