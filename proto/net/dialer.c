/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/dialer.h"

#include "proto/base/conf.h"
#include "proto/net/conn_maker.h"
#include "proto/net/handshakes.h"
#include "proto/net/loop_member.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HOST_MAX = 256 };

enum { CONFIGURED, ANNOUNCED, ROUTES };

/* One address of the server. A route rests while the other one is open. */
struct route {
    struct net_dialer *dialer;
    char address[HOST_MAX + 8]; /* "": there is none */
    char host[HOST_MAX];
    uint16_t port;
    uv_timer_t timer; /* until the next attempt */
    uv_getaddrinfo_t resolve;
    bool resolving;
    bool moved;             /* since the host that is being resolved was asked for */
    struct net_conn *conn;  /* dialling or open */
    unsigned delay_ms;      /* of the next pause */
    unsigned attempts;      /* with a host that was resolved: each takes its next address */
    struct in6_addr server; /* that was dialled last */
    char cause[128];
};

struct net_dialer {
    struct net_member member;
    struct net_loop *loop;
    struct net_conn_config conn_config;
    const struct net_conn_kind *kind;
    char *server_name;
    struct route route[ROUTES];
    bool closing;
};

static void attempt(struct route *r);

static bool is_open(const struct route *r)
{
    return r->conn && net_conn_is_open(r->conn);
}

static struct route *other_of(const struct route *r)
{
    struct route *both = r->dialer->route;
    return &both[r == &both[CONFIGURED] ? ANNOUNCED : CONFIGURED];
}

static void on_timer(uv_timer_t *timer)
{
    attempt(timer->data);
}

/* Ends the connection or the attempt, and plans the next one. */
static void restart(struct route *r, unsigned after_ms, const char *cause)
{
    struct net_conn *c = r->conn;
    r->conn = NULL;
    if (c)
        net_conn_close(c, cause);
    r->delay_ms = NET_REDIAL_MIN_MS;
    (void)uv_timer_start(&r->timer, on_timer, after_ms, 0);
}

static void wait_and_retry(struct route *r, const char *cause)
{
    (void)snprintf(r->cause, sizeof r->cause, "%s", cause);
    (void)uv_timer_start(&r->timer, on_timer, r->delay_ms, 0);
    r->delay_ms = r->delay_ms * 2 > NET_REDIAL_MAX_MS ? NET_REDIAL_MAX_MS : r->delay_ms * 2;
}

static void on_conn_end(void *ctx, struct net_conn *c, bool was_open, const char *cause)
{
    struct route *r = ctx;
    if (c != r->conn)
        return; /* a redial has ended it */
    r->conn = NULL;
    if (was_open) {
        r->delay_ms = NET_REDIAL_MIN_MS;
        restart(other_of(r), NET_HEAD_START_MS, cause);
    }
    wait_and_retry(r, cause);
}

static bool on_finished(void *ctx, struct net_conn *c)
{
    (void)c;
    restart(other_of(ctx), NET_HEAD_START_MS, "the server's other address has answered");
    return true;
}

static void dial(struct route *r, const struct sockaddr *to)
{
    const struct net_dialer *d = r->dialer;
    const struct net_conn_maker maker = {
        .ctx = r, .on_end = on_conn_end, .on_finished = on_finished};
    r->server = net_address_of(to);
    r->conn = d->kind->dial(d->loop, &d->conn_config, d->server_name, to, maker);
    if (!r->conn)
        wait_and_retry(r, "out of memory");
}

/* A host may have several addresses: each attempt takes the next one. */
static const struct sockaddr *next_address(struct route *r, const struct addrinfo *info)
{
    const struct addrinfo *a;
    unsigned n = 0;
    for (a = info; a; a = a->ai_next)
        n++;
    n = n ? r->attempts++ % n : 0;
    for (a = info; n > 0; n--)
        a = a->ai_next;
    return a->ai_addr;
}

static void resolved(struct route *r, int status, const struct addrinfo *info)
{
    if (r->moved) {
        r->moved = false;
        wait_and_retry(r, "moved");
    } else if (status != 0) {
        wait_and_retry(r, uv_strerror(status));
    } else if (!is_open(other_of(r))) {
        dial(r, next_address(r, info));
    }
}

static void on_resolved(uv_getaddrinfo_t *req, int status, struct addrinfo *info)
{
    struct route *r = req->data;
    r->resolving = false;
    if (!r->dialer->closing)
        resolved(r, status, info);
    uv_freeaddrinfo(info);
    net_loop_drop(r->dialer->loop);
}

static bool is_numeric(const struct route *r, struct sockaddr_storage *out)
{
    return uv_ip4_addr(r->host, r->port, (struct sockaddr_in *)out) == 0 ||
           uv_ip6_addr(r->host, r->port, (struct sockaddr_in6 *)out) == 0;
}

static void attempt(struct route *r)
{
    struct sockaddr_storage to;
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    if (!r->address[0] || r->conn || r->resolving || is_open(other_of(r)))
        return;
    if (is_numeric(r, &to)) {
        dial(r, (const struct sockaddr *)&to);
        return;
    }
    r->resolve.data = r;
    char service[8];
    (void)snprintf(service, sizeof service, "%u", r->port);
    int rv =
        uv_getaddrinfo(net_loop_uv(r->dialer->loop), &r->resolve, on_resolved, r->host, service, &hints);
    if (rv != 0) {
        wait_and_retry(r, uv_strerror(rv));
        return;
    }
    r->resolving = true;
    net_loop_hold(r->dialer->loop);
}

