/* SPDX-License-Identifier: Apache-2.0
 * Input:  socket -> `unread` -> TLS engine -> framing -> on_frame.
 * Output: net_conn_send -> TLS engine -> `out` -> socket.
 *
 * pump() moves bytes until it needs the socket to go on. It never runs inside itself: what a
 * callback asks of its own connection only changes state, and the pump that called it acts on that.
 */
#include "proto/net/conn_maker.h"

#include "proto/base/buf.h"
#include "proto/net/framing.h"
#include "proto/net/loop_member.h"
#include "proto/net/revoked.h"
#include "proto/net/session.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HANDSHAKE_READ_BYTES = 16 * 1024 }; /* of a stranger, at a time */
enum { UNREAD_MAX = NET_READ_BYTES + BR_SSL_BUFSIZE_INPUT, PEER_TEXT = 64 };

enum state { HANDSHAKE /* or not connected yet */, OPEN, CLOSED };

struct net_conn {
    struct net_conn_head head;
    struct net_loop *loop;
    struct net_conn_config config;
    struct net_conn_maker maker;
    struct net_session *session; /* NULL: we are the server, and no byte has come */
    uv_tcp_t tcp;
    uv_connect_t connect;
    uv_write_t write;
    enum state state;
    bool was_open; /* when it ended */
    enum net_refusal refusal;
    bool reading;  /* libuv reads from the socket */
    bool writing;  /* libuv writes `inflight` */
    bool paused;
    bool pumping;      /* pump is on the stack */
    uint64_t since_ms; /* begin of the handshake, greeting or frame that is not whole; 0: neither */
    struct base_buf unread;        /* cipher text that the engine has not taken yet */
    struct base_buf out, inflight; /* cipher text to send: waiting, and with libuv */
    struct net_framing in;
    const char *cause; /* of its end */
    char peer[PEER_TEXT];
    void *user;
};

static void pump(struct net_conn *c);

/* ---- the end ---- */

static void on_tcp_closed(uv_handle_t *handle)
{
    struct net_conn *c = handle->data;
    struct net_loop *l = c->loop;
    if (c->maker.on_end)
        c->maker.on_end(c->maker.ctx, c, c->was_open, c->cause);
    if (c->was_open && c->config.calls.on_closed)
        c->config.calls.on_closed(c->config.calls.ctx, c, c->cause);
    net_loop_leave(l, &c->head.member);
    net_session_free(c->session);
    net_framing_close(&c->in);
    base_buf_close(&c->unread);
    base_buf_close(&c->out);
    base_buf_close(&c->inflight);
    free(c);
    net_loop_drop(l);
}

/* The state changes at once. The callbacks come later, from the loop, so that no caller is called
 * back from inside its own call. */
static void end(struct net_conn *c, const char *cause)
{
    if (c->state == CLOSED)
        return;
    c->was_open = c->state == OPEN;
    c->state = CLOSED;
    c->cause = cause;
    uv_close((uv_handle_t *)&c->tcp, on_tcp_closed);
}

/* ---- output ---- */

static void flush(struct net_conn *c);

static void on_written(uv_write_t *req, int status)
{
    struct net_conn *c = req->data;
    if (c->state == CLOSED)
        return;
    c->writing = false;
    base_buf_clear(&c->inflight);
    if (status < 0)
        end(c, uv_strerror(status));
    else
        flush(c);
}

/* Moves finished TLS records to `out`. false: no memory; the connection has ended. */
static bool drain(struct net_conn *c)
{
    while (br_ssl_engine_current_state(c->session->engine) & BR_SSL_SENDREC) {
        size_t n;
        const unsigned char *p = br_ssl_engine_sendrec_buf(c->session->engine, &n);
        if (base_buf_add(&c->out, p, n) != 0) {
            end(c, "out of memory");
            return false;
        }
        br_ssl_engine_sendrec_ack(c->session->engine, n);
    }
    return true;
}

