/* SPDX-License-Identifier: Apache-2.0
 * What a provider says about a batch: OpenAI's object `batch`, or Anthropic's `message_batch`.
 * Pure; any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_REMOTE_H
#define HOLDFAST_EDGE_POLLER_REMOTE_H

#include "proto/types.h"

#include <yyjson.h>

struct poller_remote {
    char id[PROTO_NAME_MAX + 1];
    char output[PROTO_NAME_MAX + 1]; /* OpenAI's file with the answers; "": none */
    struct proto_uuid hold;          /* of its metadata; none: it names none */
    int64_t created_us;
    int64_t lines, billed; /* all requests; those that were answered. Negative: it does not say */
    bool ended, cancelling;
    bool failed; /* as a whole, before any line was worked on */
};

/* Whether the text can stand in a path as it is. */
bool poller_is_id(struct proto_str text);
/* The value is one of edge_json_read_answer. False: it is no such object. */
bool poller_remote_of_openai(struct poller_remote *r, yyjson_val *object);
bool poller_remote_of_anthropic(struct poller_remote *r, yyjson_val *object);

#endif
