/* SPDX-License-Identifier: Apache-2.0
 * Reads a provider's description of a batch: OpenAI's object `batch`, or Anthropic's
 * `message_batch`. This code does no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_REMOTE_H
#define HOLDFAST_EDGE_POLLER_REMOTE_H

#include "proto/types.h"

#include <yyjson.h>

struct poller_remote {
    char id[PROTO_NAME_MAX + 1];
    char output[PROTO_NAME_MAX + 1]; /* This is the id of OpenAI's output file, or "". */
    /* `hold` is the hold id in the batch's metadata, or all zero if there is none. */
    struct proto_uuid hold;
    int64_t created_us;
    /* `lines` counts all requests, and `billed` the answered ones. Each is negative if unknown. */
    int64_t lines, billed;
    bool ended, cancelling;
    bool failed; /* The provider has rejected the whole batch before running any line. */
};

/* Returns whether the text is an id that needs no escaping in a URL path. */
bool poller_is_id(struct proto_str text);
/* These fill `r` from JSON that edge_json_read_answer has parsed. They return false if it does not
 * describe a batch. */
bool poller_remote_of_openai(struct poller_remote *r, yyjson_val *object);
bool poller_remote_of_anthropic(struct poller_remote *r, yyjson_val *object);

#endif
