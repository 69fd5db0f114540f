/* SPDX-License-Identifier: Apache-2.0
 * The listening socket, the turn of the loop in which output is written, deadlines, drain, end.
 */
#include "proto/http/connection.h"

#include "proto/base/check.h"
#include "proto/base/log.h"
#include "proto/http/listeners.h"

#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    HEAD_BYTES_MIN = 256,
    HEAD_BYTES_MAX = 1 << 20,
    OVERLOAD_CONNECTIONS = 64, /* past limits.connections: answered 503; past these: cut */
    NEWCOMERS_PART = 4,        /* New connections can take a quarter of the limit from idle ones. */
    SWEEP_MS = 100,            /* how late a deadline can be noticed */
    LISTEN_BACKLOG = 1024,
    LARGE_BYTES = 96 << 10, /* A guest with more memory makes room before all others. */
};

struct http_spare {
    uv_tcp_t listener;
    struct http_spare *next;
    bool starved; /* It offers a connection for which there was no memory. */
};

void http_config_init(struct http_config *config)
{
    *config = (struct http_config){
        .address = "127.0.0.1",
        .limits =
            {
                .head_bytes = 32768,
                .url_bytes = 8192,
                .body_bytes = (size_t)8 << 20,
                .body_total_bytes = (size_t)512 << 20,
                .connections = 10000,
                .pipelined = SIZE_MAX,
                .head_ms = 10000,
                .body_ms = 60000,
                .idle_ms = 75000,
                .write_ms = 60000,
            },
    };
}

static bool config_is_valid(const struct http_config *config)
{
    const struct http_limits *limits = &config->limits;
    return config->address && config->handler.on_request && limits->head_bytes >= HEAD_BYTES_MIN &&
           limits->head_bytes <= HEAD_BYTES_MAX && limits->url_bytes && limits->connections &&
           limits->head_ms && limits->body_ms && limits->idle_ms && limits->write_ms;
}

/* ---- end of life ---- */

static void on_handle_closed(uv_handle_t *handle)
{
    struct http_server *server = handle->data;
    if (--server->handles)
        return;
    void (*on_closed)(void *) = server->on_closed;
    void *arg = server->closed_arg;
    free(server);
    if (on_closed)
        on_closed(arg);
}

/* Called whenever the listener or a connection is gone: the rest follows when none is left. */
static void check_end(struct http_server *server)
{
    if (!server->listener_closed || server->connections_count)
        return;
    void (*on_drained)(void *) = server->on_drained;
    server->on_drained = NULL;
    if (server->closing) {
        uv_close((uv_handle_t *)&server->prepare, on_handle_closed);
        uv_close((uv_handle_t *)&server->sweep, on_handle_closed);
        uv_close((uv_handle_t *)&server->shaker, on_handle_closed);
        uv_close((uv_handle_t *)&server->pacer, on_handle_closed);
        uv_close((uv_handle_t *)&server->throttle.timer, on_handle_closed);
        server->closing = false; /* once */
    }
    if (on_drained)
        on_drained(server->drained_arg);
}

static void on_listener_closed(uv_handle_t *handle)
{
    struct http_server *server = handle->data;
    server->listener_closed = true;
    check_end(server);
    on_handle_closed(handle);
}

static void on_spare_closed(uv_handle_t *handle)
{
    free(handle);
}

static void close_listener(uv_tcp_t *listener, uv_close_cb on_closed)
{
    int fd;
    if (uv_fileno((uv_handle_t *)listener, &fd) == 0)
        http_listeners_remove(fd);
    uv_close((uv_handle_t *)listener, on_closed);
}

static void stop_accepting(struct http_server *server)
{
    server->last_answers = true;
    for (struct http_spare *spare; (spare = server->spares) != NULL;) {
        server->spares = spare->next;
        close_listener(&spare->listener, on_spare_closed);
    }
    if (!uv_is_closing((uv_handle_t *)&server->listener))
        close_listener(&server->listener, on_listener_closed);
}

void http_server_end_keep_alive(struct http_server *server)
{
    server->last_answers = true;
}

void http_server_drain_slowly(struct http_server *server, uint64_t idle_ms,
                              void (*on_drained)(void *arg), void *arg)
{
    struct http_limits *limits = &server->config.limits;
    struct http_connection *c;
    CHECK(idle_ms > 0 && idle_ms <= limits->idle_ms);
    server->on_drained = on_drained;
    server->drained_arg = arg;
    stop_accepting(server);
    TAILQ_FOREACH(c, &server->connections, all)
    {
        if (c->state == CONN_IDLE && c->served)
            c->deadline_ms -= limits->idle_ms - idle_ms;
    }
    limits->idle_ms = idle_ms;
    check_end(server);
}

