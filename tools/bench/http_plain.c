/* SPDX-License-Identifier: Apache-2.0
 * The loop of a thread: sockets, epoll and llhttp. It shares the machine with what it measures, so a
 * call costs it little: one write, one or two reads, no allocation.
 *
 *   closed --connect--> connecting --writable--> shaking (TLS only) --> idle --due--> busy
 *     ^---- failure (waits RETRY_NS)                                     ^---answer----'
 */
#include "proto/base/clock.h"
#include "tools/bench/http.h"

#include <errno.h>
#include <llhttp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    EVENTS = 256,
    READ_MAX = 65536,
    ANSWER_KEPT = 1 << 20, /* for --expect */
    DIALS_MAX = 64,        /* under way at once; with more, handshakes wait until they time out */
    OPENING_MAX = 8        /* the same for whole streams, with --watch */
};
#define RETRY_NS UINT64_C(100000000)
#define SWEEP_NS UINT64_C(200000000)
#define NEVER_NS (UINT64_MAX / 2)

enum state { CLOSED, CONNECTING, SHAKING, IDLE, BUSY };

struct connection {
    llhttp_t parser;
    struct plain *t;
    struct connection *next; /* while idle */
    enum state state;
    int fd;
    SSL *ssl;
    const char *unsent; /* of the request */
    size_t unsent_n;
    char *room; /* with --turns: for the head, and then the conversation */
    struct conversation conversation;
    struct base_buf answer; /* with --expect */
    uint64_t due_ns, begun_ns, retry_ns;
    struct http_chunk chunk;
    bool complete, keep;
};

struct plain {
    const struct http_load *load;
    struct http_figures *f;
    struct load_schedule schedule;
    llhttp_settings_t settings;
    struct connection *connections, *idle;
    unsigned n, busy;
    unsigned dialed;  /* connections that have had their first try */
    unsigned dialing; /* connecting or shaking */
    unsigned open;    /* busy, and a chunk has come */
    struct load_random random;
    int epoll;
    uint64_t now_ns, swept_ns;
    char in[READ_MAX], clear[READ_MAX];
};

/* Ends the load. The first cause counts. */
static void fail(struct plain *t, const char *why)
{
    if (!t->f->common.error[0])
        (void)snprintf(t->f->common.error, sizeof t->f->common.error, "%s", why);
}

/* ---- parser ---- */

static int on_body(llhttp_t *p, const char *at, size_t n)
{
    struct connection *c = p->data;
    struct plain *t = c->t;
    if (p->status_code / 100 != 2)
        return 0;
    t->open += c->chunk.at_ns == 0;
    http_chunk_came(t->f, t->load, &t->schedule, &c->chunk, c->due_ns, at, n, t->now_ns);
    if (t->load->o->n_expected > 0 && base_buf_len(&c->answer) < ANSWER_KEPT)
        return base_buf_add(&c->answer, at, n) == 0 ? 0 : -1;
    return 0;
}

static int on_complete(llhttp_t *p)
{
    struct connection *c = p->data;
    c->complete = true;
    c->keep = llhttp_should_keep_alive(p) != 0; /* not known before */
    return 0;
}

/* ---- connections ---- */

static bool is_dialing(const struct connection *c)
{
    return c->state == CONNECTING || c->state == SHAKING;
}

static void move(struct connection *c, enum state to)
{
    struct plain *t = c->t;
    t->open -= c->state == BUSY && c->chunk.at_ns != 0;
    t->busy -= c->state == BUSY;
    t->dialing -= is_dialing(c);
    c->state = to;
    t->busy += c->state == BUSY;
    t->dialing += is_dialing(c);
    c->begun_ns = t->now_ns;
}

static void make_idle(struct connection *c)
{
    move(c, IDLE);
    c->next = c->t->idle;
    c->t->idle = c;
}

static void drop(struct connection *c, uint64_t *counter)
{
    struct plain *t = c->t;
    if (counter)
        (*counter)++;
    if (c->state == IDLE)
        for (struct connection **at = &t->idle; *at; at = &(*at)->next)
            if (*at == c) {
                *at = c->next;
                break;
            }
    (void)close(c->fd);
    c->fd = -1;
    SSL_free(c->ssl);
    c->ssl = NULL;
    move(c, CLOSED);
    c->retry_ns = counter ? t->now_ns + RETRY_NS : t->now_ns;
}

