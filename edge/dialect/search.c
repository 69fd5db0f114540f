/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/alpha/search: the web search of Codex, which is a request of its own with the newer models.
 *
 * OpenAI documents neither this API nor its price, and an answer reports no usage. So each query is
 * charged at the model's price of a search, as an estimate.
 */
#include "edge/dialect/openai.h"
#include "proto/text/each.h"

#include <sys/param.h>

static const struct edge_cost_member members[] = {
    {"model", EDGE_COST_READ}, {"commands", EDGE_COST_READ}, {"input", EDGE_COST_READ},
    EDGE_GATEWAY_MEMBERS,      {NULL, EDGE_COST_READ},
};

/* Each item of a command is a query, unless the command only reads a page. */
static int64_t queries_of(yyjson_val *commands)
{
    static const char *const reads[] = {"open", "click", "find", "screenshot", NULL};
    int64_t queries = 0;
    JSON_EACH_FIELD (name, items, commands) {
        if (!edge_json_among(name, reads))
            queries += (int64_t)yyjson_arr_size(items);
    }
    return queries;
}

/* Other items, and files, could name what the provider keeps for its account, which all orgs share. */
static bool read_message(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    static const char *const types[] = {"message", "agent_message", NULL};
    if (!edge_body_object(call, item, "input", EDGE_JSON_MEMBERS_MAX, error))
        return false;
    if (!edge_json_among(yyjson_obj_get(item, "type"), types))
        return edge_error_of_request(error, "input", "not_served",
                                     "The 'input' of a search may have only messages.");
    JSON_EACH_ITEM (part, yyjson_obj_get(item, "content")) {
        if (!edge_body_object(call, part, "input", EDGE_JSON_MEMBERS_MAX, error) ||
            !edge_body_own(part, "file_id", error))
            return false;
    }
    return true;
}

static bool read_search(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    call->pieces = MAX(1, queries_of(yyjson_obj_get(call->root, "commands")));
    call->counted_pieces = call->pieces;
    return edge_openai_read(call, error) &&
           (!yyjson_is_arr(input) || edge_body_each(call, input, read_message, error));
}

static const struct edge_media media = {PROTO_UNIT_web_search, PROTO_UNIT_web_search, NULL, "",
                                        true};

const struct edge_dialect edge_dialect_search = {
    EDGE_OPENAI_HTTP,
    .path = "/v1/alpha/search",
    .upstream_path = "/alpha/search",
    .cost_members = members,
    .media = &media,
    .read = read_search,
    .event = edge_openai_event,
    .answer = edge_openai_answer,
};