static void write_out(struct net_conn *c)
{
    while (!c->writing && base_buf_len(&c->out) > 0) {
        uv_buf_t buf = uv_buf_init(base_buf_at(&c->out), (unsigned)base_buf_len(&c->out));
        int rv = uv_try_write((uv_stream_t *)&c->tcp, &buf, 1);
        if (rv > 0) {
            base_buf_take(&c->out, (size_t)rv);
            continue;
        }
        if (rv != 0 && rv != UV_EAGAIN) {
            end(c, uv_strerror(rv));
            return;
        }
        /* uv_write keeps a pointer to the bytes: they move to a buffer that nothing is added to. */
        struct base_buf empty = c->inflight;
        c->inflight = c->out;
        c->out = empty;
        buf = uv_buf_init(base_buf_at(&c->inflight), (unsigned)base_buf_len(&c->inflight));
        c->write.data = c;
        rv = uv_write(&c->write, (uv_stream_t *)&c->tcp, &buf, 1, on_written);
        if (rv != 0) {
            end(c, uv_strerror(rv));
            return;
        }
        c->writing = true;
    }
}

static void flush(struct net_conn *c)
{
    if (c->state == CLOSED)
        return;
    if (c->state == OPEN)
        br_ssl_engine_flush(c->session->engine, 0);
    if (drain(c))
        write_out(c);
}

/* false: the connection has ended. */
static bool encrypt(struct net_conn *c, const uint8_t *p, size_t n)
{
    while (n > 0) {
        size_t room;
        unsigned char *to = br_ssl_engine_sendapp_buf(c->session->engine, &room);
        if (!to) {
            if (!(br_ssl_engine_current_state(c->session->engine) & BR_SSL_SENDREC)) {
                end(c, net_session_cause(c->session));
                return false;
            }
            if (!drain(c))
                return false;
            continue;
        }
        room = room < n ? room : n;
        memcpy(to, p, room);
        br_ssl_engine_sendapp_ack(c->session->engine, room);
        p += room;
        n -= room;
    }
    return true;
}

/* Returns 0 even if the connection ends in here: part of the frame may have left. on_closed
 * tells. */
static int send_bytes(struct net_conn *c, uint32_t tag, const void *head, size_t head_len,
                      const void *body, size_t body_len)
{
    uint8_t frame_head[NET_FRAME_HEAD];
    const size_t len = head_len + body_len;
    if (c->state != OPEN)
        return -ENOTCONN;
    if (base_buf_len(&c->out) + base_buf_len(&c->inflight) + len > c->config.queue_max)
        return -ENOBUFS;
    net_framing_head(frame_head, len, tag);
    if (encrypt(c, frame_head, sizeof frame_head) && encrypt(c, head, head_len) &&
        encrypt(c, body, body_len))
        net_loop_flush_later(c->loop, &c->head.member);
    return 0;
}

static int send_frame(struct net_conn *c, struct net_frame *f)
{
    int rv = send_bytes(c, f->tag, f->bytes, f->len, NULL, 0);
    if (rv == 0)
        net_frame_free(f);
    return rv;
}

int net_conn_send_parts(struct net_conn *c, const void *head, size_t head_len, const void *body,
                        size_t body_len)
{
    return send_bytes(c, 0, head, head_len, body, body_len);
}

/* ---- input ---- */

/* Takes clear text from the engine, at most to the end of one frame. */
static void decrypt(struct net_conn *c)
{
    size_t n;
    const unsigned char *p = br_ssl_engine_recvapp_buf(c->session->engine, &n);
    if (net_framing_idle(&c->in))
        c->since_ms = uv_now(net_loop_uv(c->loop));
    const size_t used = net_framing_take(&c->in, p, n);
    if (used == 0) {
        end(c, c->in.error);
        return;
    }
    br_ssl_engine_recvapp_ack(c->session->engine, used);
    struct net_frame *f = net_framing_frame(&c->in);
    if (net_framing_idle(&c->in))
        c->since_ms = 0;
    if (f)
        c->config.calls.on_frame(c->config.calls.ctx, c, f);
}

