/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger which payments are due, and begins their tries. The question also shows whether the
 * ledger accepts the service. So the operator reads of a wrong token before anybody tries to pay.
 */
#include "edge/billing/billing.h"

#include "edge/billing/routes.h"
#include "edge/billing/try.h"
#include "edge/billing/webhook.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

enum {
    TICK_MS = 100,
    ASK_MS = 1000,  /* between two questions, unless more is known to be due */
    TRIES_MAX = 16, /* under way before no due one is taken; these stay in the ledger */
};

static const struct admin_route routes[] = {
    {"/admin/v1/payment/offer", "GET", billing_route_offer},
    {"/admin/v1/payment/start", "POST", billing_route_start},
    {"/admin/v1/payment/check", "POST", billing_route_check},
    {"/admin/v1/payment/portal", "POST", billing_route_portal},
    {EDGE_ADMIN_WEBHOOK, "POST", billing_webhook},
    {0},
};

static void on_due(void *arg, const struct ledger_answer *a)
{
    struct billing *b = arg;
    struct proto_str bytes;
    struct proto_due_row due;
    b->asking = false;
    if (a->outcome != LEDGER_ANSWERED)
        return;
    billing_note(b, a->answer->code);
    while (!b->draining && proto_answer_row(a->answer, &bytes)) {
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        if (b->tries >= TRIES_MAX)
            b->hurry = true;
        else if (proto_due_row_get(&r, &due))
            billing_try_take(b, &due);
    }
}

static bool has_level(const struct billing *b)
{
    return ledger_client_level(b->port->ledger) >= PROTO_LEVEL_BILLING;
}

static void on_level(void *arg, const struct ledger_answer *a)
{
    struct billing *b = arg;
    b->asking = false;
    b->hurry = has_level(b);
    if (a->outcome == LEDGER_ANSWERED && !has_level(b))
        billing_note(b, PROTO_LEVEL_TOO_LOW);
}

/* Any answer tells the level. An older node would not know the query for payments. */
static void on_tick(uv_timer_t *tick)
{
    struct billing *b = tick->data;
    const uint64_t now_ms = uv_now(tick->loop);
    if (b->asking || b->draining || b->tries >= TRIES_MAX || (now_ms < b->ask_at_ms && !b->hurry))
        return;
    struct proto_query query = {.head.kind =
                                    has_level(b) ? PROTO_QUERY_payments_due : PROTO_QUERY_whoami};
    b->hurry = false;
    b->ask_at_ms = now_ms + ASK_MS;
    b->asking = billing_ask(b, &query, has_level(b) ? on_due : on_level, b);
}

int billing_open(struct edge_admin *port, uv_loop_t *loop)
{
    const struct edge_billing_config *config = &port->config->billing;
    port->billing_routes = routes;
    if (!config->enabled)
        return 0;
    struct billing *b = calloc(1, sizeof *b);
    if (b == NULL || stripe_open(&b->stripe, loop, &config->server, &b->secrets) < 0) {
        free(b);
        return -ENOMEM;
    }
    b->port = port;
    b->secrets = config->secrets;
    b->tick.data = b;
    port->billing = b;
    uv_timer_init(loop, &b->tick);
    return uv_timer_start(&b->tick, on_tick, 0, TICK_MS);
}

void billing_adopt(struct edge_admin *port, const struct edge_billing_config *fresh)
{
    struct billing *b = port->billing;
    if (b == NULL || !fresh->enabled)
        return;
    b->secrets = fresh->secrets;
    b->ready = false; /* so the log names the key's mode again */
    b->hurry = true;
}

void billing_drain(struct edge_admin *port)
{
    if (port->billing != NULL)
        port->billing->draining = true;
}

bool billing_is_idle(const struct edge_admin *port)
{
    return port->billing == NULL || port->billing->tries == 0;
}

void billing_close(struct edge_admin *port)
{
    struct billing *b = port->billing;
    if (b == NULL)
        return;
    b->closed = true;
    stripe_close(&b->stripe);
    uv_close((uv_handle_t *)&b->tick, NULL);
}

void billing_free(struct edge_admin *port)
{
    if (port->billing != NULL)
        sodium_memzero(port->billing, sizeof *port->billing);
    free(port->billing);
}
