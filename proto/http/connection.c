/* SPDX-License-Identifier: Apache-2.0
 * One client connection: its states, and the requests that follow each other on it.
 *
 *        accept
 *          |  TLS            +-------------------- next request --------------------+
 *          +------> HANDSHAKE|                                                      |
 *          |            |    v                                                      |
 *          +---------> IDLE ---byte---> HEAD_IN ---head---> BODY_IN ---body---> WORK|
 *             plain     |                  |                   |            |   |   |
 *                       |               refusal        refusal, on_head   reply begin
 *                       |                  |                   |            |   |   |
 *                       |                  v                   v            v   v   |
 *                       +----------------> FLUSH <------------------------ end STREAM
 *                        drain, half-close   |
 *                                            +---> LINGER ---> CLOSED  (from every state)
 *
 *   HANDSHAKE  TLS is not up yet                  deadline head_ms
 *   IDLE       no byte of a request yet           deadline idle_ms (the first time: head_ms)
 *   HEAD_IN    reading the head                   deadline head_ms, then 408
 *   BODY_IN    head is legal, reading the body    deadline body_ms, then 408
 *   HELD       BODY_IN, but the handler has yet to decide whether the body is read: no deadline
 *   WORK       the handler has the request        none; reading goes on to see the client leave
 *   STREAM     the handler has begun the answer   stalled writes: write_ms
 *   FLUSH      the answer is complete, queued     stalled writes: write_ms
 *   LINGER     our end of stream is sent. Input is read and dropped: closing a socket with unread
 *              input sends a reset, which can destroy the answer on its way to the client
 *   CLOSED     freed when libuv and the handler are both done with it
 *
 * In IDLE, HEAD_IN and BODY_IN no input is left unread: the parser takes all of it at once.
 * In HELD nothing more is read from the socket, nor while a piece of a streamed body waits.
 * A compressed body stays in BODY_IN until it is decoded; a request behind it is left unread.
 */
#include "proto/http/connection.h"

#include "proto/base/check.h"
#include "proto/http/discard.h"
#include "proto/http/response_head.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    REFUSAL_REASON_BYTES = 200,
    REFUSAL_BODY_BYTES = 4096,
    PIPELINE_OUT_BYTES = 16384, /* answers queued before the next pipelined request starts */
    LINGER_MS = 2000,
    SHORT_BODY_BYTES = 32768, /* The handler need not know whose a body of this size is. */
};

#define TO(state) (1U << (state))

static const unsigned MOVES[CONN_STATES] = {
    [CONN_HANDSHAKE] = TO(CONN_IDLE) | TO(CONN_CLOSED),
    [CONN_IDLE] = TO(CONN_HEAD_IN) | TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_HEAD_IN] = TO(CONN_BODY_IN) | TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_HELD] = TO(CONN_BODY_IN) | TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_BODY_IN] = TO(CONN_HELD) | TO(CONN_WORK) | TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_WORK] = TO(CONN_STREAM) | TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_STREAM] = TO(CONN_FLUSH) | TO(CONN_CLOSED),
    [CONN_FLUSH] = TO(CONN_IDLE) | TO(CONN_LINGER) | TO(CONN_CLOSED),
    [CONN_LINGER] = TO(CONN_CLOSED),
    [CONN_CLOSED] = 0,
};

static uint64_t time_allowed_ms(const struct http_connection *c, enum http_state state)
{
    const struct http_limits *limits = &c->server->config.limits;
    switch (state) {
    case CONN_HANDSHAKE:
    case CONN_HEAD_IN:
        return limits->head_ms;
    case CONN_IDLE:
        return c->served ? limits->idle_ms : limits->head_ms;
    case CONN_BODY_IN:
        return limits->body_ms;
    case CONN_LINGER:
        return LINGER_MS;
    default:
        return 0;
    }
}

