/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: the server and its connections. Everything runs on the server's loop.
 */
#ifndef HOLDFAST_PROTO_HTTP_CONNECTION_H
#define HOLDFAST_PROTO_HTTP_CONNECTION_H

#include "proto/http/memory.h"
#include "proto/http/parser.h"
#include "proto/http/places.h"
#include "proto/http/throttle.h"
#include "proto/http/transport.h"
#include "proto/http/turns.h"

#include <sys/queue.h>
#include <time.h>

#define HTTP_ANSWER_PIECE ((size_t)128 << 10)

/* See connection.c for the drawing and the table of moves. */
enum http_state {
    CONN_HANDSHAKE,
    CONN_IDLE,
    CONN_HEAD_IN,
    CONN_HELD,
    CONN_BODY_IN,
    CONN_WORK,
    CONN_STREAM,
    CONN_FLUSH,
    CONN_LINGER,
    CONN_CLOSED,
    CONN_STATES,
};

/* What follows when the answer under way has left the queue. Of two wishes the one that stands
 * later in this list wins. */
enum http_after {
    HTTP_AFTER_KEEP,   /* the next request */
    HTTP_AFTER_LINGER, /* send our end of stream, wait for the peer's, close */
    HTTP_AFTER_CUT,    /* close */
    HTTP_AFTER_RESET,
};

struct http_connection {
    struct http_transport transport;
    struct http_server *server;
    TAILQ_ENTRY(http_connection) all;
    TAILQ_ENTRY(http_connection) dirty;
    TAILQ_ENTRY(http_connection) waiting;
    TAILQ_ENTRY(http_connection) turn;
    struct http_throttled throttled;
    TAILQ_ENTRY(http_connection) paced;
    bool is_paced;              /* its next piece waits for the loop's next turn */
    struct base_buf rest;       /* of a long answer; the transport has what comes before */
    bool has_turn;              /* a step of its handshake waits: turns.h */
    struct http_waiting *waits; /* the list it is in; NULL: it does not wait for its client */
    uint64_t waits_since_ms;
    uint16_t crowd;   /* of its address: places.h */
    bool vouched;     /* by the handler */
    uint16_t org;     /* its org's group, if it is vouched for: places.h */
    size_t pipelined; /* counts towards limits.pipelined */
    enum http_state state;
    enum http_after after;
    bool is_dirty;
    bool overloaded;       /* accepted past the limit: answer 503 */
    bool served;           /* a request was answered: idle_ms counts from now on */
    bool body_begins;      /* the body is to be read from the transport's `unread` first */
    bool transport_closed; /* freed as soon as the handler has completed the request */
    uint64_t deadline_ms;  /* of the state; 0: none */
    uint64_t stall_bytes;  /* the transport's progress when last looked at */
    uint64_t stall_ms;     /* when it last changed */
    struct http_claim claim;
    struct http_parser parser;
    struct http_request req;
    char peer[HTTP_PEER_BYTES];
};

TAILQ_HEAD(http_connections, http_connection);

struct http_server {
    uv_loop_t *loop;
    struct http_config config;
    uv_tcp_t listener;
    struct http_spare *spares; /* further listeners, which the process has inherited */
    uv_tcp_t *offering;        /* the listener that offers the next connection */
    uv_prepare_t prepare;
    uv_timer_t sweep;
    uv_idle_t shaker; /* runs while a handshake has a step to take */
    uv_idle_t pacer;  /* runs while `paced` has connections */
    int handles;      /* of the five above, not closed yet */
    uint16_t port;
    bool starved; /* a connection is offered, and there was no memory for it */
    bool last_answers; /* Every answer ends its connection. */
    bool ends_idle;    /* A connection is closed as soon as it is idle. */
    bool closing;
    bool listener_closed;
    void (*on_drained)(void *arg);
    void *drained_arg;
    void (*on_closed)(void *arg);
    void *closed_arg;
    void (*on_connection_freed)(struct http_server *server);
    struct http_connections connections;
    struct http_connections dirty;
    struct http_connections paced;
    size_t connections_count;
    size_t open_count; /* of them, those with a socket */
    struct http_places places;
    struct http_throttle throttle;
    struct http_turns turns;
    struct http_stats stats;
    struct http_owner guests;      /* It owns the claims that no handler has assigned. */
    struct http_memory own_memory; /* It is the budget if the configuration names none. */
    time_t date_second;
    char date[32]; /* the Date field's value in that second */
    char read_buffer[HTTP_READ_BYTES];
};

static inline struct http_connection *http_connection_of(const struct http_request *req)
{
    return (struct http_connection *)((const char *)req - offsetof(struct http_connection, req));
}

enum http_admission { HTTP_ADMIT_SERVE, HTTP_ADMIT_REFUSE /* with 503 */, HTTP_ADMIT_CUT };

/* NULL: no memory, and the listener still offers the connection. */
struct http_connection *http_connection_new(struct http_server *server);
/* Takes the connection that the listener offers. After a negative code c frees itself, too. */
int http_connection_accept(struct http_connection *c, enum http_admission admission);

void http_connection_set_state(struct http_connection *c, enum http_state next);
/* Has http_connection_advance called before the loop waits again. */
void http_connection_mark(struct http_connection *c);
/* The handler is done with the request, or it was refused. Calls nobody back. */
void http_connection_complete(struct http_connection *c, enum http_after after);

/* Does what can be done now: writes output, starts the next request, ends the connection. */
void http_connection_advance(struct http_connection *c);
/* Ends the connection if its time is up. */
void http_connection_expire(struct http_connection *c, uint64_t now_ms);
/* Takes no more input: lets the answer under way out, then closes. */
void http_connection_end_input(struct http_connection *c);
void http_connection_close(struct http_connection *c);

#endif
