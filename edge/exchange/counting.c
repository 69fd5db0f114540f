/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/counting.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/forward.h"

enum { BODY_COPIES = 3 }; /* The body's pieces are joined, perhaps parsed, and written again. */

static bool begin(struct edge_exchange *x)
{
    const size_t needed = http_claim_bytes(&x->room.claim) + BODY_COPIES * exchange_body_bytes(x);
    if (x->ctx->memory->scarce && !http_claim_fits(&x->room.claim, needed))
        return false;
    return exchange_counter_begin(&x->counter, &x->request, uv_now(x->ctx->loop));
}

/* Returns the forwarded body, which may be in `joined`. It is empty if memory runs out. */
static struct proto_str forwarded_body(struct edge_exchange *x, struct base_buf *joined)
{
    for (size_t i = 0; i < x->pieces.n; i++)
        if (base_buf_add(joined, x->pieces.list[i].iov_base, x->pieces.list[i].iov_len) < 0)
            return proto_str_of("");
    if (x->pieces.list != NULL)
        return edge_buf_str(joined);
    if (base_buf_len(&x->forwarded) > 0)
        return edge_buf_str(&x->forwarded);
    return (struct proto_str){x->request.call.body, (uint32_t)x->request.call.body_len};
}

static bool write_request(struct edge_exchange *x, struct edge_scanner *scanner)
{
    struct base_buf joined = {0};
    (void)scanner;
    const struct proto_str body = forwarded_body(x, &joined);
    const int64_t stored_tokens = edge_bound_beside_count(&x->money.bound, &x->request.call);
    const bool ok =
        body.n > 0 && exchange_counter_write(&x->counter, &x->request, body, stored_tokens);
    base_buf_close(&joined);
    return ok;
}

static bool send_request(struct edge_exchange *x)
{
    struct exchange_header_lines lines;
    struct fetch_request request = {.fields = {"Content-Type: application/json"}};
    exchange_pass_headers(x, &request, &lines);
    if (!exchange_counter_send(&x->counter, x->ctx->fetcher, &x->request, &request))
        return false;
    exchange_count_room(x);
    return true;
}

static enum exchange_state written(struct edge_exchange *x, bool ok)
{
    if (!ok || x->client_gone || x->plan.ended || !send_request(x))
        return exchange_give_up(x);
    return EX_COUNT;
}

enum exchange_state exchange_count(struct edge_exchange *x)
{
    if (!begin(x))
        return exchange_give_up(x);
    return exchange_aside(x, exchange_body_bytes(x), write_request, written);
}

enum exchange_state exchange_count_again(struct edge_exchange *x)
{
    x->until_ms = 0;
    return written(x, true);
}

bool exchange_count_late(struct edge_exchange *x)
{
    if (begin(x) && write_request(x, NULL) && send_request(x))
        return true;
    exchange_counter_close(&x->counter);
    return false;
}

/* A provider that drops calls may have a counter that hangs, and a failover follows the charge. Only
 * a count that tells the whole input is worth a long wait of the client. */
uint64_t exchange_count_due_ms(const struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    if (x->client_gone || edge_count_tells_all(&t))
        return 0;
    return uv_now(x->ctx->loop) + EXCHANGE_COUNT_BRIEF_MS;
}
