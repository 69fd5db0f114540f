/* SPDX-License-Identifier: Apache-2.0
 * What both shapes of a chat's answer need: its tokens, and the arguments of its calls.
 */
#include "edge/dialect/unsigned.h"
#include "edge/translate/reader.h"

struct tokens reader_tokens(const struct edge_chat_reader *r)
{
    struct proto_units units;
    edge_usage_units(r->source.usage, &units);
    struct tokens t = {
        .cached = units.n[PROTO_UNIT_cache_read],
        .written = units.n[PROTO_UNIT_cache_write] + units.n[PROTO_UNIT_cache_write_1h],
        .output = edge_units_output(&units),
        .reasoning = units.n[PROTO_UNIT_reasoning],
    };
    t.fresh = edge_units_input(&units) - t.cached - t.written;
    return t;
}

struct proto_str reader_seal(struct item *reasoning)
{
    if (base_buf_len(&reasoning->seal) == 0)
        return proto_str_of(EDGE_UNSIGNED);
    return edge_buf_str(&reasoning->seal);
}

yyjson_doc *reader_arguments(struct item *call)
{
    yyjson_doc *doc = edge_json_parse(base_buf_at(&call->text), base_buf_len(&call->text));
    if (yyjson_is_obj(yyjson_doc_get_root(doc)))
        return doc;
    yyjson_doc_free(doc);
    return NULL;
}

void reader_put_arguments(struct edge_writer *w, struct item *call)
{
    yyjson_doc *doc = reader_arguments(call);
    if (doc != NULL)
        edge_write(w, "%v", yyjson_doc_get_root(doc));
    else
        edge_write(w, "{'INVALID_JSON':%s}", edge_buf_str(&call->text));
    yyjson_doc_free(doc);
}
