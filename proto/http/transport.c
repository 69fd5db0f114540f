/* SPDX-License-Identifier: Apache-2.0
 * Input goes through the loop's one read buffer. Only a handshake reads into the engine's own buffer:
 * the engine asks for a record's head and its body in turn, which costs three reads for one record.
 */
#include "proto/http/transport.h"

#include "proto/base/log.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

enum { FULL_READS_MAX = 4 }; /* in a row; from then on, one in each turn of the loop */
enum { FLUSH_RECORDS_MAX = 24 }; /* A flush encrypts so many TLS records, and then lets others run. */

static bool is_closing(const struct http_transport *t)
{
    return uv_is_closing((const uv_handle_t *)&t->tcp);
}

size_t http_transport_queued(const struct http_transport *t)
{
    size_t n = base_buf_len(&t->out) + base_buf_len(&t->inflight);
    return t->tls ? n + t->tls->sending : n;
}

uint64_t http_transport_progress(const struct http_transport *t)
{
    /* What libuv still holds of the write under way shrinks while the peer reads. */
    return t->sent_bytes - uv_stream_get_write_queue_size((const uv_stream_t *)&t->tcp);
}

bool http_transport_peer_left(const struct http_transport *t)
{
    struct tcp_info info;
    socklen_t len = sizeof info;
    uv_os_fd_t fd;
    if (uv_fileno((const uv_handle_t *)&t->tcp, &fd) != 0 ||
        getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) != 0)
        return false;
    return info.tcpi_state == TCP_CLOSE_WAIT || info.tcpi_state == TCP_CLOSE;
}

void http_transport_peer(const struct http_transport *t, char out[HTTP_PEER_BYTES])
{
    static const char mapped[] = "::ffff:"; /* an IPv4 client of a listener for both kinds */
    const size_t n = sizeof mapped - 1;
    struct sockaddr_storage addr;
    int len = sizeof addr;
    out[0] = '\0';
    if (uv_tcp_getpeername(&t->tcp, (struct sockaddr *)&addr, &len) != 0 ||
        uv_ip_name((const struct sockaddr *)&addr, out, HTTP_PEER_BYTES) != 0)
        return;
    if (strncmp(out, mapped, n) == 0 && strchr(out, '.'))
        memmove(out, out + n, strlen(out + n) + 1);
}

/* ---- input ---- */

static void offer(struct http_transport *t, const char *p, size_t n)
{
    size_t used = t->calls->on_input(t, p, n);
    if (used < n && !is_closing(t) && base_buf_add(&t->unread, p + used, n - used) != 0)
        t->calls->on_end(t, -ENOBUFS);
}

static bool shakes_hands(const struct http_transport *t)
{
    return t->secured_by != NULL && !t->open && !t->discarding;
}

static void on_alloc(uv_handle_t *handle, size_t hint, uv_buf_t *buf)
{
    (void)hint;
    struct http_transport *t = handle->data;
    size_t n = HTTP_READ_BYTES;
    char *p = t->read_buffer;
    if (shakes_hands(t)) /* NULL: it gets its engine first */
        p = t->tls ? (char *)br_ssl_engine_recvrec_buf(&t->tls->server.eng, &n) : NULL;
    *buf = uv_buf_init(p, p ? (unsigned)n : 0);
}

/* n: bytes for the engine; 0: there is no engine yet, and bytes wait in the socket. */
static void wait_turn(struct http_transport *t, size_t n)
{
    t->unshaken = n;
    t->shakes = true;
    int rv = http_transport_watch(t); /* stops reading */
    if (rv)
        t->calls->on_end(t, rv);
    else
        t->calls->on_handshake(t);
}

static void decrypt(struct http_transport *t)
{
    br_ssl_engine_context *engine = &t->tls->server.eng;
    size_t n;
    unsigned char *p = br_ssl_engine_recvapp_buf(engine, &n);
    offer(t, (const char *)p, n);
    br_ssl_engine_recvapp_ack(engine, n);
}