static void dial(struct connection *c)
{
    struct plain *t = c->t;
    const struct addrinfo *a = t->load->address;
    int one = 1;
    c->fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (c->fd < 0) {
        t->f->connect_failed++;
        c->retry_ns = t->now_ns + RETRY_NS;
        return;
    }
    (void)setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    move(c, CONNECTING);
    struct epoll_event e = {.events = EPOLLIN | EPOLLOUT | EPOLLET, .data.ptr = c};
    if ((connect(c->fd, a->ai_addr, a->ai_addrlen) != 0 && errno != EINPROGRESS) ||
        epoll_ctl(t->epoll, EPOLL_CTL_ADD, c->fd, &e) != 0)
        drop(c, &t->f->connect_failed);
}

static void shake(struct connection *c)
{
    if (http_tls_shake(c->ssl) == 0) {
        make_idle(c);
    } else if (errno != EAGAIN) {
        if (errno == EKEYREJECTED)
            fail(c->t, "the edge's certificate is not of this CA (--ca)");
        drop(c, &c->t->f->connect_failed);
    }
}

static void connected(struct connection *c)
{
    const struct http_load *l = c->t->load;
    int error = 0;
    socklen_t n = sizeof error;
    if (getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &error, &n) != 0 || error ||
        (l->tls && !(c->ssl = http_tls_new(l, c->fd)))) {
        drop(c, &c->t->f->connect_failed);
    } else if (l->tls) {
        move(c, SHAKING);
        shake(c);
    } else {
        make_idle(c);
    }
}

static void send_rest(struct connection *c)
{
    while (c->unsent_n > 0) {
        ssize_t n = c->ssl ? http_tls_write(c->ssl, c->unsent, c->unsent_n)
                           : send(c->fd, c->unsent, c->unsent_n, MSG_NOSIGNAL);
        if (n > 0) {
            c->unsent += n;
            c->unsent_n -= (size_t)n;
        } else if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
            return; /* edge-triggered: an event will say when it can go on */
        } else {
            drop(c, &c->t->f->broken);
            return;
        }
    }
}

static void choose_request(struct connection *c)
{
    const struct http_load *l = c->t->load;
    c->unsent = l->request;
    c->unsent_n = l->request_n;
    if (!c->room)
        return;
    const size_t n = conversation_grow(&c->conversation, &l->plan, &c->t->random);
    c->unsent = http_request_head(l, c->conversation.body, n);
    c->unsent_n = (size_t)(c->conversation.body - c->unsent) + n;
}

static void begin(struct connection *c, uint64_t due_ns)
{
    struct plain *t = c->t;
    llhttp_init(&c->parser, HTTP_RESPONSE, &t->settings);
    c->parser.data = c;
    move(c, BUSY);
    choose_request(c);
    base_buf_clear(&c->answer);
    c->due_ns = due_ns;
    c->chunk = (struct http_chunk){.at_ns = 0};
    c->complete = false;
    t->f->common.begun++;
    send_rest(c);
}

static void finish(struct connection *c)
{
    struct plain *t = c->t;
    const unsigned status = c->parser.status_code;
    if (status / 100 == 2 && !http_is_expected(t->load->o, &c->answer))
        t->f->incomplete++;
    else
        http_answered(t->f, t->load, &t->schedule, status, c->due_ns, t->now_ns);
    make_idle(c);
    if (!c->keep || c->unsent_n > 0)
        drop(c, NULL);
}

static void take_input(struct connection *c, const char *p, ssize_t n)
{
    struct plain *t = c->t;
    if (n <= 0 && c->state == BUSY)
        (void)llhttp_finish(&c->parser); /* an answer without a length ends with its connection */
    if (c->state == BUSY && n > 0 && llhttp_execute(&c->parser, p, (size_t)n) != HPE_OK &&
        !c->complete) {
        drop(c, &t->f->bad_answer);
        return;
    }
    if (c->state == BUSY && c->complete)
        finish(c);
    if (n <= 0 && c->state != CLOSED)
        drop(c, c->state == BUSY ? &t->f->broken : NULL);
}

static void take_encrypted(struct connection *c, ssize_t n)
{
    struct plain *t = c->t;
    if (n <= 0 || !http_tls_feed(c->ssl, t->in, (size_t)n)) {
        if (c->state == SHAKING)
            drop(c, &t->f->connect_failed);
        else
            take_input(c, NULL, 0);
        return;
    }
    if (c->state == SHAKING)
        shake(c);
    while (c->state == BUSY || c->state == IDLE) {
        n = http_tls_read(c->ssl, t->clear, sizeof t->clear);
        if (n < 0 && errno == EAGAIN)
            return;
        take_input(c, t->clear, n);
    }
}