/* Gives cipher text to the engine. */
static void feed(struct net_conn *c)
{
    size_t room, n = base_buf_len(&c->unread);
    unsigned char *to = br_ssl_engine_recvrec_buf(c->session->engine, &room);
    n = n < room ? n : room;
    memcpy(to, base_buf_at(&c->unread), n);
    base_buf_take(&c->unread, n);
    br_ssl_engine_recvrec_ack(c->session->engine, n);
}

/* The engine has closed. Its last record, an alert, still goes out if the socket takes it. */
static void engine_closed(struct net_conn *c)
{
    const char *cause = net_session_cause(c->session);
    if (!c->writing && base_buf_len(&c->out) > 0) {
        uv_buf_t buf = uv_buf_init(base_buf_at(&c->out), (unsigned)base_buf_len(&c->out));
        (void)uv_try_write((uv_stream_t *)&c->tcp, &buf, 1);
    }
    end(c, cause);
}

static void become_open(struct net_conn *c)
{
    uint8_t greeting[NET_GREETING];
    c->refusal = c->session->refusal;
    if (c->refusal != NET_NOT_REFUSED) { /* Our Finished message is still in `out`, and stays. */
        end(c, net_session_cause(c->session));
        return;
    }
    if (c->maker.on_finished && !c->maker.on_finished(c->maker.ctx, c)) {
        end(c, "too many connections");
        return;
    }
    c->state = OPEN;
    c->since_ms = 0;
    net_framing_greeting(greeting, c->config.pattern);
    if (!encrypt(c, greeting, sizeof greeting))
        return;
    net_loop_flush_later(c->loop, &c->head.member);
    if (c->config.calls.on_open)
        c->config.calls.on_open(c->config.calls.ctx, c);
}

static void on_alloc(uv_handle_t *handle, size_t hint, uv_buf_t *buf)
{
    const struct net_conn *c = handle->data;
    (void)hint;
    *buf = uv_buf_init(net_loop_read_buffer(c->loop),
                       c->state == HANDSHAKE ? HANDSHAKE_READ_BYTES : NET_READ_BYTES);
}

static const char *read_error(const struct net_conn *c, int error)
{
    if (c->state == HANDSHAKE)
        return NET_CLOSED_IN_HANDSHAKE;
    return error == UV_EOF ? NET_CLOSED_BY_PEER : uv_strerror(error);
}

static void start_or_stop_reading(struct net_conn *c);

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
    struct net_conn *c = stream->data;
    if (c->state == CLOSED || n == 0)
        return;
    if (n < 0)
        end(c, read_error(c, (int)n));
    else if (base_buf_add(&c->unread, buf->base, (size_t)n) != 0)
        end(c, "out of memory");
    else if (c->state == OPEN || !c->maker.on_bytes)
        pump(c);
    else {
        start_or_stop_reading(c);
        c->maker.on_bytes(c->maker.ctx, c);
    }
}

/* Reads from the socket only when the engine has taken everything read before. */
static void start_or_stop_reading(struct net_conn *c)
{
    const bool want = !c->paused && base_buf_len(&c->unread) == 0;
    if (c->state == CLOSED || want == c->reading)
        return;
    c->reading = want;
    int rv = want ? uv_read_start((uv_stream_t *)&c->tcp, on_alloc, on_read)
                  : uv_read_stop((uv_stream_t *)&c->tcp);
    if (rv != 0)
        end(c, uv_strerror(rv));
}