/* Gives the engine all that was read, and offers the clear text. The engine takes nothing while it
 * has to answer an alert or a renegotiation. If that answer cannot leave, the connection ends. */
static void take_records(struct http_transport *t, const char *p, size_t n)
{
    br_ssl_engine_context *engine = &t->tls->server.eng;
    bool flushed = false;
    while (!is_closing(t) && !t->discarding) {
        size_t room;
        unsigned char *in = br_ssl_engine_recvrec_buf(engine, &room);
        if (br_ssl_engine_current_state(engine) & BR_SSL_RECVAPP) {
            decrypt(t);
        } else if (n == 0) {
            t->calls->on_ready(t);
            return;
        } else if (in != NULL) {
            const size_t part = n < room ? n : room;
            memcpy(in, p, part);
            br_ssl_engine_recvrec_ack(engine, part);
            p += part;
            n -= part;
            flushed = false;
        } else if (!flushed) {
            t->calls->on_ready(t);
            flushed = true;
        } else {
            t->calls->on_end(t, -EPROTO);
        }
    }
}

/* libuv would read 2 MiB from a fast client before it serves the next one. */
static void give_way(struct http_transport *t, size_t n)
{
    t->full_reads = n == HTTP_READ_BYTES ? MIN(t->full_reads + 1, FULL_READS_MAX) : 0;
    if (t->full_reads < FULL_READS_MAX || !t->reading || is_closing(t))
        return;
    t->reading = false;
    (void)uv_read_stop((uv_stream_t *)&t->tcp); /* cannot fail */
    t->calls->on_gave_way(t);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
    struct http_transport *t = stream->data;
    if (n > 0 && shakes_hands(t)) {
        wait_turn(t, (size_t)n);
    } else if (n == UV_ENOBUFS && shakes_hands(t) && t->tls == NULL) {
        wait_turn(t, 0);
    } else if (n == UV_ENOBUFS) { /* the engine takes nothing now: the owner stops reading */
        t->calls->on_ready(t);
    } else if (n < 0) {
        t->calls->on_end(t, n == UV_EOF ? 0 : (int)n);
    } else if (n == 0 || t->discarding) {
        return;
    } else if (t->tls) {
        take_records(t, buf->base, (size_t)n);
        give_way(t, (size_t)n);
    } else {
        offer(t, buf->base, (size_t)n);
        int rv = is_closing(t) ? 0 : http_transport_watch(t);
        if (rv)
            t->calls->on_end(t, rv);
        give_way(t, (size_t)n);
    }
}

void http_transport_shake(struct http_transport *t)
{
    t->shakes = false;
    if (t->tls != NULL)
        br_ssl_engine_recvrec_ack(&t->tls->server.eng, t->unshaken);
    else
        t->tls = http_tls_session_new(t->secured_by);
    if (t->tls != NULL)
        t->calls->on_ready(t);
    else
        t->calls->on_end(t, -ENOMEM);
}

int http_transport_watch(struct http_transport *t)
{
    bool want = base_buf_len(&t->unread) < HTTP_PIPELINE_MAX;
    if (t->tls && !t->discarding)
        want = want && (br_ssl_engine_current_state(&t->tls->server.eng) & BR_SSL_RECVREC) != 0;
    want = want && !t->ended && !t->paused && !t->throttled && !t->shakes;
    if (want == t->reading)
        return 0;
    t->reading = want;
    if (want)
        return uv_read_start((uv_stream_t *)&t->tcp, on_alloc, on_read);
    return uv_read_stop((uv_stream_t *)&t->tcp);
}

/* ---- output ---- */

static void on_written(uv_write_t *write_req, int status)
{
    struct http_transport *t = write_req->data;
    if (is_closing(t))
        return;
    t->writing = false;
    if (status < 0) {
        t->calls->on_end(t, status);
        return;
    }
    if (t->tls) {
        br_ssl_engine_sendrec_ack(&t->tls->server.eng, t->tls->sending);
        t->tls->sending = 0;
    }
    base_buf_close(&t->inflight);
    t->calls->on_ready(t);
}

