/* SPDX-License-Identifier: Apache-2.0
 * libnng's sockets are never closed, because nng_close would make the loop wait for libnng's
 * threads. They go back to a pool with their struct. So late callbacks always find the struct, and
 * tell by the pipe's id that they are late. A socket has no send buffer, because a request in it
 * would leave on the next connection.
 */
#include "proto/net/nng_socket.h"

#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/net/conn_maker.h"
#include "proto/net/keyring.h"
#include "proto/net/nng_engine.h"
#include "proto/net/nng_library.h"

#include <errno.h>
#include <nng/protocol/reqrep0/req.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    TAG_BYTES = 4,
    URL_MAX = 128,
    DIAL_STACK_BYTES = 256 * 1024,
    NEVER_MS = 24 * 3600 * 1000, /* libnng's pause before it dials again, which dialer.c does */
};

struct frames {
    struct net_frame *first, *last; /* linked by `to` */
    size_t bytes;
};

struct net_socket {
    struct net_socket *next; /* in the pool */
    nng_socket socket;
    nng_aio *receive, *send;
    nng_dialer dialer;
    struct net_link *link;
    size_t queue_max;
    int64_t certificate_ends_s; /* of our own */

    pthread_mutex_t mutex; /* guards the fields below */
    unsigned users;        /* the owner, the dialling thread, and a send under way */
    uv_async_t *wake;      /* NULL: the owner has closed the socket */
    bool is_dialling, has_connected, is_sending;
    int error; /* libnng's code of the first failure */
    nng_pipe pipe;
    uint64_t awaited; /* requests without a reply; bounds `in` */
    struct frames in, out;
};

/* It is as large as the most connections and attempts that the process has had at once. */
static struct net_socket *pool;
static pthread_mutex_t pool_mutex = PTHREAD_MUTEX_INITIALIZER;

/* ---- frames ---- */

static void push(struct frames *q, struct net_frame *f)
{
    f->to = NULL;
    if (q->first)
        q->last->to = f;
    else
        q->first = f;
    q->last = f;
    q->bytes += f->len;
}

static struct net_frame *pop(struct frames *q)
{
    struct net_frame *f = q->first;
    if (f) {
        q->first = f->to;
        q->bytes -= f->len;
    }
    return f;
}

static void drop_all(struct frames *q)
{
    while (q->first)
        net_frame_free(pop(q));
}

/* The tag goes into the body. As a header, it would cost libnng one more task. */
static nng_msg *message_of(const struct net_frame *f)
{
    nng_msg *m;
    const uint32_t tag = htonl(f->tag);
    if (nng_msg_alloc(&m, TAG_BYTES + f->len) != 0)
        return NULL;
    memcpy(nng_msg_body(m), &tag, TAG_BYTES);
    memcpy((uint8_t *)nng_msg_body(m) + TAG_BYTES, f->bytes, f->len);
    return m;
}

/* ---- any thread, with the mutex ---- */

static void tell_owner(struct net_socket *s, int error)
{
    if (s->error == 0)
        s->error = error;
    if (s->wake)
        (void)uv_async_send(s->wake);
}

static void leave_and_unlock(struct net_socket *s)
{
    const bool is_last = --s->users == 0;
    pthread_mutex_unlock(&s->mutex);
    if (!is_last)
        return;
    pthread_mutex_lock(&pool_mutex);
    s->next = pool;
    pool = s;
    pthread_mutex_unlock(&pool_mutex);
}

static void begin_send(struct net_socket *s, nng_msg *m)
{
    s->is_sending = true;
    s->users++;
    nng_aio_set_msg(s->send, m);
    nng_send_aio(s->socket, s->send);
}

/* ---- libnng's threads ---- */

static void on_sent(void *arg)
{
    struct net_socket *s = arg;
    pthread_mutex_lock(&s->mutex);
    if (nng_aio_result(s->send) != 0)
        nng_msg_free(nng_aio_get_msg(s->send));
    s->is_sending = false;
    struct net_frame *next = pop(&s->out);
    if (next) {
        nng_msg *m = message_of(next);
        net_frame_free(next);
        if (m)
            begin_send(s, m);
        else
            tell_owner(s, NNG_ENOMEM);
    }
    leave_and_unlock(s);
}

static void keep_reply(struct net_socket *s, nng_msg *m)
{
    struct net_frame *f = net_frame_of(nng_msg_body(m), nng_msg_len(m));
    if (!f) {
        tell_owner(s, NNG_ENOMEM);
        return;
    }
    (void)nng_msg_header_trim_u32(m, &f->tag); /* libnng passes no reply without a tag. */
    push(&s->in, f);
    s->awaited--;
    tell_owner(s, 0);
}

/* A receive cannot fail, because the socket is never closed and has no timeout. */
static void on_received(void *arg)
{
    struct net_socket *s = arg;
    CHECK(nng_aio_result(s->receive) == 0);
    nng_msg *m = nng_aio_get_msg(s->receive);
    pthread_mutex_lock(&s->mutex);
    if (s->wake && s->awaited > 0 && nng_msg_get_pipe(m).id == s->pipe.id)
        keep_reply(s, m);
    pthread_mutex_unlock(&s->mutex);
    nng_msg_free(m);
    nng_recv_aio(s->socket, s->receive);
}

