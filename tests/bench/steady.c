/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/bench/steady.h"

#include "proto/base/check.h"

#include <llhttp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum {
    NOW_S = 1800014400, /* what every clock shows: noon on 15 January 2027 */
    RUN_MAX_S = 240,    /* ends a run that hangs, because no other deadline can pass */
};

static atomic_bool ended;

static bool is_client(void)
{
    return gettid() == getpid();
}

/* ---- clocks and random bytes ---- */

int clock_gettime(clockid_t id, struct timespec *t)
{
    *t = (struct timespec){0};
    if (ended && id != CLOCK_REALTIME)
        CHECK(syscall(SYS_clock_gettime, id, t) == 0);
    t->tv_sec += NOW_S;
    return 0;
}

time_t time(time_t *out)
{
    if (out != NULL)
        *out = NOW_S;
    return NOW_S;
}

/* The client has its own sequence, so it does not matter which thread asks first. */
ssize_t getrandom(void *p, size_t n, unsigned flags)
{
    static unsigned of_client = 1, of_worker = 2;
    unsigned *seed = is_client() ? &of_client : &of_worker;
    unsigned char *bytes = p;
    (void)flags;
    for (size_t i = 0; i < n; i++)
        bytes[i] = (unsigned char)rand_r(seed);
    return (ssize_t)n;
}

/* ---- the worker's loop ---- */

static pthread_mutex_t idle_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t idle_changed = PTHREAD_COND_INITIALIZER;
static bool idle;       /* under idle_lock */
static bool has_client; /* only for the worker's thread */

static void set_idle(bool value)
{
    pthread_mutex_lock(&idle_lock);
    idle = value;
    pthread_cond_signal(&idle_changed);
    pthread_mutex_unlock(&idle_lock);
}

void steady_wait_idle(void)
{
    pthread_mutex_lock(&idle_lock);
    while (!idle)
        pthread_cond_wait(&idle_changed, &idle_lock);
    pthread_mutex_unlock(&idle_lock);
}

int epoll_pwait(int fd, struct epoll_event *events, int n, int timeout_ms, const sigset_t *mask)
{
    if (!ended) {
        if (timeout_ms == 0)
            return 0;
        n = 1;
        timeout_ms = -1;
    }
    set_idle(!has_client);
    const long got = syscall(SYS_epoll_pwait, fd, events, n, timeout_ms, mask, NSIG / 8);
    set_idle(false);
    return (int)got;
}

int epoll_wait(int fd, struct epoll_event *events, int n, int timeout_ms)
{
    return epoll_pwait(fd, events, n, timeout_ms, NULL);
}

/* ---- the worker's sockets ---- */

/* One direction of a connection. Its parser only tells where a message ends. */
struct flow {
    llhttp_t parser;
    bool in_message;
};
static struct flow from_client, to_provider, from_provider;

static int on_message_complete(llhttp_t *parser)
{
    struct flow *flow = parser->data;
    flow->in_message = false;
    return 0;
}

static void flow_init(struct flow *flow, llhttp_type_t type)
{
    static const llhttp_settings_t settings = {.on_message_complete = on_message_complete};
    llhttp_init(&flow->parser, type, &settings);
    flow->parser.data = flow;
}

static void flow_add(struct flow *flow, const char *p, size_t n)
{
    flow->in_message = true;
    CHECK(llhttp_execute(&flow->parser, p, n) == HPE_OK);
}

static void wait_for(int fd, short event)
{
    struct pollfd one = {.fd = fd, .events = event};
    CHECK(poll(&one, 1, -1) == 1);
}

/* Once a message has begun, this reads until it ends or the buffer is full. */
static ssize_t read_fully(struct flow *flow, int fd, char *p, size_t n)
{
    size_t done = 0;
    do {
        if (flow->in_message)
            wait_for(fd, POLLIN);
        const ssize_t got = recvfrom(fd, p + done, n - done, 0, NULL, NULL);
        if (got <= 0)
            return got;
        flow_add(flow, p + done, (size_t)got);
        done += (size_t)got;
    } while (flow->in_message && done < n);
    return (ssize_t)done;
}

/* libuv reads requests with this. */
ssize_t read(int fd, void *p, size_t n)
{
    struct stat st;
    if (is_client() || fstat(fd, &st) != 0 || !S_ISSOCK(st.st_mode))
        return syscall(SYS_read, fd, p, n);
    const ssize_t got = read_fully(&from_client, fd, p, n);
    has_client = got != 0;
    return got;
}

/* libcurl reads responses with this. */
ssize_t recv(int fd, void *p, size_t n, int flags)
{
    if (is_client() || (flags & MSG_PEEK) != 0)
        return recvfrom(fd, p, n, flags, NULL, NULL);
    return read_fully(&from_provider, fd, p, n);
}

/* libcurl sends requests with this. It returns when the socket is ready for the next step. */
ssize_t send(int fd, const void *p, size_t n, int flags)
{
    if (is_client())
        return sendto(fd, p, n, flags, NULL, 0);
    for (size_t done = 0; done < n;) {
        const ssize_t put = sendto(fd, (const char *)p + done, n - done, flags, NULL, 0);
        CHECK(put > 0);
        done += (size_t)put;
        wait_for(fd, POLLOUT);
    }
    flow_add(&to_provider, p, n);
    if (!to_provider.in_message)
        wait_for(fd, POLLIN);
    return (ssize_t)n;
}

void steady_begin(void)
{
    (void)alarm(RUN_MAX_S);
    flow_init(&from_client, HTTP_REQUEST);
    flow_init(&to_provider, HTTP_REQUEST);
    flow_init(&from_provider, HTTP_RESPONSE);
}

void steady_end(void)
{
    ended = true;
}