/* In these states every connection makes room when the server is full. */
static const unsigned WAITING =
    TO(CONN_HANDSHAKE) | TO(CONN_IDLE) | TO(CONN_HEAD_IN) | TO(CONN_BODY_IN) | TO(CONN_LINGER);

static bool makes_room(const struct http_connection *c, enum http_state state)
{
    if (c->server->config.answers_make_room && (state == CONN_STREAM || state == CONN_FLUSH))
        return true;
    return (WAITING & TO(state)) != 0 || (state == CONN_FLUSH && !c->vouched);
}

void http_connection_set_state(struct http_connection *c, enum http_state next)
{
    CHECK(MOVES[c->state] & TO(next));
    uint64_t allowed_ms = time_allowed_ms(c, next);
    const bool waits = makes_room(c, next);
    if (!waits || next == CONN_IDLE || next == CONN_HEAD_IN)
        http_places_leave(&c->server->places, c);
    c->state = next;
    if (waits && c->waits == NULL)
        http_places_enter(&c->server->places, c, uv_now(c->server->loop));
    c->deadline_ms = allowed_ms ? uv_now(c->server->loop) + allowed_ms : 0;
}

static bool wants_request(const struct http_connection *c)
{
    return c->state == CONN_IDLE || c->state == CONN_HEAD_IN || c->state == CONN_BODY_IN;
}

static struct http_connection *connection_of(struct http_transport *t)
{
    return (struct http_connection *)((char *)t - offsetof(struct http_connection, transport));
}

static size_t queued(const struct http_connection *c)
{
    return http_transport_queued(&c->transport) + base_buf_len(&c->rest);
}

static void count(struct http_connection *c)
{
    http_claim_set(&c->claim,
                   sizeof *c + http_transport_bytes(&c->transport) + c->req.head.cap +
                       c->req.body_counted + c->rest.end,
                   0);
}

struct http_claim *http_request_claim(struct http_request *req)
{
    return &http_connection_of(req)->claim;
}

void http_request_count(struct http_request *req)
{
    count(http_connection_of(req));
}

bool http_request_is_behind(const struct http_request *req)
{
    return http_connection_of(req)->transport.writing;
}

void http_connection_mark(struct http_connection *c)
{
    struct http_server *server = c->server;
    if (c->is_dirty)
        return;
    c->is_dirty = true;
    if (TAILQ_EMPTY(&server->dirty)) /* the loop must come to the prepare handle once more */
        uv_ref((uv_handle_t *)&server->prepare);
    TAILQ_INSERT_TAIL(&server->dirty, c, dirty);
}

/* ---- the end ---- */

static void discard(const struct http_connection *c, struct base_buf *buf)
{
    http_discard(c->server->loop, c->claim.memory, buf);
}

/* Call this before the request is cleared, which would free a long body at once. */
static void discard_long_body(struct http_connection *c)
{
    if (c->req.body.cap >= HTTP_DISCARD_LONG)
        discard(c, &c->req.body);
}

static void connection_free(struct http_connection *c)
{
    struct http_server *server = c->server;
    if (c->is_dirty)
        TAILQ_REMOVE(&server->dirty, c, dirty);
    TAILQ_REMOVE(&server->connections, c, all);
    server->connections_count--;
    if (c->is_paced)
        TAILQ_REMOVE(&server->paced, c, paced);
    discard(c, &c->rest);
    discard_long_body(c);
    http_request_free(&c->req);
    http_transport_free(&c->transport);
    http_claim_close(&c->claim);
    free(c);
    server->on_connection_freed(server);
}

static void on_closed(struct http_transport *t)
{
    struct http_connection *c = connection_of(t);
    c->transport_closed = true;
    if (!c->req.held)
        connection_free(c);
}

