/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/request_id.h"

#include "edge/exchange/exchange_state.h"
#include "proto/message/request_id.h"
#include "proto/text/printed.h"

static uint64_t provider_hash(const struct edge_exchange *x)
{
    return proto_request_hash(proto_str_of(x->reply.request_id));
}

const char *exchange_give_request_id(struct edge_exchange *x, const char *hold)
{
    if (x->reply.request_id[0] != '\0') {
        x->head.request = provider_hash(x);
        return x->reply.request_id;
    }
    x->head.hold = x->reserve.id;
    return proto_uuid_none(&x->reserve.id) ? NULL : hold;
}

uint64_t exchange_request_hash(const struct edge_exchange *x)
{
    if (ledger_client_level(x->ctx->ledger) < PROTO_LEVEL_REQUEST_IDS)
        return 0;
    if (!x->head.sent)
        return provider_hash(x);
    if (proto_uuid_none(&x->head.hold) || proto_uuid_eq(&x->head.hold, &x->reserve.id))
        return x->head.request;
    const struct proto_printed earlier = proto_uuid_string(&x->head.hold);
    return proto_request_hash(proto_str_of(earlier.text));
}
