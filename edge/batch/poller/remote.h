/* SPDX-License-Identifier: Apache-2.0
 * Reads a provider's description of a batch: OpenAI's object `batch`, or Anthropic's
 * `message_batch`. This code does no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_REMOTE_H
#define HOLDFAST_EDGE_POLLER_REMOTE_H

#include "proto/base/types.h"

#include <yyjson.h>

struct poller_remote {
    char id[PROTO_NAME_MAX + 1];
    char output[PROTO_NAME_MAX + 1]; /* This is the id of OpenAI's output file, or "". */
    char errors[PROTO_NAME_MAX + 1]; /* This is the id of its file of failed lines, or "". */
    /* `hold` is the id of the ledger hold that pays for the batch, as the edge has stored it in the
     * batch's metadata. It is all zero if the metadata has no such id. */
    struct proto_uuid hold;
    int64_t created_us;
    /* `lines` counts all requests, and `billed` the answered ones. Each is negative if unknown. */
    int64_t lines, billed;
    bool ended, cancelling;
    bool failed; /* The provider has rejected the whole batch before running any request. */
};

/* Returns whether the text is an id that needs no escaping in a URL path. */
bool poller_is_id(struct proto_str text);
/* Fills *r from OpenAI's `batch` object, which edge_json_read_answer must have parsed. Returns
 * false if `object` does not describe a batch. */
bool poller_remote_of_openai(struct poller_remote *r, yyjson_val *object);
/* Works like poller_remote_of_openai, for Anthropic's `message_batch` object. */
bool poller_remote_of_anthropic(struct poller_remote *r, yyjson_val *object);

#endif
