/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/listener.h"

#include "proto/base/clock.h"
#include "proto/base/conf.h"
#include "proto/base/log.h"
#include "proto/base/loopback.h"
#include "proto/net/client_cert.h"
#include "proto/net/conn_maker.h"
#include "proto/net/handshakes.h"
#include "proto/net/loop_member.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { BACKLOG = 512 };

struct net_listener {
    struct net_member member;
    struct net_loop *loop;
    struct net_listener_config config;
    uv_tcp_t *tcp;
    struct in6_addr bound; /* the address of `tcp` */
    uv_getaddrinfo_t resolve;
    uint64_t resolve_ms; /* when to resolve the name again; UINT64_MAX: not now */
    uv_timer_t rest;   /* runs while handshakes rest */
    uv_timer_t accept; /* runs from the first connection taken until more may be */
    bool closing;
    unsigned conns; /* open */
    struct net_handshakes handshakes;
    bool resting;     /* handshakes wait for the next turn */
    unsigned accepts; /* in this turn */
    bool untaken;     /* libuv offers a connection that was not taken yet */
};

/* ---- connections ---- */

static void on_conn_end(void *ctx, struct net_conn *c, bool was_open, const char *cause)
{
    struct net_listener *n = ctx;
    if (was_open) {
        n->conns--;
        return;
    }
    net_handshakes_remove(&n->handshakes, c, false);
    base_log_seldom(BASE_LOG_WARN, "connection refused", cause, BASE_S("port", n->config.address),
                    BASE_S("peer", net_conn_peer(c)), NULL);
    if (n->config.on_refused && net_conn_refusal(c) != NET_NOT_REFUSED)
        n->config.on_refused(n->config.ctx, c);
}

static void on_bytes(void *ctx, struct net_conn *c)
{
    struct net_listener *n = ctx;
    net_handshakes_ready(&n->handshakes, c);
    net_loop_flush_later(n->loop, &n->member);
}

static bool on_finished(void *ctx, struct net_conn *c)
{
    struct net_listener *n = ctx;
    net_handshakes_remove(&n->handshakes, c, true);
    if (n->conns >= n->config.conns_max)
        return false;
    n->conns++;
    return true;
}

/* libuv offers no further connection until this one is taken. */
static void take_offered(struct net_listener *n)
{
    struct sockaddr_storage a;
    const struct sockaddr *from = (const struct sockaddr *)&a;
    const struct net_conn_maker maker = {n, on_conn_end, on_bytes, on_finished};
    n->untaken = n->accepts == NET_ACCEPTS_MAX;
    struct net_conn *c = n->untaken ? NULL : net_conn_new(n->loop, &n->config.conn, NULL, maker);
    if (!c) {
        if (!n->untaken)
            base_log_seldom(BASE_LOG_WARN, "connection waits", "out of memory",
                            BASE_S("port", n->config.address), NULL);
        n->untaken = true;
        return;
    }
    n->accepts++;
    net_conn_accept(c, (uv_stream_t *)n->tcp, &a);
    const bool known = n->config.is_known && n->config.is_known(n->config.ctx, from);
    struct net_conn *out = net_handshakes_add(&n->handshakes, c, from, known);
    if (out)
        net_conn_close(out, "too many unfinished handshakes");
}

static void on_accept_again(uv_timer_t *timer);

static void count_accepts(struct net_listener *n)
{
    if (!uv_is_active((const uv_handle_t *)&n->accept))
        (void)uv_timer_start(&n->accept, on_accept_again, NET_ACCEPTS_MS, 0);
}

static void on_accept_again(uv_timer_t *timer)
{
    struct net_listener *n = timer->data;
    n->accepts = 0;
    if (!n->untaken)
        return;
    take_offered(n);
    count_accepts(n);
}

static void on_connection(uv_stream_t *stream, int status)
{
    struct net_listener *n = stream->data;
    if (status != 0)
        return; /* there is no descriptor for it: libuv closes it and goes on */
    take_offered(n);
    count_accepts(n);
}

/* ---- the work ---- */

static void on_rested(uv_timer_t *timer);

static void shake(struct net_listener *n)
{
    const uint64_t begun_ns = base_mono_ns();
    const struct net_handshake *next;
    uint64_t work_ns = 0;
    bool strangers = false;
    while (work_ns < NET_HANDSHAKE_WORK_MS * UINT64_C(1000000) &&
           (next = net_handshakes_next(&n->handshakes)) != NULL) {
        strangers = strangers || !next->known;
        net_conn_shake(next->conn);
        work_ns = base_mono_ns() - begun_ns;
    }
    if (work_ns > 0)
        (void)uv_timer_start(&n->rest, on_rested, 1 + work_ns * (strangers ? 3 : 1) / 1000000, 0);
}

static void on_rested(uv_timer_t *timer)
{
    shake(timer->data);
}

/* ---- the socket ---- */

static void on_socket_closed(uv_handle_t *handle)
{
    const struct net_listener *n = handle->data;
    free(handle);
    net_loop_drop(n->loop);
}

static void close_socket(uv_tcp_t *tcp)
{
    if (tcp)
        uv_close((uv_handle_t *)tcp, on_socket_closed);
}

/* Replaces the socket. After a failure the old one stays. */
static int listen_on(struct net_listener *n, const struct sockaddr *address)
{
    uv_tcp_t *tcp = malloc(sizeof *tcp);
    if (!tcp)
        return -ENOMEM;
    (void)uv_tcp_init(net_loop_uv(n->loop), tcp); /* cannot fail: it makes no socket yet */
    tcp->data = n;
    net_loop_hold(n->loop);
    int rv = uv_tcp_bind(tcp, address, 0);
    if (rv == 0)
        rv = uv_listen((uv_stream_t *)tcp, BACKLOG, on_connection);
    if (rv != 0) {
        close_socket(tcp);
        return rv;
    }
    close_socket(n->tcp);
    n->tcp = tcp;
    n->bound = net_address_of(address);
    n->untaken = false;
    return 0;
}