void http_server_drain(struct http_server *server, void (*on_drained)(void *arg), void *arg)
{
    struct http_connection *c;
    server->on_drained = on_drained;
    server->drained_arg = arg;
    server->ends_idle = true;
    stop_accepting(server);
    /* This frees no connection: that happens on a later turn of the loop. */
    TAILQ_FOREACH(c, &server->connections, all)
    {
        if (c->state == CONN_IDLE || c->state == CONN_HANDSHAKE)
            http_connection_end_input(c);
    }
    check_end(server);
}

void http_server_close(struct http_server *server, void (*on_closed)(void *arg), void *arg)
{
    struct http_connection *c;
    server->closing = true;
    server->on_drained = NULL;
    server->on_closed = on_closed;
    server->closed_arg = arg;
    stop_accepting(server);
    TAILQ_FOREACH(c, &server->connections, all)
    {
        http_connection_close(c);
    }
    check_end(server);
}

/* ---- the loop's turns ---- */

static size_t guests_part(const struct http_server *server)
{
    return server->config.memory->limit / HTTP_GUEST_PARTS;
}

/* Returns the connection without an org that is to give its memory back. NULL: none can.
 * A handshake counts as large whenever a message has arrived in part, which is usual. So its size
 * is held against it only if the guests have twice their part. */
static struct http_connection *first_guest(struct http_server *server)
{
    const bool spares_handshakes = server->guests.shared <= 2 * guests_part(server);
    struct http_connection *c, *largest = NULL;
    TAILQ_FOREACH(c, &server->connections, all)
    {
        if (c->state == CONN_HANDSHAKE && spares_handshakes)
            continue;
        if (c->claim.org == &server->guests && !c->req.held &&
            c->claim.shared > (largest != NULL ? largest->claim.shared : LARGE_BYTES))
            largest = c;
    }
    return largest != NULL ? largest : http_places_first(&server->places, 0, uv_now(server->loop));
}

static void bound_guests(struct http_server *server)
{
    while (server->guests.shared > guests_part(server)) {
        struct http_connection *c = first_guest(server);
        if (c == NULL || c->claim.org != &server->guests)
            return;
        base_log_seldom(BASE_LOG_WARN, "connections_full",
                        "connections without a call take too much memory, so one was ended",
                        BASE_I("connections", (int64_t)server->open_count), NULL);
        server->stats.displaced++;
        http_claim_assign_to(&c->claim, NULL, NULL); /* It is freed in a later turn. */
        http_connection_close(c);
    }
}

static void on_prepare(uv_prepare_t *handle)
{
    struct http_server *server = handle->data;
    struct http_connection *c;
    bound_guests(server);
    while ((c = TAILQ_FIRST(&server->dirty))) {
        TAILQ_REMOVE(&server->dirty, c, dirty);
        c->is_dirty = false;
        http_connection_advance(c);
    }
    uv_unref((uv_handle_t *)handle);
}

static void on_sweep(uv_timer_t *timer);

/* Ends a connection that waits for its client, if there is one. */
static void make_room(struct http_server *server)
{
    const struct http_places *places = &server->places;
    struct http_connection *c = http_places_first(places, places->few, uv_now(server->loop));
    if (c == NULL)
        return;
    base_log_seldom(BASE_LOG_WARN, "connections_full", "one that waited for its client was ended",
                    BASE_I("connections", (int64_t)server->open_count), NULL);
    server->stats.displaced++;
    http_connection_close(c);
}

/* libuv offers no further connection until this one is taken. If there is no memory for it, the
 * sweep tries again. */
static void take_offered(struct http_server *server, uv_tcp_t *listener)
{
    const size_t limit = server->config.limits.connections;
    if (server->open_count >= limit)
        make_room(server);
    const size_t n = server->open_count;
    const enum http_admission admission = n >= limit + OVERLOAD_CONNECTIONS ? HTTP_ADMIT_CUT
                                          : n >= limit                      ? HTTP_ADMIT_REFUSE
                                                                            : HTTP_ADMIT_SERVE;
    struct http_connection *c = http_connection_new(server);
    server->offering = listener;
    if (listener == &server->listener)
        server->starved = c == NULL;
    else
        ((struct http_spare *)listener)->starved = c == NULL;
    if (!uv_is_active((uv_handle_t *)&server->sweep))
        (void)uv_timer_start(&server->sweep, on_sweep, SWEEP_MS, SWEEP_MS);
    int rv = -ENOMEM;
    if (c) {
        server->stats.accepted++;
        server->stats.overloaded += admission != HTTP_ADMIT_SERVE;
        rv = http_connection_accept(c, admission);
    }
    if (rv)
        base_log_seldom(BASE_LOG_WARN, "connection_failed", uv_strerror(rv), NULL);
}

