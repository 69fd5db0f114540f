/* SPDX-License-Identifier: Apache-2.0
 * A running call ends soon after its key was revoked or stopped, or its org was paused (F21, F38). An
 * extend is refused then. But not every hold grows, so the ledger is also asked: once in ASK_MS for
 * each key with running calls.
 */
#include "edge/exchange/permit.h"

#include "edge/dialect/identity.h"
#include "edge/exchange/exchange_state.h"
#include "proto/base/bytes.h"

#include <stdlib.h>

enum { ASK_MS = 9000, ANSWER_MS = 5000 };

struct question {
    struct edge_context *ctx;
    struct proto_hash cred;
};

static bool has_key(const struct edge_exchange *x, const struct proto_hash *cred)
{
    return memcmp(&x->request.cred, cred, sizeof *cred) == 0;
}

/* Why the key's calls must end; PROTO_OK: they may go on, or it is not known. */
static unsigned verdict(const struct ledger_answer *a)
{
    struct edge_error error;
    struct proto_identity who;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL)
        return PROTO_OK;
    if (a->answer->code == PROTO_KEY_REVOKED || a->answer->code == PROTO_KEY_STOPPED ||
        a->answer->code == PROTO_KEY_BLOCKED)
        return a->answer->code;
    return edge_identity_read(a, &who, &error) && who.paused ? PROTO_PAUSED : PROTO_OK;
}

static void on_answer(void *arg, const struct ledger_answer *a)
{
    struct question *q = arg;
    struct edge_exchange *x;
    unsigned code = verdict(a);
    if (code != PROTO_OK)
        TAILQ_FOREACH(x, &q->ctx->exchanges, entry)
        {
            if (has_key(x, &q->cred)) {
                x->permit.barred = code;
                x->permit.stop = (uint8_t)a->answer->next;
                x->permit.index = a->index;
            }
        }
    free(q);
}

/* One question counts for all calls of the key. */
static bool take_turn(struct edge_exchange *x, uint64_t now_ms)
{
    struct proto_uuid cred;
    memcpy(cred.b, x->request.cred.b, sizeof cred.b);
    struct edge_permit *last = &x->ctx->permits[base_get_be(cred.b, 4) % EDGE_PERMITS];
    const bool due = !proto_uuid_eq(&last->cred, &cred) || now_ms - last->asked_ms >= ASK_MS;
    if (due)
        *last = (struct edge_permit){cred, now_ms};
    x->permit.asked_ms = last->asked_ms;
    return due;
}

void exchange_ask_permit(struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (now_ms - x->permit.asked_ms < ASK_MS || !take_turn(x, now_ms))
        return;
    struct question *q = malloc(sizeof *q);
    struct proto_query query = {.head = {.kind = PROTO_QUERY_whoami, .cred = x->request.cred}};
    if (q == NULL)
        return;
    *q = (struct question){x->ctx, x->request.cred};
    if (ledger_client_query(x->ctx->ledger, &query, false, ANSWER_MS, on_answer, q) < 0)
        free(q);
}