static void end(struct http_connection *c, bool reset)
{
    struct http_server *server = c->server;
    if (c->state == CONN_CLOSED)
        return;
    http_transport_close(&c->transport, reset);
    server->open_count--;
    http_turns_remove(&server->turns, c);
    http_throttle_forget(&c->throttled);
    http_connection_set_state(c, CONN_CLOSED);
    http_places_forget(&server->places, c);
    if (!c->req.held)
        return;
    c->req.gone = true;
    server->stats.gone++;
    if (server->config.handler.on_client_gone) /* last: it may complete the request at once */
        server->config.handler.on_client_gone(server->config.context, &c->req);
}

void http_connection_close(struct http_connection *c)
{
    end(c, false);
}

void http_connection_end_input(struct http_connection *c)
{
    c->transport.ended = true;
    if (c->req.held || (c->state != CONN_FLUSH && !(wants_request(c) && queued(c)))) {
        http_connection_close(c);
        return;
    }
    if (c->state != CONN_FLUSH)
        http_connection_set_state(c, CONN_FLUSH);
    if (c->after == HTTP_AFTER_KEEP)
        c->after = HTTP_AFTER_LINGER;
    http_connection_mark(c);
}

static void on_end(struct http_transport *t, int error)
{
    if (error)
        http_connection_close(connection_of(t));
    else
        http_connection_end_input(connection_of(t));
}

/* ---- requests ---- */

void http_connection_complete(struct http_connection *c, enum http_after after)
{
    c->req.held = false;
    c->transport.paused = false;
    if (c->state == CONN_CLOSED) {
        if (c->transport_closed)
            http_connection_mark(c); /* freed on that turn: freeing may call the server's owner */
        return;
    }
    if (after > c->after)
        c->after = after;
    http_connection_set_state(c, CONN_FLUSH);
    http_connection_mark(c);
}

/* Answers without the handler; the connection ends after that. */
/* Adds the limit to the reason, if the status is that of a limit. */
static void name_limit(const struct http_connection *c, int status, const char *reason,
                       char out[REFUSAL_REASON_BYTES])
{
    const struct http_limits *l = &c->server->config.limits;
    if (status == 413 || status == 414)
        (void)snprintf(out, REFUSAL_REASON_BYTES, "%s: the limit is %zu bytes", reason,
                       status == 413 ? c->req.body_limit : l->url_bytes);
    else if (status == 431)
        (void)snprintf(out, REFUSAL_REASON_BYTES, "%s: the limits are %d fields and %zu bytes",
                       reason, HTTP_HEADERS_MAX, l->head_bytes);
    else if (status == 408)
        (void)snprintf(out, REFUSAL_REASON_BYTES,
                       "%s: the limits are %g s for the head and %g s for the body", reason,
                       (double)l->head_ms / 1000, (double)l->body_ms / 1000);
    else
        (void)snprintf(out, REFUSAL_REASON_BYTES, "%s", reason);
}

/* A streamed body has ended, or failed. The handler answers in either case. */
static void end_stream(struct http_connection *c, int status, const char *reason)
{
    http_connection_set_state(c, CONN_WORK);
    c->server->stats.requests++;
    c->transport.paused = false;
    if (status == 200)
        c->after = HTTP_AFTER_KEEP;
    else
        http_request_drop_body(&c->req);
    http_connection_mark(c);
    c->req.on_body_news(c->req.body_arg, status, reason);
}

static void refuse(struct http_connection *c, int status, const char *cause)
{
    struct http_server *server = c->server;
    if (c->req.on_body_news != NULL) {
        end_stream(c, status, cause);
        return;
    }
    char reason[REFUSAL_REASON_BYTES];
    name_limit(c, status, cause, reason);
    char body[REFUSAL_BODY_BYTES];
    const char *type = "text/plain; charset=utf-8";
    size_t len;
    if (server->config.handler.refusal_body)
        len = server->config.handler.refusal_body(server->config.context,
                                                  c->parser.head_complete ? &c->req : NULL, status,
                                                  reason, body, sizeof body, &type);
    else
        len = (size_t)snprintf(body, sizeof body, "%s\n", reason);
    if (len > sizeof body)
        len = sizeof body;
    server->stats.refused++;
    const struct http_header headers[] = {
        {"Content-Type", type},
        {"Retry-After", status == 503 ? "1" : NULL},
        {"Allow", status == 405 ? "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS" : NULL},
    };
    http_request_drop_body(&c->req);
    c->after = HTTP_AFTER_LINGER;
    http_response_head(c, status, headers, sizeof headers / sizeof headers[0], (int64_t)len, NULL);
    if (c->req.framing == HTTP_FRAME_LENGTH)
        http_transport_add(&c->transport, body, len);
    http_connection_complete(c, HTTP_AFTER_LINGER);
}