/* Nothing more is sent until the loop calls on_written. */
static int start_write(struct http_transport *t, uv_buf_t buf)
{
    t->write_req.data = t;
    int rv = uv_write(&t->write_req, (uv_stream_t *)&t->tcp, &buf, 1, on_written);
    if (rv)
        return rv;
    t->writing = true;
    t->sent_bytes += buf.len;
    return 0;
}

/* Returns how many bytes the socket took, 0 if a uv_write now sends all n, or a negative code. */
static ssize_t send_bytes(struct http_transport *t, char *p, size_t n)
{
    uv_buf_t buf = uv_buf_init(p, (unsigned)n);
    int rv = uv_try_write((uv_stream_t *)&t->tcp, &buf, 1);
    if (rv > 0) {
        t->sent_bytes += (size_t)rv;
        return rv;
    }
    if (rv != UV_EAGAIN && rv != 0)
        return rv;
    return start_write(t, buf);
}

static int flush_plain(struct http_transport *t)
{
    while (!t->writing && base_buf_len(&t->out)) {
        ssize_t n = send_bytes(t, base_buf_at(&t->out), base_buf_len(&t->out));
        if (n < 0)
            return (int)n;
        if (n > 0) {
            base_buf_take(&t->out, (size_t)n);
            continue;
        }
        /* libuv points into these bytes: they must not move when more is added to `out`. */
        struct base_buf empty = t->inflight;
        t->inflight = t->out;
        t->out = empty;
    }
    return 0;
}

/* ---- TLS ---- */

/* Sends one finished record: 0, also if a uv_write has taken it over, or a negative code. */
static int send_record(struct http_transport *t)
{
    br_ssl_engine_context *engine = &t->tls->server.eng;
    size_t n;
    unsigned char *p = br_ssl_engine_sendrec_buf(engine, &n);
    ssize_t sent = send_bytes(t, (char *)p, n);
    if (sent < 0)
        return (int)sent;
    if (sent == 0)
        t->tls->sending = n;
    else
        br_ssl_engine_sendrec_ack(engine, (size_t)sent);
    return 0;
}

/* As send_record, but the flush ends with this record, even if the socket would take more. */
static int send_last_record(struct http_transport *t)
{
    unsigned char *p = br_ssl_engine_sendrec_buf(&t->tls->server.eng, &t->tls->sending);
    return start_write(t, uv_buf_init((char *)p, (unsigned)t->tls->sending));
}

static void encrypt(struct http_transport *t)
{
    br_ssl_engine_context *engine = &t->tls->server.eng;
    size_t room;
    unsigned char *p = br_ssl_engine_sendapp_buf(engine, &room);
    size_t n = base_buf_len(&t->out) < room ? base_buf_len(&t->out) : room;
    memcpy(p, base_buf_at(&t->out), n);
    base_buf_take(&t->out, n);
    br_ssl_engine_sendapp_ack(engine, n);
    if (!base_buf_len(&t->out))
        br_ssl_engine_flush(engine, 0);
}

/* Most often a client uses http:// where https:// is needed. */
static void log_handshake(int error)
{
    if (error == BR_ERR_OK || error >= BR_ERR_RECV_FATAL_ALERT)
        return; /* the client left, or refused us: its own log says why */
    bool no_tls = error == BR_ERR_UNSUPPORTED_VERSION || error == BR_ERR_UNKNOWN_TYPE ||
                  error == BR_ERR_BAD_VERSION || error == BR_ERR_TOO_LARGE ||
                  error == BR_ERR_BAD_LENGTH;
    base_log_seldom(BASE_LOG_WARN, "handshake_failed",
                    no_tls ? "the client does not speak TLS: http:// instead of https://?"
                           : "no version or cipher suite in common, or a broken handshake",
                    BASE_I("code", error), NULL);
}

