/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/fetch: libcurl's sockets on a uv_loop.
 *
 * libcurl tells a call the addresses of its connection, but not the socket. So a connection is known
 * by its link: a number made of these addresses, never 0.
 */
#ifndef HOLDFAST_EDGE_FETCH_SOCKETS_H
#define HOLDFAST_EDGE_FETCH_SOCKETS_H

#include <curl/curl.h>
#include <openssl/types.h>
#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

struct fetch_watch;

struct fetch_sockets {
    uv_loop_t *loop;
    /* Something can be done with a socket; flags are libcurl's CURL_CSELECT_... */
    void (*on_event)(void *arg, curl_socket_t fd, int flags);
    /* If set, it replaces on_event for a socket that is not a complete connection yet. */
    void (*on_connecting)(void *arg, curl_socket_t fd, int flags);
    bool (*is_in_use)(void *arg, uint64_t link); /* by a call */
    void *arg;
    struct fetch_socket { /* in no order; a lane has few */
        curl_socket_t fd;
        uint64_t link; /* 0: not a complete connection */
        struct fetch_watch *watch;
    } *all;
    unsigned n, room;
    /* These two are set only inside fetch_sockets_act. */
    struct fetch_watch *upload; /* It has begun a long body, and the poller is not told yet. */
    int upload_events;          /* libcurl waits for these events on it. */
    /* Inside fetch_lane_read, this connection has read ahead (ahead.h). Closing it clears this. */
    struct fetch_ahead {
        uint64_t link;
        SSL *tls;
    } ahead;
};

/* loop, the callbacks and arg are set. Has multi tell s which events it waits for. */
void fetch_sockets_init(struct fetch_sockets *s, CURLM *multi);
/* Has easy close its sockets through s. Every handle that is added to multi needs this. */
void fetch_sockets_use(struct fetch_sockets *s, CURL *easy);
/* Must be called in place of curl_multi_socket_action. */
void fetch_sockets_act(struct fetch_sockets *s, CURLM *multi, curl_socket_t fd, int flags);
uint64_t fetch_sockets_link(const char *remote, int remote_port, int local_port);
/* Notes that a new connection is complete. false: fd is not its socket. */
bool fetch_sockets_connected(struct fetch_sockets *s, curl_socket_t fd, uint64_t link);
/* A request is about to be written to this kept connection. If the server has begun to close it,
 * the write will fail before a byte leaves, and libcurl will take another connection. */
void fetch_sockets_check(struct fetch_sockets *s, uint64_t link);
/* A long body is about to be written, in TLS records of 16 KiB. They are joined into full packets,
 * until libcurl has nothing more to write. */
void fetch_sockets_cork(struct fetch_sockets *s, uint64_t link);
/* While a connection gathers, the loop does not wake for its input. That ends by itself when libcurl
 * stops watching the connection. */
void fetch_sockets_gather(struct fetch_sockets *s, uint64_t link, bool gathers);
/* Returns the socket if it gathers, or else CURL_SOCKET_BAD. */
curl_socket_t fetch_sockets_gathering(const struct fetch_sockets *s, uint64_t link);
/* Whether the connection gathers, and has bytes, an end or an error. */
bool fetch_sockets_has_unread(const struct fetch_sockets *s, uint64_t link);
/* Shuts down an idle connection whose server has written to it, though the socket does not show it. */
void fetch_sockets_retire(struct fetch_sockets *s, curl_socket_t fd);
/* After curl_multi_cleanup. */
void fetch_sockets_close(struct fetch_sockets *s);

#endif
