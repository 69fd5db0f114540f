/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/blocking_client.h"

#include "proto/base/check.h"
#include "proto/net/dialer.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum { QUEUE_MAX = 16 * 1024 * 1024, CANCEL_POLL_MS = 100 };

struct net_blocking_client {
    uv_loop_t uv;
    uv_timer_t limit, poll;
    const atomic_bool *cancelled;
    struct net_loop *loop;
    struct net_tls *tls;
    struct net_dialer *dialer;
    struct net_frame *request; /* until it is sent */
    struct net_frame *reply;
    uint32_t tag;
    bool sent, lost;
};

static void send_request(struct net_blocking_client *c, struct net_conn *conn)
{
    struct net_frame *f = c->request;
    c->request = NULL;
    c->sent = true;
    if (net_conn_send(conn, f) != 0) {
        net_frame_free(f);
        c->lost = true;
    }
}

static void on_open(void *ctx, struct net_conn *conn)
{
    struct net_blocking_client *c = ctx;
    if (c->request)
        send_request(c, conn);
}

static void on_frame(void *ctx, struct net_conn *conn, struct net_frame *f)
{
    struct net_blocking_client *c = ctx;
    (void)conn;
    if (c->sent && !c->reply && f->tag == c->tag)
        c->reply = f;
    else
        net_frame_free(f); /* of a request that has timed out */
}

static void on_closed(void *ctx, struct net_conn *conn, const char *cause)
{
    struct net_blocking_client *c = ctx;
    (void)conn;
    (void)cause;
    c->lost = c->sent;
}

static void on_limit(uv_timer_t *timer)
{
    (void)timer; /* it only makes uv_run return */
}

static void on_poll(uv_timer_t *timer)
{
    struct net_blocking_client *c = timer->data;
    if (*c->cancelled)
        (void)uv_timer_stop(&c->limit);
}

void net_blocking_client_cancel_by(struct net_blocking_client *c, const atomic_bool *flag)
{
    c->cancelled = flag;
    c->poll.data = c;
    (void)uv_timer_start(&c->poll, on_poll, CANCEL_POLL_MS, CANCEL_POLL_MS);
}

int net_blocking_client_ask(struct net_blocking_client *c, struct net_frame *request,
                            unsigned timeout_ms, struct net_frame **reply, char error[256])
{
    struct net_conn *conn = net_dialer_conn(c->dialer);
    c->tag = (c->tag + 1) | NET_TAG_ASKS;
    c->sent = c->lost = false;
    c->reply = NULL;
    c->request = request;
    request->tag = c->tag;
    uv_update_time(&c->uv);
    (void)uv_timer_start(&c->limit, on_limit, timeout_ms, 0);
    if (conn)
        send_request(c, conn);
    while (!c->reply && !c->lost && uv_is_active((uv_handle_t *)&c->limit))
        (void)uv_run(&c->uv, UV_RUN_ONCE);
    (void)uv_timer_stop(&c->limit);
    net_frame_free(c->request);
    c->request = NULL;
    *reply = c->reply;
    if (c->reply)
        return 0;
    (void)snprintf(error, 256, "%s",
                   c->lost   ? "the connection was lost"
                   : c->sent ? "no answer in time"
                             : net_dialer_cause(c->dialer));
    return c->lost ? -ECONNRESET : -ETIMEDOUT;
}

static int open_dialer(struct net_blocking_client *c,
                       const struct net_blocking_client_config *config, char error[256])
{
    int rv = net_tls_load(&c->tls, &config->tls, error);
    if (rv != 0)
        return rv;
    const struct net_dialer_config dialer = {.address = config->address,
                                             .server_name = config->server_name,
                                             .conn = {.tls = c->tls,
                                                      .pattern = config->pattern,
                                                      .frame_max = config->frame_max,
                                                      .queue_max = QUEUE_MAX,
                                                      .calls = {c, on_open, on_frame, on_closed}}};
    rv = net_dialer_new(&c->dialer, c->loop, &dialer, error);
    if (rv == 0 && config->announced)
        net_dialer_announce(c->dialer, config->announced);
    return rv;
}

int net_blocking_client_new(struct net_blocking_client **out,
                            const struct net_blocking_client_config *config, char error[256])
{
    struct net_blocking_client *c = calloc(1, sizeof *c);
    if (!c || uv_loop_init(&c->uv) != 0 || net_loop_new(&c->loop, &c->uv) != 0) {
        free(c);
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    (void)uv_timer_init(&c->uv, &c->limit); /* cannot fail */
    (void)uv_timer_init(&c->uv, &c->poll);
    int rv = open_dialer(c, config, error);
    if (rv != 0)
        net_blocking_client_free(c);
    else
        *out = c;
    return rv;
}

void net_blocking_client_free(struct net_blocking_client *c)
{
    if (!c)
        return;
    net_loop_close(c->loop, NULL, NULL);
    uv_close((uv_handle_t *)&c->limit, NULL);
    uv_close((uv_handle_t *)&c->poll, NULL);
    (void)uv_run(&c->uv, UV_RUN_DEFAULT);
    CHECK(uv_loop_close(&c->uv) == 0);
    net_tls_free(c->tls);
    free(c);
}