void net_dialer_redial(struct net_dialer *d)
{
    struct route *first = &d->route[CONFIGURED];
    if (is_open(first) && d->route[ANNOUNCED].address[0])
        first = &d->route[ANNOUNCED];
    restart(first, 0, "given up: no sign of life");
    restart(other_of(first), NET_HEAD_START_MS, "given up: no sign of life");
}

/* The open route, or else the one where the server is most likely. */
static const struct route *main_route(const struct net_dialer *d)
{
    if (is_open(&d->route[CONFIGURED]) || !d->route[ANNOUNCED].address[0])
        return &d->route[CONFIGURED];
    return &d->route[ANNOUNCED];
}

struct net_conn *net_dialer_conn(struct net_dialer *d)
{
    for (const struct route *r = d->route; r < d->route + ROUTES; r++)
        if (is_open(r))
            return r->conn;
    return NULL;
}

bool net_dialer_dials(const struct net_dialer *d, const struct sockaddr *address)
{
    const struct in6_addr a = net_address_of(address);
    for (const struct route *r = d->route; r < d->route + ROUTES; r++)
        if (r->address[0] && memcmp(&a, &r->server, sizeof a) == 0)
            return true;
    return false;
}

const char *net_dialer_address(const struct net_dialer *d)
{
    return main_route(d)->address;
}

const char *net_dialer_cause(const struct net_dialer *d)
{
    const struct route *r = main_route(d);
    return r->cause[0] ? r->cause : d->route[CONFIGURED].cause;
}

/* ---- the loop's calls ---- */

static void on_timer_closed(uv_handle_t *handle)
{
    const struct route *r = handle->data;
    net_loop_drop(r->dialer->loop);
}

static void on_loop_close(struct net_member *m)
{
    struct net_dialer *d = (struct net_dialer *)m; /* its first field */
    d->closing = true;
    for (struct route *r = d->route; r < d->route + ROUTES; r++) {
        r->conn = NULL; /* the loop closes it */
        uv_close((uv_handle_t *)&r->timer, on_timer_closed);
    }
}

static void on_loop_closed(struct net_member *m)
{
    struct net_dialer *d = (struct net_dialer *)m;
    free(d->server_name);
    free(d);
}

/* ---- its server ---- */

static void set_address(struct route *r, const char *address)
{
    if (!base_address_split(address, r->host, sizeof r->host, &r->port) || r->port == 0)
        address = "";
    (void)snprintf(r->address, sizeof r->address, "%s", address);
    r->moved = r->resolving;
}

void net_dialer_announce(struct net_dialer *d, const char *address)
{
    struct route *r = &d->route[ANNOUNCED];
    if (strcmp(address, d->route[CONFIGURED].address) == 0)
        address = "";
    if (strcmp(address, r->address) == 0)
        return;
    set_address(r, address);
    restart(r, NET_HEAD_START_MS, "the server has moved");
    (void)uv_timer_start(&d->route[CONFIGURED].timer, on_timer, 0, 0); /* It may be resting. */
}

/* Sets address and name, or changes nothing. */
static int set_server(struct net_dialer *d, const char *address, const char *server_name,
                      char error[256])
{
    char host[HOST_MAX];
    uint16_t port;
    if (!base_address_split(address, host, sizeof host, &port) || port == 0) {
        (void)snprintf(error, 256, "%s: expected HOST:PORT", address);
        return -EINVAL;
    }
    if (!server_name || !server_name[0]) {
        (void)snprintf(error, 256, "%s: the name in the server's certificate is required", address);
        return -EINVAL;
    }
    char *name = strdup(server_name);
    if (!name) {
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    free(d->server_name);
    d->server_name = name;
    set_address(&d->route[CONFIGURED], address);
    set_address(&d->route[ANNOUNCED], "");
    return 0;
}

int net_dialer_new(struct net_dialer **out, struct net_loop *l,
                   const struct net_dialer_config *config, char error[256])
{
    static const struct net_member_calls calls = {.close = on_loop_close, .free = on_loop_closed};
    struct net_dialer *d = calloc(1, sizeof *d);
    if (!d) {
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    int rv = set_server(d, config->address, config->server_name, error);
    if (rv != 0) {
        free(d);
        return rv;
    }
    d->loop = l;
    d->conn_config = config->conn;
    d->kind = config->kind ? config->kind : &net_own_socket;
    net_loop_join(l, &d->member, &calls);
    for (struct route *r = d->route; r < d->route + ROUTES; r++) {
        r->dialer = d;
        (void)uv_timer_init(net_loop_uv(l), &r->timer); /* cannot fail */
        r->timer.data = r;
        net_loop_hold(l);
    }
    net_dialer_redial(d);
    *out = d;
    return 0;
}

int net_dialer_move(struct net_dialer *d, const char *address, const char *server_name,
                    char error[256])
{
    int rv = set_server(d, address, server_name, error);
    if (rv != 0)
        return rv;
    net_dialer_redial(d);
    return 0;
}