static void on_connection(uv_stream_t *listener, int status)
{
    if (status < 0)
        base_log_seldom(BASE_LOG_WARN, "accept_failed", uv_strerror(status), NULL);
    else
        take_offered(listener->data, (uv_tcp_t *)listener);
}

/* Returns NULL if no listener waits for memory. */
static uv_tcp_t *starved_listener(struct http_server *server)
{
    if (server->starved && !uv_is_closing((uv_handle_t *)&server->listener))
        return &server->listener;
    for (struct http_spare *spare = server->spares; spare != NULL; spare = spare->next)
        if (spare->starved)
            return &spare->listener;
    return NULL;
}

static void on_sweep(uv_timer_t *timer)
{
    struct http_server *server = timer->data;
    struct http_connection *c;
    uint64_t now_ms = uv_now(server->loop);
    TAILQ_FOREACH(c, &server->connections, all)
    {
        http_connection_expire(c, now_ms);
    }
    uv_tcp_t *starved = starved_listener(server);
    if (starved != NULL)
        take_offered(server, starved);
    else if (TAILQ_EMPTY(&server->connections))
        uv_timer_stop(timer); /* an idle server does not wake up */
}

/* ---- start ---- */

/* If a name has addresses of both kinds, the IPv4 one: most programs mean that by localhost. */
static int find_address(const char *name, uint16_t port, struct sockaddr_storage *addr,
                        socklen_t *len)
{
    const struct addrinfo hints = {.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found, *a;
    char service[8];
    snprintf(service, sizeof service, "%u", port);
    if (getaddrinfo(name, service, &hints, &found) != 0)
        return -EADDRNOTAVAIL;
    for (a = found; a != NULL && a->ai_family != AF_INET;)
        a = a->ai_next;
    if (a == NULL)
        a = found;
    *len = a->ai_addrlen;
    memcpy(addr, a->ai_addr, a->ai_addrlen);
    freeaddrinfo(found);
    return 0;
}

/* On standby, the kernel finds no conflict between two servers of this process, because their new
 * sockets do not listen yet. */
static bool is_ours_on_standby(const char *name, uint16_t port)
{
    struct sockaddr_storage addr;
    socklen_t len;
    return http_listeners_on_standby() && find_address(name, port, &addr, &len) == 0 &&
           http_listeners_overlap(&addr);
}

/* uv_tcp_bind cannot set SO_REUSEPORT before libuv 1.49, so the socket is made here. */
static int bind_socket(int *out, const char *name, uint16_t port, bool share)
{
    struct sockaddr_storage addr;
    socklen_t len;
    int rv = find_address(name, port, &addr, &len);
    if (rv)
        return rv;
    if (!share && is_ours_on_standby(name, port))
        return -EADDRINUSE;
    *out = http_listeners_take(&addr, false);
    if (*out >= 0)
        return 0;
    int fd = socket(addr.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return -errno;
    const int on = 1;
    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        (share && setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on) != 0) ||
        bind(fd, (struct sockaddr *)&addr, len) != 0) {
        rv = -errno;
        close(fd);
        return rv;
    }
    *out = fd;
    return 0;
}

int http_port_free(const char *address, uint16_t port)
{
    int fd;
    if (is_ours_on_standby(address, port))
        return -EADDRINUSE;
    if (http_listeners_have_port(port))
        return 0;
    int rv = bind_socket(&fd, address, port, false);
    if (rv == 0)
        close(fd);
    return rv;
}

/* Takes over the descriptor, also on failure. */
static int open_listener(uv_tcp_t *listener, int fd)
{
    const int rv = uv_tcp_open(listener, fd);
    if (rv == 0)
        http_listeners_add(fd);
    else
        close(fd);
    return rv;
}

