/* SPDX-License-Identifier: Apache-2.0
 * What the shapes of an answer share: its tokens, its seals, and the arguments of its calls.
 */
#include "edge/translate/reader.h"

struct tokens reader_tokens(const struct edge_translator *r)
{
    struct proto_units units;
    edge_usage_units(&r->source.meter->usage, &units);
    struct tokens t = {
        .cached = units.n[PROTO_UNIT_cache_read],
        .written = units.n[PROTO_UNIT_cache_write] + units.n[PROTO_UNIT_cache_write_1h],
        .output = edge_units_output(&units),
        .reasoning = units.n[PROTO_UNIT_reasoning],
    };
    t.fresh = edge_units_input(&units) - t.cached - t.written;
    return t;
}

bool reader_has_item(const struct edge_translator *r, enum item_kind kind)
{
    for (size_t i = 0; i < r->n_items; i++)
        if (r->items[i].kind == kind)
            return true;
    return false;
}

struct carried_seal reader_seal(struct item *reasoning)
{
    return (struct carried_seal){reasoning->seal_kind, edge_buf_str(&reasoning->id),
                                 edge_buf_str(&reasoning->seal)};
}

void reader_put_seal(struct edge_writer *w, const char *name, struct item *reasoning)
{
    const struct carried_seal seal = reader_seal(reasoning);
    edge_write(w, ",'%r':", proto_str_of(name));
    carried_put_seal(w, &seal);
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
