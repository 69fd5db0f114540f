/* SPDX-License-Identifier: Apache-2.0
 * A client's socket to an HTTP server that runs on the fuzz target's own thread.
 */
#ifndef HOLDFAST_TESTS_FUZZ_LOOPBACK_H
#define HOLDFAST_TESTS_FUZZ_LOOPBACK_H

#include "proto/http/server.h"
#include "tests/fuzz/fuzz.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

/* Connects each time from another address of 127/8. Connections that the server closed first keep
 * their port for a while, and would soon hold every port of one address. */
static inline int loopback_dial(uint16_t port)
{
    static uint32_t calls;
    const int on = 1;
    const struct sockaddr_in from = {.sin_family = AF_INET,
                                     .sin_addr.s_addr = htonl(0x7f010000U + ++calls % 0x00fe0000U)};
    const struct sockaddr_in to = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    const struct linger reset = {.l_onoff = 1}; /* frees our port at once */
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    FUZZ_HOLDS(fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset) == 0);
    FUZZ_HOLDS(setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof on) == 0);
    FUZZ_HOLDS(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0);
    FUZZ_HOLDS(bind(fd, (const struct sockaddr *)&from, sizeof from) == 0);
    int rv = connect(fd, (const struct sockaddr *)&to, sizeof to);
    struct pollfd wait = {.fd = fd, .events = POLLOUT};
    if (rv != 0 && errno == EINTR) /* libFuzzer looks at its clock */
        rv = poll(&wait, 1, 1000) == 1 ? 0 : -1;
    FUZZ_HOLDS(rv == 0);
    return fd;
}

/* Runs the loop until it would block. The server writes its output one turn after it has read. */
static inline void loopback_run(uv_loop_t *loop)
{
    struct pollfd events = {.fd = uv_backend_fd(loop), .events = POLLIN};
    for (unsigned quiet = 0; quiet < 2;) {
        quiet++;
        (void)uv_run(loop, UV_RUN_NOWAIT);
        if (uv_backend_timeout(loop) == 0 || poll(&events, 1, 0) != 0)
            quiet = 0;
    }
}

/* Discards the responses, so that the server never waits for the client. */
static inline void loopback_discard(int fd)
{
    char bytes[4096];
    while (recv(fd, bytes, sizeof bytes, MSG_DONTWAIT) > 0) {
    }
}

/* Closes the socket, and checks that the server keeps no connection and no body. */
static inline void loopback_leave(int fd, uv_loop_t *loop, const struct http_server *server)
{
    enum { TURNS_MAX = 64 };
    struct http_stats stats;
    (void)close(fd);
    loopback_run(loop);
    http_server_stats(server, &stats);
    for (unsigned i = 0; i < TURNS_MAX && stats.connections > 0; i++) {
        (void)uv_run(loop, UV_RUN_ONCE);
        http_server_stats(server, &stats);
    }
    FUZZ_HOLDS(stats.connections == 0 && stats.body_bytes == 0);
}

#endif
