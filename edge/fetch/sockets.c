/* SPDX-License-Identifier: Apache-2.0
 * Between two calls libcurl stops watching a kept connection and then starts again. Telling the
 * kernel each time costs two system calls, so the poller goes on watching a complete connection,
 * until it is closed here. Any other socket may be closed without our knowledge: a resolver's, and
 * one whose connection was given up before it was complete. So its watch ends as soon as libcurl has
 * no interest in it. libuv ends the process if a socket that it watches is closed.
 *
 * Bytes on an idle connection are nearly always the server's goodbye: TLS's close_notify, HTTP/2's
 * GOAWAY, status 408. libcurl 7.88 takes them for a sign of life, and would write the next request
 * there. So such a connection is shut down here.
 */
#include "edge/fetch/sockets.h"

#include "proto/base/hash.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { EAGER_WRITES = 4 }; /* libcurl writes at most 64 KiB each time. */

struct fetch_watch {
    uv_poll_t poll;
    struct fetch_sockets *sockets;
    curl_socket_t fd;
    int polled;    /* events that the poller looks for */
    int awaited;   /* events that libcurl has last asked for */
    bool gathers;  /* the poller does not look for input alone */
    bool corked;   /* the kernel sends only full packets */
    bool wanted;   /* by libcurl */
    bool complete; /* it has a link */
};

/* NULL: it is not watched. Valid until a watch begins or ends. */
static struct fetch_socket *find(struct fetch_sockets *s, curl_socket_t fd)
{
    for (unsigned i = 0; i < s->n; i++)
        if (s->all[i].fd == fd)
            return &s->all[i];
    return NULL;
}

static void free_watch(uv_handle_t *handle)
{
    free(handle->data);
}

static void end_watch(struct fetch_sockets *s, curl_socket_t fd)
{
    struct fetch_socket *one = find(s, fd);
    if (one == NULL)
        return;
    if (s->upload == one->watch)
        s->upload = NULL;
    if (s->ahead.link == one->link)
        s->ahead = (struct fetch_ahead){0};
    uv_poll_stop(&one->watch->poll);
    uv_close((uv_handle_t *)&one->watch->poll, free_watch);
    *one = s->all[--s->n];
}

/* As find, but begins a watch. NULL: no memory. */
static struct fetch_socket *watched(struct fetch_sockets *s, curl_socket_t fd)
{
    struct fetch_socket *one = find(s, fd);
    if (one != NULL)
        return one;
    if (s->n == s->room) {
        const unsigned room = 2 * s->room + 8;
        struct fetch_socket *more = realloc(s->all, room * sizeof *more);
        if (more == NULL)
            return NULL;
        s->all = more;
        s->room = room;
    }
    struct fetch_watch *w = calloc(1, sizeof *w);
    if (w == NULL || uv_poll_init_socket(s->loop, &w->poll, fd) < 0) {
        free(w);
        return NULL;
    }
    w->sockets = s;
    w->fd = fd;
    w->poll.data = w;
    s->all[s->n] = (struct fetch_socket){.fd = fd, .watch = w};
    return &s->all[s->n++];
}

/* Whether the server has written to an idle connection or closed it. */
static bool is_stale(const struct fetch_sockets *s, const struct fetch_socket *one)
{
    char byte;
    if (recv(one->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno == EAGAIN)
        return false;
    return !s->is_in_use(s->arg, one->link);
}

/* libcurl finds the end of the stream, and closes the socket. */
static void shut_down(const struct fetch_watch *w)
{
    char bytes[4096];
    shutdown(w->fd, SHUT_RDWR);
    while (recv(w->fd, bytes, sizeof bytes, MSG_DONTWAIT) > 0)
        ;
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct fetch_watch *w = poll->data;
    int flags = 0;
    if (!w->wanted) { /* idle, or its call is paused */
        if (is_stale(w->sockets, find(w->sockets, w->fd)))
            shut_down(w);
        uv_poll_stop(&w->poll);
        w->polled = 0;
        return;
    }
    /* An answer may lie before a reset. Told of the error, libcurl would not read it. So it reads
     * and writes, and meets the error itself. libuv has stopped the poller. */
    if (status < 0) {
        events = w->polled;
        if (uv_poll_start(&w->poll, events, on_poll) < 0)
            flags = CURL_CSELECT_ERR;
    }
    if (events & UV_READABLE)
        flags |= CURL_CSELECT_IN;
    if (events & UV_WRITABLE)
        flags |= CURL_CSELECT_OUT;
    if (!w->complete && w->sockets->on_connecting != NULL)
        w->sockets->on_connecting(w->sockets->arg, w->fd, flags);
    else
        w->sockets->on_event(w->sockets->arg, w->fd, flags);
}

static void cork(struct fetch_watch *w, bool corked)
{
    const int on = corked;
    if (w->corked != corked) /* if this fails, only the packets are smaller */
        (void)setsockopt(w->fd, IPPROTO_TCP, TCP_CORK, &on, sizeof on);
    w->corked = corked;
}

static int poll_for(struct fetch_watch *w, int events)
{
    w->awaited = events;
    if (w->gathers && events == UV_READABLE)
        events = 0; /* This stops the poller. */
    if (events == w->polled)
        return 0;
    w->polled = events;
    return uv_poll_start(&w->poll, events, on_poll) < 0 ? -1 : 0;
}

static void gather(struct fetch_watch *w, bool gathers)
{
    if (w->gathers == gathers)
        return;
    w->gathers = gathers;
    (void)poll_for(w, w->awaited); /* If this fails, the call's timeout ends it. */
}

/* libcurl says which events it waits for. */
static int watch_socket(CURL *easy, curl_socket_t fd, int what, void *arg, void *of_socket)
{
    struct fetch_sockets *s = arg;
    (void)easy, (void)of_socket;
    if (what == CURL_POLL_REMOVE) {
        const struct fetch_socket *one = find(s, fd);
        if (one != NULL && one->link != 0) {
            one->watch->wanted = false;
            cork(one->watch, false);
            gather(one->watch, false);
        } else {
            end_watch(s, fd);
        }
        return 0;
    }
    const struct fetch_socket *one = watched(s, fd);
    if (one == NULL)
        return -1;
    struct fetch_watch *w = one->watch;
    int events = (what & CURL_POLL_IN ? UV_READABLE : 0) | (what & CURL_POLL_OUT ? UV_WRITABLE : 0);
    w->wanted = true;
    if (!(events & UV_WRITABLE))
        cork(w, false);
    if (w != s->upload)
        return poll_for(w, events);
    s->upload_events = events;
    return 0;
}

static int close_socket(void *arg, curl_socket_t fd)
{
    end_watch(arg, fd);
    return close(fd);
}

void fetch_sockets_init(struct fetch_sockets *s, CURLM *multi)
{
    curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, watch_socket);
    curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, s);
}

