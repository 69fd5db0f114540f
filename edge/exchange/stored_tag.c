/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/stored_tag.h"

#include "proto/hash.h"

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
    char digits[2 * sizeof(uint32_t) + 1] = "";
    const char *tail = edge_id_tail(id);
    if (is_tagged(tail, provider, true))
        memcpy(digits, tail + EXCHANGE_TAG_TEXT, sizeof digits - 1);
    return (uint32_t)strtoul(digits, NULL, 16);
}
