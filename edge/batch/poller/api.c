/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/api.h"

const struct batch_api batch_openai = {.kind = BATCH_OPENAI,
                                       .path = "/batches",
                                       .dialect = &edge_dialect_chat,
                                       .has_files = true,
                                       .has_metadata = true,
                                       .lines_max = BATCH_FILE_LINES_MAX,
                                       .bytes_max = BATCH_FILE_MAX,
                                       .request = "body",
                                       .result = "response",
                                       .answer = "body",
                                       .after = "after",
                                       .list_object = "list",
                                       .read = poller_remote_of_openai};

const struct batch_api batch_anthropic = {.kind = BATCH_ANTHROPIC,
                                          .path = "/messages/batches",
                                          .dialect = &edge_dialect_messages,
                                          .lines_max = BATCH_INLINE_LINES_MAX,
                                          .bytes_max = BATCH_INLINE_MAX,
                                          .request = "params",
                                          .result = "result",
                                          .answer = "message",
                                          .after = "after_id",
                                          .before = "before_id",
                                          .read = poller_remote_of_anthropic};

const struct edge_dialect *const batch_endpoints[BATCH_ENDPOINTS] = {
    &edge_dialect_messages, &edge_dialect_chat, &edge_dialect_responses, &edge_dialect_embeddings,
    &edge_dialect_completions};

const struct edge_dialect *batch_endpoint_named(struct proto_str name)
{
    for (unsigned i = 0; i < BATCH_ENDPOINTS; i++)
        if (proto_str_eq(name, proto_str_of(batch_endpoints[i]->name)))
            return batch_endpoints[i];
    return NULL;
}

const struct batch_api *batch_api_of(const struct edge_dialect *endpoint)
{
    return endpoint == batch_endpoints[BATCH_ENDPOINT_MESSAGES] ? &batch_anthropic : &batch_openai;
}