static bool is_too_long(const struct http_request *req)
{
    return req->body_announced != HTTP_BODY_UNTOLD && req->body_announced > req->body_limit;
}

static void send_continue(struct http_connection *c)
{
    static const char CONTINUE[] = "HTTP/1.1 100 Continue\r\n\r\n";
    if (!c->parser.expects_continue)
        return;
    http_transport_add(&c->transport, CONTINUE, sizeof CONTINUE - 1);
    http_connection_mark(c);
}

/* The handler lets the body come. */
static void expect_body(struct http_connection *c)
{
    c->req.held = false;
    c->after = HTTP_AFTER_KEEP;
    if (is_too_long(&c->req)) /* for the handler's limit */
        refuse(c, 413, "request body too large");
    else
        send_continue(c);
}

void http_request_vouch(struct http_request *req, const struct proto_uuid *org)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held && c->waits == NULL);
    http_places_vouch(&c->server->places, c, org);
}

void http_request_hold_body(struct http_request *req)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    http_connection_set_state(c, CONN_HELD);
    c->transport.paused = true;
}

static void end_hold(struct http_connection *c)
{
    http_connection_set_state(c, CONN_BODY_IN);
    c->transport.paused = false;
    c->body_begins = true;
    http_connection_mark(c);
}

void http_request_read_body(struct http_request *req)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    if (c->state == CONN_CLOSED) {
        http_connection_complete(c, HTTP_AFTER_CUT);
        return;
    }
    end_hold(c);
    expect_body(c);
}

void http_request_stream_body(struct http_request *req, size_t limit, http_body_news *on_news,
                              void *arg)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held && c->state == CONN_HELD);
    req->body_limit = limit;
    req->on_body_news = on_news;
    req->body_arg = arg;
    end_hold(c);
    send_continue(c);
}

int http_request_replace_body(struct http_request *req, const char *bytes, size_t len)
{
    base_buf_clear(&req->body);
    const int rc = base_buf_add(&req->body, bytes, len);
    http_request_count_body(req);
    return rc;
}

void http_request_take_body(struct http_request *req, struct base_buf *out)
{
    struct http_connection *c = http_connection_of(req);
    const struct base_buf empty = *out;
    *out = req->body;
    req->body = empty;
    req->body_limit -= base_buf_len(out);
    req->body_taken += base_buf_len(out);
    http_request_count_body(req);
    if (c->state != CONN_BODY_IN)
        return;
    c->deadline_ms = uv_now(c->server->loop) + c->server->config.limits.body_ms;
    c->transport.paused = false;
    http_connection_mark(c);
}

static void offer_piece(struct http_connection *c)
{
    if (c->req.on_body_news == NULL || c->state != CONN_BODY_IN || c->transport.paused ||
        base_buf_len(&c->req.body) < HTTP_BODY_PIECE)
        return;
    c->transport.paused = true;
    c->req.on_body_news(c->req.body_arg, 0, NULL);
}

static bool may_stream(struct http_connection *c)
{
    const struct http_config *config = &c->server->config;
    return config->handler.may_stream && config->handler.may_stream(config->context, &c->req);
}