/* A resolver may fall back to loopback for the machine's own name. The port does not follow there. */
static void follow_name(struct net_listener *n, const struct addrinfo *info)
{
    int rv = -EADDRNOTAVAIL;
    for (const struct addrinfo *a = info; a; a = a->ai_next) {
        const struct in6_addr address = net_address_of(a->ai_addr);
        if (memcmp(&address, &n->bound, sizeof address) == 0)
            return;
    }
    for (const struct addrinfo *a = info; a && rv != 0; a = a->ai_next) {
        const struct in6_addr address = net_address_of(a->ai_addr);
        if (base_address_is_loopback(&n->bound) || !base_address_is_loopback(&address))
            rv = listen_on(n, a->ai_addr);
    }
    if (rv == 0)
        base_log(BASE_LOG_INFO, "port_moved", BASE_S("port", n->config.address), NULL);
    else
        base_log_seldom(BASE_LOG_WARN, "port_not_moved", uv_strerror(rv),
                        BASE_S("port", n->config.address), NULL);
}

static void on_resolved(uv_getaddrinfo_t *req, int status, struct addrinfo *info)
{
    struct net_listener *n = req->data;
    if (status == 0 && !n->closing)
        follow_name(n, info);
    n->resolve_ms = uv_now(req->loop) + NET_RESOLVE_MS;
    uv_freeaddrinfo(info);
    net_loop_drop(n->loop);
}

/* ---- the loop's calls ---- */

static void on_sweep(struct net_member *m, uint64_t now_ms)
{
    struct net_listener *n = (struct net_listener *)m;
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    char host[NI_MAXHOST], service[8];
    struct in6_addr number;
    uint16_t port;
    if (n->closing || now_ms < n->resolve_ms)
        return;
    n->resolve_ms = UINT64_MAX;
    if (!base_address_split(n->config.address, host, sizeof host, &port) ||
        uv_inet_pton(AF_INET, host, &number) == 0 || uv_inet_pton(AF_INET6, host, &number) == 0)
        return;
    (void)snprintf(service, sizeof service, "%u", port);
    if (uv_getaddrinfo(net_loop_uv(n->loop), &n->resolve, on_resolved, host, service, &hints) == 0)
        net_loop_hold(n->loop);
    else
        n->resolve_ms = now_ms + NET_RESOLVE_MS;
}

static void on_flush(struct net_member *m)
{
    struct net_listener *n = (struct net_listener *)m; /* its first field */
    if (!uv_is_active((const uv_handle_t *)&n->rest))
        shake(n);
}

static void on_handle_closed(uv_handle_t *handle)
{
    const struct net_listener *n = handle->data;
    net_loop_drop(n->loop);
}

static void on_loop_close(struct net_member *m)
{
    struct net_listener *n = (struct net_listener *)m;
    if (n->closing)
        return;
    n->closing = true;
    close_socket(n->tcp);
    uv_close((uv_handle_t *)&n->rest, on_handle_closed);
    uv_close((uv_handle_t *)&n->accept, on_handle_closed);
}

static void on_loop_closed(struct net_member *m)
{
    struct net_listener *n = (struct net_listener *)m;
    free((char *)(uintptr_t)n->config.address);
    free(n);
}

/* ---- opening ---- */

static int resolve(struct addrinfo **out, const char *text, char error[256])
{
    char host[NI_MAXHOST], service[8];
    uint16_t port;
    const struct addrinfo hints = {.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM};
    if (!base_address_split(text, host, sizeof host, &port)) {
        (void)snprintf(error, 256, "%s: expected HOST:PORT", text);
        return -EINVAL;
    }
    (void)snprintf(service, sizeof service, "%u", port);
    int rv = getaddrinfo(host, service, &hints, out);
    if (rv != 0) {
        (void)snprintf(error, 256, "%s: %s", text, gai_strerror(rv));
        return -EADDRNOTAVAIL; /* not -EINVAL: the same configuration may work later */
    }
    return 0;
}

int net_listener_open(struct net_loop *l, const struct net_listener_config *config, char error[256])
{
    static const struct net_member_calls calls = {
        .flush = on_flush, .sweep = on_sweep, .close = on_loop_close, .free = on_loop_closed};
    struct addrinfo *info = NULL;
    int rv = resolve(&info, config->address, error);
    if (rv != 0)
        return rv;
    struct net_listener *n = calloc(1, sizeof *n);
    char *address = strdup(config->address);
    if (!n || !address) {
        rv = -ENOMEM;
        free(address);
        free(n);
        goto out;
    }
    n->loop = l;
    n->config = *config;
    n->config.address = address;
    (void)uv_timer_init(net_loop_uv(l), &n->rest); /* these cannot fail */
    (void)uv_timer_init(net_loop_uv(l), &n->accept);
    n->resolve.data = n->rest.data = n->accept.data = n;
    n->handshakes.max = config->handshakes_max ? config->handshakes_max : NET_HANDSHAKES_MAX;
    net_loop_join(l, &n->member, &calls);
    for (unsigned handles = 0; handles < 2; handles++)
        net_loop_hold(l);
    rv = listen_on(n, info->ai_addr);
    if (rv != 0)
        on_loop_close(&n->member);
out:
    freeaddrinfo(info);
    if (rv != 0)
        (void)snprintf(error, 256, "%s: %s", config->address, uv_strerror(rv));
    return rv; /* libuv's codes are -errno */
}