static void on_pipe(nng_pipe pipe, nng_pipe_ev event, void *arg)
{
    struct net_socket *s = arg;
    pthread_mutex_lock(&s->mutex);
    if (event == NNG_PIPE_EV_ADD_PRE)
        s->pipe = pipe;
    else if (pipe.id == s->pipe.id)
        tell_owner(s, NNG_ECONNSHUT);
    pthread_mutex_unlock(&s->mutex);
}

/* ---- the thread of an attempt ---- */

/* Only a blocking dial tells that it has failed, and why. */
static void *run_dial(void *arg)
{
    struct net_socket *s = arg;
    (void)pthread_setname_np(pthread_self(), "nng:dial");
    const int rv = nng_dialer_start(s->dialer, 0);
    pthread_mutex_lock(&s->mutex);
    s->is_dialling = false;
    s->has_connected = rv == 0;
    tell_owner(s, rv);
    const bool is_abandoned = s->wake == NULL;
    pthread_mutex_unlock(&s->mutex);
    if (is_abandoned)
        (void)nng_dialer_close(s->dialer);
    pthread_mutex_lock(&s->mutex);
    leave_and_unlock(s);
    return NULL;
}

static bool start_thread(struct net_socket *s)
{
    pthread_attr_t attributes;
    pthread_t thread;
    (void)pthread_attr_init(&attributes); /* These three cannot fail. */
    (void)pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    (void)pthread_attr_setstacksize(&attributes, DIAL_STACK_BYTES);
    const int rv = pthread_create(&thread, &attributes, run_dial, s);
    (void)pthread_attr_destroy(&attributes);
    return rv == 0;
}

/* ---- the owner's calls ---- */

/* An idle pipe takes the message at once, which needs no callback on another thread. */
static int send_locked(struct net_socket *s, struct net_frame *f)
{
    if (s->out.bytes + f->len > s->queue_max)
        return -ENOBUFS;
    if (s->is_sending) {
        push(&s->out, f);
        return 0;
    }
    nng_msg *m = message_of(f);
    if (!m)
        return -ENOBUFS;
    net_frame_free(f);
    if (nng_sendmsg(s->socket, m, NNG_FLAG_NONBLOCK) != 0)
        begin_send(s, m);
    return 0;
}

int net_socket_send(struct net_socket *s, struct net_frame *f)
{
    pthread_mutex_lock(&s->mutex);
    const int rv = send_locked(s, f);
    if (rv == 0)
        s->awaited++;
    pthread_mutex_unlock(&s->mutex);
    return rv;
}

static const char *cause_in_handshake(const struct net_socket *s)
{
    if (s->certificate_ends_s > 0 && s->certificate_ends_s < base_wall_us() / 1000000)
        return "closed by the other side in the handshake: our certificate has expired";
    return NET_CLOSED_IN_HANDSHAKE;
}

/* A failed connect has libuv's words, as between nodes. */
static const char *cause_of(struct net_socket *s)
{
    if (net_link_cause(s->link))
        return net_link_cause(s->link);
    if (s->error == NNG_ENOMEM)
        return "out of memory";
    if (s->has_connected)
        return NET_SOCKET_ENDED;
    if (net_link_has_begun(s->link))
        return cause_in_handshake(s);
    switch (s->error) {
    case NNG_ECONNREFUSED:
        return uv_strerror(UV_ECONNREFUSED);
    case NNG_ECONNRESET:
        return uv_strerror(UV_ECONNRESET);
    case NNG_ETIMEDOUT:
        return uv_strerror(UV_ETIMEDOUT);
    case NNG_ENOFILES:
        return uv_strerror(UV_EMFILE);
    case NNG_EUNREACHABLE:
        return "host or network is unreachable";
    default:
        return nng_strerror(s->error);
    }
}

struct net_socket_news net_socket_take(struct net_socket *s)
{
    pthread_mutex_lock(&s->mutex);
    struct net_socket_news news = {.has_connected = s->has_connected, .replies = s->in.first};
    s->in = (struct frames){0};
    if (s->error != 0 && !s->is_dialling)
        news.end = cause_of(s);
    pthread_mutex_unlock(&s->mutex);
    return news;
}

bool net_socket_has_begun(struct net_socket *s)
{
    return net_link_has_begun(s->link);
}

bool net_socket_is_revoked(struct net_socket *s)
{
    return net_link_revoked(s->link);
}

bool net_socket_is_gone(struct net_socket *s)
{
    nng_sockaddr peer;
    pthread_mutex_lock(&s->mutex);
    const nng_pipe pipe = s->pipe;
    pthread_mutex_unlock(&s->mutex);
    return nng_pipe_get_addr(pipe, NNG_OPT_REMADDR, &peer) != 0;
}