/* False: the handler has answered in on_head, or decides later. */
static bool passes_on_head(struct http_connection *c)
{
    const struct http_config *config = &c->server->config;
    c->req.held = true;
    c->after = HTTP_AFTER_LINGER; /* if the body is not read */
    if (config->handler.on_head)
        config->handler.on_head(config->context, &c->req);
    return c->state == CONN_BODY_IN;
}

/* The head is complete and legal; the body may follow. */
static void take_head(struct http_connection *c)
{
    http_connection_set_state(c, CONN_BODY_IN);
    if (c->overloaded)
        refuse(c, 503, "server is at its connection limit");
    else if (is_too_long(&c->req) && !may_stream(c))
        refuse(c, 413, "request body too large");
    else if (passes_on_head(c))
        expect_body(c);
}

/* The body is complete: the handler's turn. */
static void deliver(struct http_connection *c)
{
    struct http_server *server = c->server;
    if (c->req.on_body_news != NULL) {
        end_stream(c, 200, NULL);
        return;
    }
    http_connection_set_state(c, CONN_WORK);
    c->req.held = true;
    server->stats.requests++;
    server->config.handler.on_request(server->config.context, &c->req);
}

/* What an unfinished body costs: the bytes that it holds, times how long it has been coming. */
static uint64_t body_cost(const struct http_connection *c)
{
    const uint64_t left_ms = c->deadline_ms - uv_now(c->server->loop);
    return c->req.body_counted * (c->server->config.limits.body_ms - left_ms + 1);
}

/* Only bodies of the same key are compared. */
static struct http_connection *dearest_body(struct http_connection *c)
{
    struct http_connection *one, *dearest = c;
    TAILQ_FOREACH(one, &c->server->connections, all)
    {
        if (one->state == CONN_BODY_IN && one->claim.key == c->claim.key &&
            body_cost(one) > body_cost(dearest))
            dearest = one;
    }
    return dearest;
}

/* While the body of c makes it too many bytes, the dearest unfinished body is refused. That may be
 * c's own. So whoever sends slowly, or never ends, makes room for others. */
static void bound_bodies(struct http_connection *c)
{
    const struct http_server *server = c->server;
    while (server->stats.body_bytes > server->config.limits.body_total_bytes &&
           c->state == CONN_BODY_IN && (base_buf_len(&c->req.body) > 0 || c->req.decoder != NULL))
        refuse(dearest_body(c), 503, "server holds too many request bodies");
    while (c->req.body_counted > SHORT_BODY_BYTES && c->state == CONN_BODY_IN) {
        count(c);
        if (c->claim.key == NULL || http_claim_fits(&c->claim, http_claim_bytes(&c->claim)))
            return;
        struct http_connection *dearest = dearest_body(c);
        c->claim.memory->refusals++;
        refuse(dearest, 503, HTTP_MEMORY_REFUSAL);
        count(dearest);
    }
}

/* Parses until a request is complete or the bytes are used up. Returns how many are used. `parsed`
 * is how far the parser was before. */
static size_t read_request(struct http_connection *c, const char *p, size_t n,
                           enum http_parsed parsed)
{
    size_t used = 0;
    while (wants_request(c) && !c->req.body_arrived && (used < n || parsed == HTTP_PARSED_HEAD)) {
        if (c->state == CONN_IDLE) {
            if (p[used] == '\r' || p[used] == '\n') { /* RFC 9112 2.2: empty lines before */
                used++;
                continue;
            }
            http_parser_start(&c->parser, &c->req, &c->server->config.limits);
            http_connection_set_state(c, CONN_HEAD_IN);
        }
        used += http_parser_feed(&c->parser, p + used, n - used, &parsed);
        if (c->req.decoder != NULL)
            http_connection_mark(c); /* decode_piece goes on, and bounds the memory */
        else if (parsed == HTTP_PARSED_PART || parsed == HTTP_PARSED_REQUEST)
            bound_bodies(c); /* may refuse it */
        if (parsed == HTTP_PARSED_HEAD)
            take_head(c);
        else if (parsed == HTTP_PARSED_REQUEST && c->req.decoder != NULL)
            c->req.body_arrived = true;
        else if (parsed == HTTP_PARSED_REQUEST && c->state == CONN_BODY_IN)
            deliver(c);
        else if (parsed == HTTP_PARSED_REFUSED)
            refuse(c, c->parser.status, c->parser.reason);
        else if (parsed == HTTP_PARSED_NO_MEMORY)
            http_connection_close(c);
        else
            offer_piece(c);
    }
    return used;
}