void fetch_sockets_use(struct fetch_sockets *s, CURL *easy)
{
    curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, close_socket);
    curl_easy_setopt(easy, CURLOPT_CLOSESOCKETDATA, s);
}

static bool is_uploading(const struct fetch_sockets *s)
{
    return s->upload != NULL && s->upload->wanted && (s->upload_events & UV_WRITABLE) != 0;
}

/* The socket nearly always has room for an agent's whole request. Writing it at once saves two changes
 * of the poller, and finds the buffers still in the processor's cache. Without flags, libcurl tests
 * the socket itself, so it also sees an early answer. */
void fetch_sockets_act(struct fetch_sockets *s, CURLM *multi, curl_socket_t fd, int flags)
{
    int running;
    curl_multi_socket_action(multi, fd, flags, &running);
    for (unsigned i = 0; i < EAGER_WRITES && is_uploading(s); i++)
        curl_multi_socket_action(multi, s->upload->fd, 0, &running);
    if (s->upload != NULL && s->upload->wanted) /* If this fails, the call's timeout ends it. */
        (void)poll_for(s->upload, s->upload_events);
    s->upload = NULL;
}

uint64_t fetch_sockets_link(const char *remote, int remote_port, int local_port)
{
    const uint64_t hash = base_hash_text((uint64_t)remote_port, remote);
    return (hash << 1 | 1) << 16 | (uint16_t)local_port;
}

bool fetch_sockets_connected(struct fetch_sockets *s, curl_socket_t fd, uint64_t link)
{
    struct sockaddr_in6 local = {0}; /* IPv4 has its port at the same place */
    socklen_t size = sizeof local;
    if (fd == CURL_SOCKET_BAD || getsockname(fd, (struct sockaddr *)&local, &size) < 0 ||
        ntohs(local.sin6_port) != (uint16_t)link)
        return false;
    struct fetch_socket *one = watched(s, fd);
    if (one != NULL) {
        one->link = link;
        one->watch->complete = true;
    }
    return true;
}

void fetch_sockets_check(struct fetch_sockets *s, uint64_t link)
{
    unsigned i = 0;
    while (i < s->n && s->all[i].link != link)
        i++;
    if (i == s->n || !is_stale(s, &s->all[i]))
        return;
    /* A server often closes many at once, and libcurl tries only five more. */
    for (i = 0; i < s->n; i++)
        if (s->all[i].link != 0 && is_stale(s, &s->all[i]))
            shut_down(s->all[i].watch);
}

/* Only a socket that libcurl does not watch now: then it is sure to say what it waits for next. */
void fetch_sockets_cork(struct fetch_sockets *s, uint64_t link)
{
    for (unsigned i = 0; i < s->n; i++) {
        if (s->all[i].link != link || s->all[i].watch->wanted)
            continue;
        cork(s->all[i].watch, true);
        if (s->upload == NULL)
            s->upload = s->all[i].watch;
    }
}

/* NULL: libcurl does not watch this connection. */
static struct fetch_watch *wanted_watch(const struct fetch_sockets *s, uint64_t link)
{
    for (unsigned i = 0; i < s->n; i++)
        if (s->all[i].link == link && s->all[i].watch->wanted)
            return s->all[i].watch;
    return NULL;
}

void fetch_sockets_gather(struct fetch_sockets *s, uint64_t link, bool gathers)
{
    struct fetch_watch *w = wanted_watch(s, link);
    if (w != NULL)
        gather(w, gathers);
}

curl_socket_t fetch_sockets_gathering(const struct fetch_sockets *s, uint64_t link)
{
    const struct fetch_watch *w = wanted_watch(s, link);
    return w != NULL && w->gathers ? w->fd : CURL_SOCKET_BAD;
}

bool fetch_sockets_has_unread(const struct fetch_sockets *s, uint64_t link)
{
    struct pollfd input = {.fd = fetch_sockets_gathering(s, link), .events = POLLIN};
    return input.fd != CURL_SOCKET_BAD && poll(&input, 1, 0) != 0;
}

void fetch_sockets_retire(struct fetch_sockets *s, curl_socket_t fd)
{
    shut_down(find(s, fd)->watch);
}

void fetch_sockets_close(struct fetch_sockets *s)
{
    while (s->n > 0)
        end_watch(s, s->all[0].fd);
    free(s->all);
    s->all = NULL;
    s->room = 0;
}