static void pump(struct net_conn *c)
{
    if (c->pumping)
        return;
    c->pumping = true;
    for (bool more = true; more && c->state != CLOSED;) {
        const unsigned can = br_ssl_engine_current_state(c->session->engine);
        if (can & BR_SSL_CLOSED) {
            engine_closed(c);
        } else if (can & BR_SSL_SENDREC) {
            if (drain(c))
                net_loop_flush_later(c->loop, &c->head.member);
        } else if (c->state == HANDSHAKE && (can & BR_SSL_SENDAPP)) {
            become_open(c);
        } else if ((can & BR_SSL_RECVAPP) && !c->paused) {
            decrypt(c);
        } else if ((can & BR_SSL_RECVREC) && base_buf_len(&c->unread) > 0) {
            feed(c);
        } else {
            more = false;
        }
    }
    c->pumping = false;
    start_or_stop_reading(c);
}

void net_conn_pause(struct net_conn *c)
{
    c->paused = true;
    if (!c->pumping)
        start_or_stop_reading(c);
}

void net_conn_resume(struct net_conn *c)
{
    if (c->state == CLOSED)
        return;
    c->paused = false;
    pump(c);
}

/* ---- the loop's calls ---- */

static struct net_conn *conn_of(struct net_member *m)
{
    return (struct net_conn *)m; /* its first field */
}

static void on_flush(struct net_member *m)
{
    flush(conn_of(m));
}

static void on_sweep(struct net_member *m, uint64_t now_ms)
{
    struct net_conn *c = conn_of(m);
    if (c->state == OPEN && net_session_revoked(c->session))
        end(c, NET_PEER_REVOKED);
    if (c->since_ms == 0 || c->paused || c->state == CLOSED)
        return;
    if (c->state == HANDSHAKE && now_ms - c->since_ms > NET_HANDSHAKE_LIMIT_MS)
        end(c, NET_HANDSHAKE_TOO_LONG);
    else if (c->state == OPEN && now_ms - c->since_ms > NET_FRAME_LIMIT_MS)
        end(c, "a frame took too long to arrive");
}

static void on_loop_close(struct net_member *m)
{
    struct net_conn *c = conn_of(m);
    c->maker.on_end = NULL;
    end(c, "closed by us");
}

/* ---- life ---- */

struct net_conn *net_conn_new(struct net_loop *l, const struct net_conn_config *config,
                              const char *server_name, struct net_conn_maker maker)
{
    static const struct net_member_calls calls = {
        .flush = on_flush, .sweep = on_sweep, .close = on_loop_close};
    struct net_conn *c = calloc(1, sizeof *c);
    if (!c)
        return NULL;
    if (server_name)
        c->session = net_session_new(config->tls, server_name);
    if ((server_name && !c->session) || uv_tcp_init(net_loop_uv(l), &c->tcp) != 0) {
        net_session_free(c->session);
        free(c);
        return NULL;
    }
    c->head.kind = &net_own_socket;
    c->loop = l;
    c->config = *config;
    c->maker = maker;
    c->tcp.data = c;
    base_buf_init(&c->unread, UNREAD_MAX);
    base_buf_init(&c->out, 0);
    base_buf_init(&c->inflight, 0);
    net_framing_init(&c->in, config->frame_max, config->pattern);
    c->since_ms = uv_now(net_loop_uv(l));
    net_loop_join(l, &c->head.member, &calls);
    net_loop_hold(l);
    return c;
}

static void name_peer(struct net_conn *c, struct sockaddr_storage *a)
{
    char host[INET6_ADDRSTRLEN] = "?";
    int n = sizeof *a;
    unsigned port = 0;
    *a = (struct sockaddr_storage){.ss_family = AF_INET};
    if (uv_tcp_getpeername(&c->tcp, (struct sockaddr *)a, &n) == 0) {
        (void)uv_ip_name((const struct sockaddr *)a, host, sizeof host);
        port = a->ss_family == AF_INET6 ? ntohs(((const struct sockaddr_in6 *)a)->sin6_port)
                                        : ntohs(((const struct sockaddr_in *)a)->sin_port);
    }
    (void)snprintf(c->peer, sizeof c->peer, "%s:%u", host, port);
}