/* Returns whether to throttle this body. Only servers with a memory budget do that. */
static bool delays_others(const struct http_connection *c)
{
    return c->state == CONN_BODY_IN && base_buf_len(&c->req.body) > HTTP_THROTTLE_FROM &&
           c->server->config.memory != NULL && c->server->connections_count > 1;
}

/* What comes after the last request of this connection is dropped. */
static size_t on_input(struct http_transport *t, const char *p, size_t n)
{
    struct http_connection *c = connection_of(t);
    if (c->state == CONN_HELD || c->body_begins)
        return 0; /* it comes behind what is unread */
    size_t used = wants_request(c) ? read_request(c, p, n, HTTP_PARSED_PART) : 0;
    if (delays_others(c))
        http_throttle_count(&c->server->throttle, &c->throttled, t, used);
    if (used < n || wants_request(c)) /* The bytes stay in memory, so they must be counted. */
        http_connection_mark(c);
    return c->after == HTTP_AFTER_KEEP || c->state == CONN_HELD || c->req.body_arrived ? used : n;
}

static void read_unread(struct http_connection *c, enum http_parsed parsed)
{
    struct base_buf *unread = &c->transport.unread;
    /* After a held head, the parser runs even without bytes. It must not get a null pointer. */
    const char *bytes = base_buf_len(unread) > 0 ? base_buf_at(unread) : "";
    base_buf_take(unread, read_request(c, bytes, base_buf_len(unread), parsed));
    if (!base_buf_len(unread))
        base_buf_close(unread);
}

/* From FLUSH back to IDLE, and on with the input that is there. */
static void next_request(struct http_connection *c)
{
    discard_long_body(c);
    http_request_clear(&c->req);
    if (c->claim.borrowed > 0) /* The loan was for the answer that has left. */
        http_claim_set(&c->claim, 0, 0);
    c->served = true;
    http_connection_set_state(c, CONN_IDLE);
    c->pipelined = base_buf_len(&c->transport.unread) ? c->pipelined + 1 : 0;
    if (c->pipelined > 0)
        read_unread(c, HTTP_PARSED_PART);
}

/* ---- the loop's turns ---- */

/* The last answer has left. */
static void finish(struct http_connection *c)
{
    const struct http_transport *t = &c->transport;
    if (c->after == HTTP_AFTER_RESET) {
        end(c, true);
    } else if (c->after == HTTP_AFTER_CUT || (t->ended && !t->tls)) {
        http_connection_close(c);
    } else {
        discard_long_body(c);
        http_request_clear(&c->req);
        http_connection_set_state(c, CONN_LINGER);
        if (http_transport_shutdown(&c->transport) != 0)
            http_connection_close(c);
    }
}

static bool may_start_next(const struct http_connection *c)
{
    return c->state == CONN_FLUSH && c->after == HTTP_AFTER_KEEP && base_buf_len(&c->rest) == 0 &&
           queued(c) <= PIPELINE_OUT_BYTES;
}

static bool takes_piece(const struct http_connection *c)
{
    return base_buf_len(&c->rest) > 0 && !c->is_paced &&
           http_transport_queued(&c->transport) <= HTTP_LOW_WATER;
}

static void on_pacer(uv_idle_t *handle)
{
    struct http_server *server = handle->data;
    for (struct http_connection *c; (c = TAILQ_FIRST(&server->paced)) != NULL;) {
        TAILQ_REMOVE(&server->paced, c, paced);
        c->is_paced = false;
        http_connection_mark(c);
    }
    uv_idle_stop(handle);
}