static void receive(struct connection *c)
{
    while (c->state != CLOSED) {
        ssize_t n = recv(c->fd, c->t->in, sizeof c->t->in, 0);
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0 && errno == EAGAIN)
            return;
        if (c->t->load->streams || c->t->load->o->stamps)
            c->t->now_ns = base_mono_ns(); /* stamps may be younger than the last reading */
        if (c->ssl)
            take_encrypted(c, n);
        else
            take_input(c, c->t->in, n);
        if (n > 0 && n < (ssize_t)sizeof c->t->in)
            return; /* edge-triggered: later bytes cause another event */
    }
}

static void on_event(struct connection *c, uint32_t events)
{
    if (c->state == CONNECTING) {
        if (events & (EPOLLOUT | EPOLLERR | EPOLLHUP))
            connected(c);
        return;
    }
    if (c->state == SHAKING && (events & EPOLLOUT))
        shake(c);
    if (c->state == BUSY && (events & EPOLLOUT))
        send_rest(c);
    if (events & (EPOLLIN | EPOLLERR | EPOLLHUP))
        receive(c);
}

static void dial_first(struct plain *t)
{
    /* --watch waits for the last stream, so each may wait until those before it are open. */
    const bool in_turn = t->load->streams && t->load->o->n_watched > 0;
    while (t->dialed < t->n &&
           (in_turn ? t->dialed - t->open < OPENING_MAX : t->dialing < DIALS_MAX))
        dial(&t->connections[t->dialed++]);
}

/* Opens closed connections again and gives up calls that take too long. */
static void sweep(struct plain *t)
{
    const uint64_t limit = (uint64_t)t->load->o->timeout_ms * 1000000;
    for (unsigned i = 0; i < t->dialed; i++) {
        struct connection *c = &t->connections[i];
        const bool timed = is_dialing(c) || (c->state == BUSY && !t->load->streams);
        if (timed && t->now_ns - c->begun_ns > limit)
            drop(c, &t->f->timeouts);
        if (c->state == CLOSED && t->now_ns >= c->retry_ns && t->now_ns < t->schedule.end_ns &&
            t->dialing < DIALS_MAX)
            dial(c);
    }
    t->swept_ns = t->now_ns;
}

/* ---- the measured time ---- */

/* With --watch the CPU time must belong to the counted calls. So the warm-up lasts until every
 * connection is made, and every call has ended or every stream is open. Returns whether new calls
 * must wait for that. */
static bool end_warm_up(struct plain *t)
{
    const struct bench_options *o = t->load->o;
    const uint64_t due_ns = t->load->start_ns + (uint64_t)(o->warmup * 1e9);
    if (t->schedule.end_ns != NEVER_NS || t->now_ns < due_ns)
        return false;
    if (t->load->streams ? t->open < t->n : t->busy + t->dialing > 0) {
        if (t->now_ns - due_ns > (uint64_t)o->timeout_ms * 1000000)
            fail(t, "the warm-up did not end within --timeout");
        return !t->load->streams;
    }
    struct bench_options warm = *o;
    warm.warmup = 0;
    load_schedule_init(&t->schedule, &warm, t->now_ns, 0);
    if (!watch_begin(&t->f->common.watch, o))
        fail(t, "a process of --watch does not exist");
    return false;
}

static bool is_over(struct plain *t)
{
    const struct load_schedule *s = &t->schedule;
    const bool begins = !t->f->measuring && t->now_ns >= s->measure_ns;
    if (begins && t->load->streams)
        (void)fprintf(stderr, "measuring: %u open\n", t->open);
    t->f->measuring = t->f->measuring || begins;
    if (t->f->common.error[0])
        return true;
    return t->now_ns >= s->end_ns &&
           (t->load->streams || t->busy == 0 ||
            t->now_ns - s->end_ns > (uint64_t)t->load->o->timeout_ms * 1000000);
}

static void end_measuring(struct plain *t)
{
    const struct bench_options *o = t->load->o;
    t->f->open = t->load->streams ? t->open : 0;
    t->f->unfinished = t->load->streams ? 0 : t->busy;
    if (o->n_watched > 0 && t->f->measuring &&
        !watch_end(&t->f->common.watch, o, t->now_ns - t->schedule.measure_ns))
        fail(t, "a process of --watch has ended");
}