static void begin_handshake(struct net_conn *c, struct sockaddr_storage *from)
{
    name_peer(c, from);
    (void)uv_tcp_nodelay(&c->tcp, 1); /* without these options it still carries frames */
    (void)uv_tcp_keepalive(&c->tcp, 1, NET_KEEPALIVE_S);
    c->since_ms = uv_now(net_loop_uv(c->loop));
}

void net_conn_accept(struct net_conn *c, uv_stream_t *listener, struct sockaddr_storage *from)
{
    int rv = uv_accept(listener, (uv_stream_t *)&c->tcp);
    begin_handshake(c, from);
    if (rv != 0)
        end(c, uv_strerror(rv));
    else
        start_or_stop_reading(c);
}

/* The TLS engine needs 40 KiB: connections that never send a byte do without. */
void net_conn_shake(struct net_conn *c)
{
    if (c->state == CLOSED)
        return;
    if (!c->session)
        c->session = net_session_new(c->config.tls, NULL);
    if (c->session)
        pump(c);
    else
        end(c, "out of memory");
}

/* A machine that vanishes closes no connection, and TCP would retransmit to it for 15 minutes. Its
 * node may be back at another address long before, but only a new dial resolves the name again. */
void net_limit_retransmission(int fd)
{
    const unsigned limit_ms = NET_ACK_LIMIT_MS;
    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
}

static void on_connected(uv_connect_t *req, int status)
{
    struct net_conn *c = req->data;
    if (c->state == CLOSED)
        return;
    struct sockaddr_storage to;
    if (status < 0) {
        end(c, uv_strerror(status));
        return;
    }
    uv_os_fd_t fd;
    if (uv_fileno((uv_handle_t *)&c->tcp, &fd) == 0)
        net_limit_retransmission(fd);
    begin_handshake(c, &to);
    pump(c);
}

static struct net_conn *dial(struct net_loop *l, const struct net_conn_config *config,
                             const char *server_name, const struct sockaddr *to,
                             struct net_conn_maker maker)
{
    struct net_conn *c = net_conn_new(l, config, server_name, maker);
    if (!c)
        return NULL;
    c->connect.data = c;
    int rv = uv_tcp_connect(&c->connect, &c->tcp, to, on_connected);
    if (rv != 0)
        end(c, uv_strerror(rv));
    return c;
}

static bool is_open(const struct net_conn *c)
{
    return c->state == OPEN;
}

const struct net_conn_kind net_own_socket = {
    .dial = dial, .is_open = is_open, .send = send_frame, .close = end};

/* ---- connections of either kind ---- */

static const struct net_conn_kind *kind_of(const struct net_conn *c)
{
    return ((const struct net_conn_head *)c)->kind;
}

bool net_conn_is_open(const struct net_conn *c)
{
    return kind_of(c)->is_open(c);
}

int net_conn_send(struct net_conn *c, struct net_frame *f)
{
    return kind_of(c)->send(c, f);
}

void net_conn_close(struct net_conn *c, const char *cause)
{
    kind_of(c)->close(c, cause);
}

/* ---- the other side ---- */

const char *net_conn_peer(const struct net_conn *c)
{
    return c->peer;
}

struct net_dates net_conn_peer_dates(const struct net_conn *c)
{
    return net_dates_of(c->session->leaf, c->session->leaf_n);
}

enum net_refusal net_conn_refusal(const struct net_conn *c)
{
    return c->refusal;
}

void net_conn_edge_name(const struct net_conn *c, char *out, size_t size)
{
    net_session_edge_name(c->session, out, size);
}

void net_conn_key_id(const struct net_conn *c, uint8_t *out)
{
    net_key_id(out, &c->session->x509.pkey);
}

void net_conn_set_user(struct net_conn *c, void *user)
{
    c->user = user;
}

void *net_conn_user(const struct net_conn *c)
{
    return c->user;
}