static void wait_one_turn(struct http_connection *c)
{
    c->is_paced = true;
    TAILQ_INSERT_TAIL(&c->server->paced, c, paced);
    (void)uv_idle_start(&c->server->pacer, on_pacer); /* cannot fail */
}

/* A long answer leaves in pieces, one in each turn of the loop. */
static void add_piece(struct http_connection *c)
{
    const size_t n = MIN(base_buf_len(&c->rest), HTTP_ANSWER_PIECE);
    http_transport_add(&c->transport, base_buf_at(&c->rest), n);
    base_buf_take(&c->rest, n);
    if (base_buf_len(&c->rest) == 0) {
        discard(c, &c->rest);
        return;
    }
    wait_one_turn(c);
}

/* A compressed body is decoded in pieces, one in each turn of the loop. So it delays other clients
 * no more than a plain one. Nothing is read from the socket while the decoder has work left. */
static void decode_piece(struct http_connection *c)
{
    struct http_request *req = &c->req;
    const bool is_offered =
        req->on_body_news != NULL && base_buf_len(&req->body) >= HTTP_BODY_PIECE;
    c->transport.paused = c->is_paced || is_offered;
    if (c->transport.paused)
        return;
    const struct http_decoded decoded = http_request_decode_piece(req);
    if (decoded.status != 0)
        refuse(c, decoded.status, decoded.reason);
    else
        bound_bodies(c);
    if (c->state != CONN_BODY_IN)
        return;
    if (req->decoder == NULL) {
        deliver(c);
        return;
    }
    offer_piece(c);
    if (decoded.more && c->state == CONN_BODY_IN) {
        c->transport.paused = true;
        wait_one_turn(c);
    }
}

static void tell_writable(struct http_connection *c)
{
    const struct http_config *config = &c->server->config;
    if (c->state != CONN_STREAM || !c->req.over_high_water || queued(c) > HTTP_LOW_WATER)
        return;
    c->req.over_high_water = false;
    if (config->handler.on_writable)
        config->handler.on_writable(config->context, &c->req);
}

void http_connection_advance(struct http_connection *c)
{
    if (c->state == CONN_CLOSED) {
        if (c->transport_closed && !c->req.held)
            connection_free(c);
        return;
    }
    if (c->body_begins) {
        c->body_begins = false;
        if (c->state == CONN_BODY_IN)
            read_unread(c, HTTP_PARSED_HEAD);
    }
    if (c->state == CONN_BODY_IN && c->req.decoder != NULL)
        decode_piece(c);
    do {
        /* Pipelined requests that are answered at once share a write. */
        while (may_start_next(c) && base_buf_len(&c->transport.unread))
            next_request(c);
        if (c->state != CONN_CLOSED && takes_piece(c))
            add_piece(c);
        if (c->state != CONN_CLOSED && http_transport_flush(&c->transport) != 0)
            http_connection_close(c);
        if (c->state == CONN_CLOSED)
            return;
        if (may_start_next(c) && !base_buf_len(&c->transport.unread)) {
            next_request(c);
            if (c->server->ends_idle)
                http_connection_end_input(c);
        }
        if (c->state == CONN_FLUSH && c->after != HTTP_AFTER_KEEP && !queued(c))
            finish(c);
    } while (may_start_next(c));
    if (c->state == CONN_FLUSH) { /* the client is slow to read its answer */
        discard_long_body(c);
        http_request_drop_body(&c->req);
    }
    if (c->state == CONN_FLUSH && takes_piece(c)) /* this flush has made room */
        http_connection_mark(c);
    count(c);
    tell_writable(c);
    if (c->state != CONN_CLOSED && http_transport_watch(&c->transport) != 0)
        http_connection_close(c);
}

static void on_ready(struct http_transport *t)
{
    http_connection_advance(connection_of(t));
}

