/* SPDX-License-Identifier: Apache-2.0
 * POST /v2/rerank, /v1/rerank and /rerank: Cohere's API, which Jina, vLLM and llama.cpp serve, too. The
 * model reads the query once with each document.
 *
 * Cohere bills search units, which are charged as requests. A unit is 100 chunks. A document that has
 * more than 500 tokens together with the query is cut into several chunks. The others bill tokens.
 */
#include "edge/dialect/compat.h"
#include "edge/dialect/openai.h"
#include "proto/text/each.h"

#include <sys/param.h>

enum {
    UNIT_CHUNKS = 100,
    CHUNK_TOKENS = 500,
    CHUNK_ROOM_MIN = CHUNK_TOKENS / 4, /* for the document, however long the query is */
    PAIR_TOKENS = 128,                 /* of the template around a query and a document */
};

/* Other members cost nothing beyond their bytes. */
static const struct edge_cost_member members[] = {
    {"model", EDGE_COST_READ},
    {"query", EDGE_COST_READ},
    {"documents", EDGE_COST_READ},
    {"user", EDGE_COST_READ},
    {"top_n", EDGE_COST_FREE},
    {"rank_fields", EDGE_COST_FREE},
    {"return_documents", EDGE_COST_FREE},
    {"max_tokens_per_doc", EDGE_COST_FREE},
    {"max_chunks_per_doc", EDGE_COST_FREE},
    {"priority", EDGE_COST_FREE},
    {"texts", EDGE_COST_UNBOUNDED},         /* llama.cpp's other name for the documents */
    {"chat_template", EDGE_COST_UNBOUNDED}, /* it can repeat them */
    EDGE_GATEWAY_MEMBERS,
    {NULL, EDGE_COST_READ},
};

/* At most: one for each byte. An object counts with all its members. */
static int64_t tokens_of(const struct edge_call *call, yyjson_val *value, struct edge_span span)
{
    const size_t n = span.end - span.at;
    return (int64_t)(yyjson_is_str(value) ? yyjson_get_len(value) : n) +
           edge_compat_growth(call->body + span.at, n);
}

/* Jina and vLLM also take images and videos, by their address. */
static bool is_text(yyjson_val *value)
{
    return yyjson_is_str(value) ||
           (yyjson_is_obj(value) && yyjson_obj_get(value, "image") == NULL &&
            !yyjson_is_ctn(yyjson_obj_get(value, "content")));
}

static int64_t chunks_of(int64_t query, int64_t document)
{
    const int64_t room = MAX(CHUNK_TOKENS - query, CHUNK_ROOM_MIN);
    return query + document <= CHUNK_TOKENS ? 1 : (query + document + room - 1) / room;
}

static bool read_documents(struct edge_call *call, yyjson_val *query, yyjson_val *documents,
                           struct edge_error *error)
{
    struct edge_members places;
    const size_t n = yyjson_arr_size(documents);
    int64_t chunks = 0;
    if (!edge_members_find(call->body, call->body_len, 0, &places))
        return edge_error_of_request(error, NULL, "invalid_json", "The body has too many members.");
    const int64_t asked = tokens_of(call, query, places.value[edge_member_of(call->root, "query")]);
    const struct edge_span all = places.value[edge_member_of(call->root, "documents")];
    struct edge_span item = {all.at, all.at};
    JSON_EACH_ITEM (document, documents) {
        item = edge_item_next(call->body, call->body_len, item.end);
        chunks += chunks_of(asked, tokens_of(call, document, item));
        if (!is_text(document))
            call->parts.unbounded = "a document that is not text";
        if (!edge_body_object(call, document, "documents", EDGE_JSON_MEMBERS_MAX, error))
            return false;
    }
    call->pieces = call->counted_pieces = (chunks + UNIT_CHUNKS - 1) / UNIT_CHUNKS;
    /* Any member beside the documents may be a part of each pair, as vLLM's instruction is. */
    const int64_t shared = (int64_t)(call->body_len - (all.end - all.at)) + call->parts.longer -
                           edge_compat_growth(call->body + all.at, all.end - all.at);
    call->parts.tokens += (int64_t)n * PAIR_TOKENS + (int64_t)(n - 1) * shared;
    if (call->parts.tokens > EDGE_TOKENS_MAX)
        return edge_error_of_request(error, "documents", "invalid_value",
                                     "The query is too long for so many documents: the limit is %d "
                                     "bytes for all pairs.",
                                     EDGE_TOKENS_MAX);
    return true;
}

static bool read_rerank(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *query = yyjson_obj_get(call->root, "query");
    yyjson_val *documents = yyjson_obj_get(call->root, "documents");
    if (!yyjson_is_str(query) && !yyjson_is_obj(query))
        return edge_error_of_request(error, "query", "missing_required_parameter",
                                     "'query' must be a string.");
    if (yyjson_arr_size(documents) == 0)
        return edge_error_of_request(error, "documents", "missing_required_parameter",
                                     "'documents' must be an array that is not empty.");
    if (!yyjson_is_str(query))
        call->parts.unbounded = "a query that is not text";
    return edge_openai_read(call, error) && read_documents(call, query, documents, error);
}

/* `user` is for the edge: the API has no such member, and Cohere refuses what it does not know. */
static void edit_rerank(const struct edge_call *call, const struct edge_route *route,
                        int64_t max_output, const struct edge_members *places,
                        struct edge_edits *edits)
{
    const int user = edge_member_of(call->root, "user");
    (void)route, (void)max_output;
    if (user >= 0)
        edge_body_edit_remove(places, user, edge_body_kept(call), edits);
}

static void meter_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                         size_t n)
{
    int64_t units;
    yyjson_doc *doc = edge_json_read_answer(body, n);
    yyjson_val *root = yyjson_doc_get_root(doc), *meta = yyjson_obj_get(root, "meta");
    yyjson_val *billed = yyjson_obj_get(meta, "billed_units");
    (void)call;
    if (edge_json_number_up(yyjson_obj_get(billed, "search_units"), &units))
        meter->pieces = MIN(units, EDGE_TOKENS_MAX);
    (void)(edge_usage_read(&meter->usage, yyjson_obj_get(root, "usage")) ||
           edge_usage_read(&meter->usage, billed) ||
           edge_usage_read(&meter->usage, yyjson_obj_get(meta, "tokens")));
    meter->failed |= edge_json_given(yyjson_obj_get(root, "error"));
    yyjson_doc_free(doc);
}

static const struct edge_media media = {PROTO_UNIT_request, PROTO_UNIT_input, NULL, "", true};

#define RERANK                                                                                     \
    EDGE_OPENAI_HTTP, .upstream_path = "/rerank", .cost_members = members, .media = &media,        \
        .read = read_rerank, .edit = edit_rerank, .event = edge_openai_event,                      \
        .answer = meter_answer

const struct edge_dialect edge_dialect_rerank_v2 = {RERANK, .path = "/v2/rerank"};
const struct edge_dialect edge_dialect_rerank_v1 = {RERANK, .path = "/v1/rerank"};
const struct edge_dialect edge_dialect_rerank = {RERANK, .path = "/rerank"};