int http_server_take_spare(struct http_server *server)
{
    struct sockaddr_storage addr;
    int len = sizeof addr;
    int rv = uv_tcp_getsockname(&server->listener, (struct sockaddr *)&addr, &len);
    if (rv)
        return rv;
    const int fd = http_listeners_take(&addr, true);
    if (fd < 0)
        return 0;
    struct http_spare *spare = calloc(1, sizeof *spare);
    if (spare == NULL) {
        close(fd);
        return -ENOMEM;
    }
    CHECK(uv_tcp_init(server->loop, &spare->listener) == 0);
    spare->listener.data = server;
    spare->next = server->spares;
    server->spares = spare;
    rv = open_listener(&spare->listener, fd);
    if (rv)
        return rv;
    return 1;
}

int http_server_listen(struct http_server *server)
{
    int rv = uv_listen((uv_stream_t *)&server->listener, LISTEN_BACKLOG, on_connection);
    for (struct http_spare *spare = server->spares; rv == 0 && spare != NULL; spare = spare->next)
        rv = uv_listen((uv_stream_t *)&spare->listener, LISTEN_BACKLOG, on_connection);
    return rv;
}

static int listen_on(struct http_server *server)
{
    const struct http_config *config = &server->config;
    struct sockaddr_storage addr;
    int fd, len = sizeof addr;
    int rv = bind_socket(&fd, config->address, config->port, config->share_port);
    if (rv)
        return rv;
    rv = open_listener(&server->listener, fd);
    if (rv)
        return rv;
    rv = uv_tcp_getsockname(&server->listener, (struct sockaddr *)&addr, &len);
    if (rv)
        return rv;
    server->port = ntohs(addr.ss_family == AF_INET ? ((struct sockaddr_in *)&addr)->sin_port
                                                   : ((struct sockaddr_in6 *)&addr)->sin6_port);
    if (http_listeners_on_standby())
        return 0;
    return http_server_listen(server);
}

/* libuv writes without MSG_NOSIGNAL: a peer's reset would end the process. */
static void ignore_sigpipe(void)
{
    struct sigaction action;
    if (sigaction(SIGPIPE, NULL, &action) == 0 && action.sa_handler == SIG_DFL) {
        action.sa_handler = SIG_IGN;
        (void)sigaction(SIGPIPE, &action, NULL);
    }
}

int http_server_new(struct http_server **out, uv_loop_t *loop, const struct http_config *config)
{
    if (!config_is_valid(config))
        return -EINVAL;
    struct http_server *server = calloc(1, sizeof *server);
    if (!server)
        return -ENOMEM;
    ignore_sigpipe();
    server->loop = loop;
    server->config = *config;
    server->guests.claims = 1;
    http_memory_init(&server->own_memory, SIZE_MAX / 8);
    if (config->memory == NULL)
        server->config.memory = &server->own_memory;
    server->on_connection_freed = check_end;
    TAILQ_INIT(&server->connections);
    TAILQ_INIT(&server->dirty);
    TAILQ_INIT(&server->paced);
    http_places_init(&server->places, (config->limits.connections - 1) / NEWCOMERS_PART);
    http_turns_init(&server->turns);
    int rv = uv_tcp_init(loop, &server->listener);
    if (rv) {
        free(server);
        return rv;
    }
    CHECK(uv_prepare_init(loop, &server->prepare) == 0);
    CHECK(uv_timer_init(loop, &server->sweep) == 0);
    CHECK(uv_idle_init(loop, &server->shaker) == 0);
    CHECK(uv_idle_init(loop, &server->pacer) == 0);
    CHECK(uv_timer_init(loop, &server->throttle.timer) == 0);
    server->handles = 6;
    server->offering = &server->listener;
    server->listener.data = server->prepare.data = server->sweep.data = server;
    server->shaker.data = server->pacer.data = server->throttle.timer.data = server;
    rv = listen_on(server);
    if (rv == 0)
        rv = uv_prepare_start(&server->prepare, on_prepare);
    if (rv) { /* the loop frees it on its next turn */
        http_server_close(server, NULL, NULL);
        return rv;
    }
    /* The listener and the connections keep the loop alive; these two do not. */
    uv_unref((uv_handle_t *)&server->prepare);
    uv_unref((uv_handle_t *)&server->sweep);
    server->config.address = NULL; /* the caller's string may go now */
    *out = server;
    return 0;
}

uint16_t http_server_port(const struct http_server *server)
{
    return server->port;
}

void http_server_stats(const struct http_server *server, struct http_stats *out)
{
    *out = server->stats;
    out->connections = server->connections_count;
}