/* libnng loses a descriptor, or never returns from the dial, if a dialer is closed between two
 * steps of an attempt. So an attempt is only interrupted while it waits for the server's bytes. Any
 * other attempt fails by itself, at the closed link or within NET_ACK_LIMIT_MS of its connect. Its
 * thread then closes the dialer. */
void net_socket_close(struct net_socket *s)
{
    const bool is_waiting = net_link_close(s->link);
    pthread_mutex_lock(&s->mutex);
    s->wake = NULL;
    drop_all(&s->in);
    drop_all(&s->out);
    if (s->is_sending)
        nng_aio_cancel(s->send);
    const bool may_close = is_waiting || !s->is_dialling;
    pthread_mutex_unlock(&s->mutex);
    if (may_close)
        (void)nng_dialer_close(s->dialer);
    pthread_mutex_lock(&s->mutex);
    leave_and_unlock(s);
}

/* ---- dialling ---- */

static struct net_socket *new_socket(void)
{
    struct net_socket *s = calloc(1, sizeof *s);
    if (!s)
        return NULL;
    if (nng_aio_alloc(&s->receive, on_received, s) != 0 ||
        nng_aio_alloc(&s->send, on_sent, s) != 0 || nng_req0_open_raw(&s->socket) != 0) {
        nng_aio_free(s->receive);
        nng_aio_free(s->send);
        free(s);
        return NULL;
    }
    (void)pthread_mutex_init(&s->mutex, NULL); /* These four cannot fail. */
    (void)nng_socket_set_ms(s->socket, NNG_OPT_RECONNMINT, NEVER_MS);
    (void)nng_pipe_notify(s->socket, NNG_PIPE_EV_ADD_PRE, on_pipe, s);
    (void)nng_pipe_notify(s->socket, NNG_PIPE_EV_REM_POST, on_pipe, s);
    nng_recv_aio(s->socket, s->receive);
    return s;
}

static struct net_socket *take_socket(void)
{
    pthread_mutex_lock(&pool_mutex);
    struct net_socket *s = pool;
    if (s)
        pool = s->next;
    pthread_mutex_unlock(&pool_mutex);
    return s ? s : new_socket();
}

static void url_of(const struct sockaddr *to, char url[URL_MAX])
{
    char host[INET6_ADDRSTRLEN] = "";
    (void)uv_ip_name(to, host, sizeof host);
    if (to->sa_family == AF_INET6) {
        const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)to;
        (void)snprintf(url, URL_MAX, "tls+tcp://[%s%%%u]:%u", host, v6->sin6_scope_id,
                       ntohs(v6->sin6_port));
    } else {
        const struct sockaddr_in *v4 = (const struct sockaddr_in *)to;
        (void)snprintf(url, URL_MAX, "tls+tcp://%s:%u", host, ntohs(v4->sin_port));
    }
}

static bool make_dialer(struct net_socket *s, const struct net_conn_config *config,
                        const char *server_name, const struct sockaddr *to)
{
    char url[URL_MAX];
    url_of(to, url);
    if (nng_dialer_create(&s->dialer, s->socket, url) != 0)
        return false;
    /* These three cannot fail. */
    (void)nng_dialer_set_size(s->dialer, NNG_OPT_RECVMAXSZ, TAG_BYTES + config->frame_max);
    (void)nng_dialer_set_bool(s->dialer, NNG_OPT_TCP_NODELAY, true);
    (void)nng_dialer_set_bool(s->dialer, NNG_OPT_TCP_KEEPALIVE, true);
    s->link = net_link_new(s->dialer, config->tls, server_name);
    if (!s->link)
        (void)nng_dialer_close(s->dialer);
    return s->link != NULL;
}

static struct net_socket *dial(const struct net_conn_config *config, const char *server_name,
                               const struct sockaddr *to, uv_async_t *wake)
{
    struct net_socket *s = net_nng_start() ? take_socket() : NULL;
    if (!s)
        return NULL;
    const bool has_dialer = make_dialer(s, config, server_name, to);
    pthread_mutex_lock(&s->mutex);
    s->users = 1;
    if (!has_dialer) {
        leave_and_unlock(s);
        return NULL;
    }
    s->queue_max = config->queue_max;
    s->certificate_ends_s = net_keyring_dates(net_tls_keyring(config->tls)).ends_s;
    s->wake = wake;
    s->has_connected = false;
    s->error = 0;
    s->pipe.id = 0;
    s->awaited = 0;
    s->is_dialling = start_thread(s);
    if (s->is_dialling)
        s->users++;
    else
        tell_owner(s, NNG_ENOMEM);
    pthread_mutex_unlock(&s->mutex);
    return s;
}

/* New threads inherit the signal mask. If one of them took SIGTERM, an edge would not drain. */
struct net_socket *net_socket_dial(const struct net_conn_config *config, const char *server_name,
                                   const struct sockaddr *to, uv_async_t *wake)
{
    sigset_t all;
    sigset_t before;
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_BLOCK, &all, &before);
    struct net_socket *s = dial(config, server_name, to, wake);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    return s;
}
