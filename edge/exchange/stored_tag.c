/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/stored_tag.h"

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <stdlib.h>

void exchange_tag_put(struct proto_text *t, const struct edge_provider *provider, bool has_context)
{
    struct proto_hash hash;
    proto_sha256_of(provider->name, strlen(provider->name), &hash);
    proto_text_put(t, EDGE_STORED_MARK);
    proto_text_hex(t, hash.b + (has_context ? EXCHANGE_TAG_BYTES : 0), EXCHANGE_TAG_BYTES);
}

static bool is_tagged(const char *tail, const struct edge_provider *provider, bool has_context)
{
    char tag[EXCHANGE_TAG_TEXT + 1];
    struct proto_text t = proto_text_over(tag, sizeof tag);
    exchange_tag_put(&t, provider, has_context);
    return tail != NULL && memcmp(tail, tag, EXCHANGE_TAG_TEXT) == 0;
}

bool exchange_id_has_tag(const char *id, const struct edge_provider *provider)
{
    const char *tail = edge_id_tail(proto_str_of(id));
    return is_tagged(tail, provider, false) || is_tagged(tail, provider, true);
}

uint32_t exchange_id_context(struct proto_str id, const struct edge_provider *provider)
{
    uint8_t context[sizeof(uint32_t)];
    const char *tail = edge_id_tail(id);
    if (!is_tagged(tail, provider, true) ||
        !proto_hex_parse((struct proto_str){tail + EXCHANGE_TAG_TEXT, 2 * sizeof context}, context,
                         sizeof context))
        return 0;
    return (uint32_t)base_get_be(context, sizeof context);
}
