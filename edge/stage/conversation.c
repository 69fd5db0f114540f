/* SPDX-License-Identifier: Apache-2.0
 * Which conversation a call belongs to. Each target has its own prompt cache, so all turns should go
 * to the same target (F29).
 */
#include "edge/stage/stage.h"

#include "proto/base/bytes.h"
#include "proto/base/random.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

/* False: the text is empty. */
static bool add(struct proto_sha256 *h, struct proto_str text)
{
    if (text.n > 0)
        proto_sha256_add(h, text.p, text.n);
    return text.n > 0;
}

/* Only its texts count: clients move `cache_control`, and turn a string into a list of parts. */
static bool add_content(struct proto_sha256 *h, yyjson_val *content)
{
    bool any = add(h, edge_json_str(content));
    JSON_EACH_ITEM (part, content)
        any |= add(h, edge_json_str(yyjson_obj_get(part, "text")));
    return any;
}

/* The user's first text. A system prompt is the same for many conversations. */
static bool add_opening(struct proto_sha256 *h, const struct edge_call *call)
{
    yyjson_val *turns = yyjson_obj_get(call->root, call->dialect->turns);
    JSON_EACH_ITEM (turn, turns)
        if (yyjson_equals_str(yyjson_obj_get(turn, "role"), "user") &&
            (add_content(h, yyjson_obj_get(turn, "content")) ||
             add_content(h, yyjson_obj_get(turn, "parts"))))
            return true;
    return add(h, edge_json_str(turns));
}

uint64_t edge_conversation_of(const struct edge_request *r)
{
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, r->cred.b, sizeof r->cred.b);
    if (!add(&h, edge_json_str(yyjson_obj_get(r->call.root, "prompt_cache_key"))) &&
        !add(&h, proto_str_of(r->session)) && !add_opening(&h, &r->call))
        return 0;
    proto_sha256_out(&h, &hash);
    return base_get_le(hash.b, sizeof(uint64_t));
}

bool edge_conversation_read(struct edge_request *r, struct edge_error *error)
{
    (void)error;
    if (!r->targets->weighs)
        return true;
    r->conversation = edge_conversation_of(r);
    if (r->conversation == 0)
        base_random(&r->conversation, sizeof r->conversation);
    return true;
}
