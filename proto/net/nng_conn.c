/* SPDX-License-Identifier: Apache-2.0
 * Turns the news of a socket (nng_socket.h) into the calls of a connection, and keeps its time
 * limits.
 *
 *   dialling -> open -> closed
 *      '------------------^
 */
#include "proto/net/nng_conn.h"

#include "proto/net/conn_maker.h"
#include "proto/net/nng_socket.h"

#include <errno.h>
#include <stdlib.h>

/* This long after the last reply, we look whether the end of the connection came behind it. Each
 * sweep looks again, because the kernel knows only after a round trip. */
enum { LOOK_MS = 20 };

enum state { DIALLING, OPEN, CLOSED };

struct nng_conn {
    struct net_conn_head head;
    struct net_loop *loop;
    struct net_conn_calls calls;
    struct net_conn_maker maker;
    struct net_socket *socket; /* NULL: closed */
    uv_async_t wake;
    uv_timer_t timer; /* runs out at the limit of the dial, and later LOOK_MS after a reply */
    enum state state;
    bool was_open; /* when it ended */
    const char *cause;
};

static struct net_conn *conn_of(struct nng_conn *c)
{
    return (struct net_conn *)c;
}

/* ---- the end ---- */

static void on_wake_closed(uv_handle_t *handle)
{
    struct nng_conn *c = handle->data;
    struct net_loop *l = c->loop;
    if (c->maker.on_end)
        c->maker.on_end(c->maker.ctx, conn_of(c), c->was_open, c->cause);
    if (c->was_open && c->calls.on_closed)
        c->calls.on_closed(c->calls.ctx, conn_of(c), c->cause);
    net_loop_leave(l, &c->head.member);
    free(c);
    net_loop_drop(l);
}

static void on_timer_closed(uv_handle_t *handle)
{
    struct nng_conn *c = handle->data;
    uv_close((uv_handle_t *)&c->wake, on_wake_closed);
}

/* The state changes at once, and the callbacks come later, from the loop. */
static void end(struct nng_conn *c, const char *cause)
{
    if (c->state == CLOSED)
        return;
    c->was_open = c->state == OPEN;
    c->state = CLOSED;
    c->cause = cause;
    if (c->socket)
        net_socket_close(c->socket);
    c->socket = NULL;
    uv_close((uv_handle_t *)&c->timer, on_timer_closed);
}

/* ---- news ---- */

static void on_timer(uv_timer_t *timer);

static void look_soon(struct nng_conn *c)
{
    (void)uv_timer_start(&c->timer, on_timer, LOOK_MS, 0);
}

static void become_open(struct nng_conn *c)
{
    (void)c->maker.on_finished(c->maker.ctx, conn_of(c)); /* A dialer always has a place. */
    c->state = OPEN;
    look_soon(c);
    if (c->calls.on_open)
        c->calls.on_open(c->calls.ctx, conn_of(c));
}

/* Any callback may close the connection. */
static void take_news(struct nng_conn *c)
{
    if (c->state == CLOSED)
        return;
    const struct net_socket_news news = net_socket_take(c->socket);
    if (c->state == DIALLING && news.has_connected && !news.end)
        become_open(c);
    if (c->state == OPEN && news.replies)
        look_soon(c);
    struct net_frame *next;
    for (struct net_frame *f = news.replies; f; f = next) {
        next = f->to;
        if (c->state == OPEN)
            c->calls.on_frame(c->calls.ctx, conn_of(c), f);
        else
            net_frame_free(f);
    }
    if (news.end)
        end(c, news.end);
}

/* The news comes first: a tool's loop may have rested while libnng went on. */
static void check(struct nng_conn *c)
{
    take_news(c);
    if (c->state != OPEN)
        return;
    if (net_socket_is_revoked(c->socket))
        end(c, NET_PEER_REVOKED);
    else if (net_socket_is_gone(c->socket))
        end(c, NET_SOCKET_ENDED);
}

static void on_wake(uv_async_t *wake)
{
    take_news(wake->data);
}

static void on_timer(uv_timer_t *timer)
{
    struct nng_conn *c = timer->data;
    check(c);
    if (c->state != DIALLING)
        return;
    if (net_socket_has_begun(c->socket))
        end(c, NET_HANDSHAKE_TOO_LONG);
    else
        end(c, uv_strerror(UV_ETIMEDOUT));
}

/* ---- the loop's calls ---- */

static void on_sweep(struct net_member *m, uint64_t now_ms)
{
    (void)now_ms;
    check((struct nng_conn *)m);
}

static void on_loop_close(struct net_member *m)
{
    struct nng_conn *c = (struct nng_conn *)m;
    c->maker.on_end = NULL;
    end(c, "closed by us");
}

/* ---- the kind's calls ---- */

static struct net_conn *dial(struct net_loop *l, const struct net_conn_config *config,
                             const char *server_name, const struct sockaddr *to,
                             struct net_conn_maker maker)
{
    static const struct net_member_calls calls = {.sweep = on_sweep, .close = on_loop_close};
    struct nng_conn *c = malloc(sizeof *c);
    if (!c)
        return NULL;
    *c =
        (struct nng_conn){.head.kind = &net_nng, .loop = l, .calls = config->calls, .maker = maker};
    if (uv_async_init(net_loop_uv(l), &c->wake, on_wake) != 0) {
        free(c);
        return NULL;
    }
    (void)uv_timer_init(net_loop_uv(l), &c->timer); /* These two cannot fail. */
    (void)uv_timer_start(&c->timer, on_timer, NET_NNG_DIAL_LIMIT_MS, 0);
    c->wake.data = c;
    c->timer.data = c;
    net_loop_join(l, &c->head.member, &calls);
    net_loop_hold(l);
    c->socket = net_socket_dial(config, server_name, to, &c->wake);
    if (!c->socket)
        end(c, "no memory, descriptor or thread is left");
    return conn_of(c);
}

static bool is_open(const struct net_conn *conn)
{
    return ((const struct nng_conn *)conn)->state == OPEN;
}

static int send_frame(struct net_conn *conn, struct net_frame *f)
{
    if (!is_open(conn))
        return -ENOTCONN;
    return net_socket_send(((struct nng_conn *)conn)->socket, f);
}

static void close_conn(struct net_conn *conn, const char *cause)
{
    end((struct nng_conn *)conn, cause);
}

const struct net_conn_kind net_nng = {
    .dial = dial, .is_open = is_open, .send = send_frame, .close = close_conn};