static void on_gave_way(struct http_transport *t)
{
    http_connection_mark(connection_of(t));
}

static bool is_stalled(struct http_connection *c, uint64_t now_ms)
{
    uint64_t progress = http_transport_progress(&c->transport);
    if (!queued(c) || progress != c->stall_bytes || !c->stall_ms) {
        c->stall_bytes = progress;
        c->stall_ms = queued(c) ? now_ms : 0; /* Time with nothing to send does not count. */
        return false;
    }
    return now_ms - c->stall_ms >= c->server->config.limits.write_ms;
}

void http_connection_expire(struct http_connection *c, uint64_t now_ms)
{
    if (c->state == CONN_CLOSED)
        return;
    count(c);
    if (c->state <= CONN_HEAD_IN || c->state == CONN_LINGER)
        http_claim_assign_to(&c->claim, &c->server->guests, NULL);
    bool unwatched = c->req.held && !c->transport.reading;
    if (is_stalled(c, now_ms) || (unwatched && http_transport_peer_left(&c->transport)))
        http_connection_close(c);
    else if (!c->deadline_ms || now_ms < c->deadline_ms)
        return;
    else if (c->state == CONN_HEAD_IN)
        refuse(c, 408, "request head took too long");
    else if (c->state == CONN_BODY_IN)
        refuse(c, 408, "request body took too long");
    else
        http_connection_close(c);
}

/* ---- the start ---- */

static void on_shaker(uv_idle_t *handle)
{
    struct http_server *server = handle->data;
    struct http_connection *c = http_turns_take(&server->turns);
    if (c == NULL)
        uv_idle_stop(handle);
    else if (http_transport_peer_left(&c->transport))
        http_connection_close(c);
    else
        http_transport_shake(&c->transport);
}

static void on_handshake(struct http_transport *t)
{
    struct http_connection *c = connection_of(t);
    http_turns_add(&c->server->turns, c);
    (void)uv_idle_start(&c->server->shaker, on_shaker); /* cannot fail */
}

static void on_open(struct http_transport *t)
{
    http_connection_set_state(connection_of(t), CONN_IDLE);
}

struct http_connection *http_connection_new(struct http_server *server)
{
    static const struct http_transport_calls CALLS = {.on_handshake = on_handshake,
                                                      .on_open = on_open,
                                                      .on_input = on_input,
                                                      .on_ready = on_ready,
                                                      .on_gave_way = on_gave_way,
                                                      .on_end = on_end,
                                                      .on_closed = on_closed};
    struct http_connection *c = calloc(1, sizeof *c);
    if (!c || http_transport_init(&c->transport, server->loop, &CALLS, server->read_buffer) != 0) {
        free(c);
        return NULL;
    }
    c->server = server;
    c->claim.memory = server->config.memory;
    http_claim_assign_to(&c->claim, &server->guests, NULL);
    c->req.peer = c->peer;
    c->req.body_total = &server->stats.body_bytes;
    c->req.is_tls = server->config.tls != NULL;
    c->state = server->config.tls ? CONN_HANDSHAKE : CONN_IDLE;
    c->deadline_ms = uv_now(server->loop) + server->config.limits.head_ms;
    TAILQ_INSERT_TAIL(&server->connections, c, all);
    server->connections_count++;
    server->open_count++;
    return c;
}

int http_connection_accept(struct http_connection *c, enum http_admission admission)
{
    struct http_server *server = c->server;
    bool cut = admission == HTTP_ADMIT_CUT;
    int rv =
        http_transport_accept(&c->transport, server->offering, cut ? NULL : server->config.tls);
    c->overloaded = admission == HTTP_ADMIT_REFUSE;
    if (rv || cut) {
        end(c, cut);
        return rv;
    }
    http_transport_peer(&c->transport, c->peer);
    c->crowd = http_places_crowd(&server->places, c->peer);
    http_places_enter(&server->places, c, uv_now(server->loop));
    return 0;
}