/* ---- the thread ---- */

static bool open_connection(struct plain *t, struct connection *c, unsigned number)
{
    const struct http_load *l = t->load;
    const size_t head_room = l->head_n + HTTP_LENGTH_ROOM;
    *c = (struct connection){.t = t, .fd = -1};
    base_buf_init(&c->answer, 0);
    if (l->o->turns == 0)
        return true;
    c->room = malloc(head_room + base_buf_len(&l->plan.text));
    if (c->room)
        conversation_init(&c->conversation, &l->plan, c->room + head_room, number);
    return c->room != NULL;
}

static void close_connection(struct connection *c)
{
    if (c->fd >= 0)
        (void)close(c->fd);
    SSL_free(c->ssl);
    base_buf_close(&c->answer);
    free(c->room);
}

static bool open_thread(struct plain *t, unsigned thread)
{
    const struct bench_options *o = t->load->o;
    const unsigned n = http_share(o, thread);
    llhttp_settings_init(&t->settings);
    t->settings.on_body = on_body;
    t->settings.on_message_complete = on_complete;
    load_random_init(&t->random);
    t->epoll = epoll_create1(EPOLL_CLOEXEC);
    t->connections = calloc(n, sizeof *t->connections);
    if (t->epoll < 0 || !t->connections)
        return false;
    for (; t->n < n; t->n++)
        if (!open_connection(t, &t->connections[t->n], t->n * o->threads + thread))
            return false;
    return true;
}

/* due_ns: until the next call. epoll_wait counts milliseconds, which is too coarse for that. */
static int wait_for_events(const struct plain *t, struct epoll_event *events, uint64_t due_ns)
{
    if (due_ns >= SWEEP_NS)
        return epoll_wait(t->epoll, events, EVENTS, SWEEP_NS / 1000000);
    struct pollfd all = {.fd = t->epoll, .events = POLLIN};
    const struct timespec most = {.tv_nsec = (long)due_ns};
    return ppoll(&all, 1, &most, NULL) > 0 ? epoll_wait(t->epoll, events, EVENTS, 0) : 0;
}

static void loop(struct plain *t)
{
    struct epoll_event events[EVENTS];
    for (;;) {
        t->now_ns = base_mono_ns();
        if (crew_is_stopped() && t->schedule.end_ns > t->now_ns)
            t->schedule.end_ns = t->now_ns;
        dial_first(t);
        if (t->now_ns - t->swept_ns >= SWEEP_NS)
            sweep(t);
        const bool paused = end_warm_up(t);
        uint64_t due;
        while (!paused && t->idle && load_schedule_take(&t->schedule, t->now_ns, &due)) {
            struct connection *c = t->idle;
            t->idle = c->next;
            begin(c, due);
        }
        if (is_over(t))
            break;
        due = !paused && t->idle ? load_schedule_wait(&t->schedule, base_mono_ns()) : UINT64_MAX;
        if (t->now_ns < t->schedule.end_ns && t->busy == 0 && t->schedule.end_ns - t->now_ns < due)
            due = t->schedule.end_ns - t->now_ns;
        int n = wait_for_events(t, events, due);
        t->now_ns = base_mono_ns();
        for (int i = 0; i < n; i++)
            on_event(events[i].data.ptr, events[i].events);
    }
    end_measuring(t);
}

void http_plain_run(const struct http_load *load, unsigned thread, struct http_figures *f)
{
    struct plain *t = calloc(1, sizeof *t);
    if (!t) {
        (void)snprintf(f->common.error, sizeof f->common.error, "no memory");
        return;
    }
    t->load = load;
    t->f = f;
    t->epoll = -1;
    load_schedule_init(&t->schedule, load->o, load->start_ns, thread);
    if (load->o->n_watched > 0) /* until end_warm_up() */
        t->schedule.measure_ns = t->schedule.end_ns = NEVER_NS;
    (void)prctl(PR_SET_TIMERSLACK, 1000UL);
    if (open_thread(t, thread))
        loop(t);
    else
        fail(t, "no memory or descriptors");
    for (unsigned i = 0; i < t->n; i++)
        close_connection(&t->connections[i]);
    free(t->connections);
    if (t->epoll >= 0)
        (void)close(t->epoll);
    free(t);
}