/* Runs the engine until it can do nothing without the socket. */
static int flush_tls(struct http_transport *t)
{
    unsigned records = 0;
    while (!is_closing(t)) {
        unsigned can = br_ssl_engine_current_state(&t->tls->server.eng);
        if (can & BR_SSL_CLOSED) { /* failed, or the peer's close_notify: it wants no more bytes */
            if (!t->open)
                log_handshake(br_ssl_engine_last_error(&t->tls->server.eng));
            return -ECONNRESET;
        }
        if ((can & BR_SSL_SENDREC) && !t->writing) {
            records++;
            int rv = records < FLUSH_RECORDS_MAX ? send_record(t) : send_last_record(t);
            if (rv)
                return rv;
            continue;
        }
        if (!t->open && (can & (BR_SSL_SENDAPP | BR_SSL_RECVAPP))) {
            t->open = true;
            t->calls->on_open(t);
        }
        if (can & BR_SSL_RECVAPP) /* it came right behind the handshake */
            decrypt(t);
        else if ((can & BR_SSL_SENDAPP) && base_buf_len(&t->out))
            encrypt(t);
        else
            return 0;
    }
    return 0;
}

/* ---- the end ---- */

static void on_shutdown(uv_shutdown_t *shutdown_req, int status)
{
    struct http_transport *t = shutdown_req->data;
    if (!is_closing(t) && (status < 0 || t->ended))
        t->calls->on_end(t, status);
}

/* The engine's close_notify first, then our end of stream. */
static int flush_end(struct http_transport *t)
{
    if (t->shut)
        return 0;
    while (t->tls && !t->writing &&
           (br_ssl_engine_current_state(&t->tls->server.eng) & BR_SSL_SENDREC)) {
        int rv = send_record(t);
        if (rv)
            return rv;
    }
    if (t->writing)
        return 0;
    t->shut = true;
    t->shutdown_req.data = t;
    return uv_shutdown(&t->shutdown_req, (uv_stream_t *)&t->tcp, on_shutdown);
}

int http_transport_shutdown(struct http_transport *t)
{
    t->discarding = true;
    base_buf_close(&t->unread);
    if (t->tls)
        br_ssl_engine_close(&t->tls->server.eng);
    return flush_end(t);
}

int http_transport_flush(struct http_transport *t)
{
    if (t->broken)
        return -ENOBUFS;
    if (t->discarding)
        return flush_end(t);
    int rv = t->tls ? flush_tls(t) : flush_plain(t);
    if (!base_buf_len(&t->out) && t->out.cap > HTTP_BUFFER_KEPT)
        base_buf_close(&t->out);
    return rv;
}

static void on_closed(uv_handle_t *handle)
{
    struct http_transport *t = handle->data;
    t->calls->on_closed(t);
}

void http_transport_close(struct http_transport *t, bool reset)
{
    if (!reset || uv_tcp_close_reset(&t->tcp, on_closed) != 0)
        uv_close((uv_handle_t *)&t->tcp, on_closed);
}

/* ---- life ---- */

int http_transport_init(struct http_transport *t, uv_loop_t *loop,
                        const struct http_transport_calls *calls, char read_buffer[HTTP_READ_BYTES])
{
    t->calls = calls;
    t->read_buffer = read_buffer;
    base_buf_init(&t->out, HTTP_QUEUE_MAX);
    base_buf_init(&t->inflight, HTTP_QUEUE_MAX);
    base_buf_init(&t->unread, HTTP_PIPELINE_MAX + HTTP_READ_BYTES + BR_SSL_BUFSIZE_INPUT);
    int rv = uv_tcp_init(loop, &t->tcp);
    t->tcp.data = t;
    return rv;
}

int http_transport_accept(struct http_transport *t, uv_tcp_t *listener, struct http_tls *tls)
{
    int rv = uv_accept((uv_stream_t *)listener, (uv_stream_t *)&t->tcp);
    if (rv)
        return rv;
    t->secured_by = tls;
    uv_tcp_nodelay(&t->tcp, 1);
    return http_transport_watch(t);
}

void http_transport_free(struct http_transport *t)
{
    base_buf_close(&t->out);
    base_buf_close(&t->inflight);
    base_buf_close(&t->unread);
    http_tls_session_free(t->tls);
}
