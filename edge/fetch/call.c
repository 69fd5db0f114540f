/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/ahead.h"
#include "edge/fetch/fetch_state.h"
#include "proto/http/throttle.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

enum { CORK_BYTES = 64 * 1024 };

static void mark(struct fetch_call *call)
{
    if (!call->is_dirty) {
        call->is_dirty = true;
        TAILQ_INSERT_TAIL(&call->fetcher->dirty, call, dirty);
    }
}

void fetch_call_clean(struct fetch_call *call)
{
    if (call->is_dirty) {
        call->is_dirty = false;
        TAILQ_REMOVE(&call->fetcher->dirty, call, dirty);
    }
}

/* ---- libcurl's callbacks ---- */

/* A status line begins a head. Fields of an earlier 1xx answer are dropped. */
static size_t begin_head(struct fetch_call *call, const char *line, size_t n)
{
    const char *blank = memchr(line, ' ', n);
    base_buf_clear(&call->head);
    call->head_open = true;
    call->status = 0;
    return blank != NULL ? n : 0;
}

static int add_field(struct fetch_call *call, const char *line, size_t n)
{
    const char *colon = memchr(line, ':', n);
    if (colon == NULL || colon == line)
        return 0;
    size_t name = (size_t)(colon - line);
    const char *value = colon + 1, *end = line + n;
    while (value < end && (*value == ' ' || *value == '\t'))
        value++;
    while (end > value && (unsigned char)end[-1] <= ' ')
        end--;
    int rc = base_buf_reserve(&call->head, name + (size_t)(end - value) + 2);
    if (rc < 0 || memchr(line, '\0', n) != NULL)
        return -EBADMSG;
    char *out = call->head.base + call->head.end;
    for (size_t i = 0; i < name; i++)
        out[i] = (char)(line[i] >= 'A' && line[i] <= 'Z' ? line[i] - 'A' + 'a' : line[i]);
    out[name] = '\0';
    memcpy(out + name + 1, value, (size_t)(end - value));
    out[name + 1 + (size_t)(end - value)] = '\0';
    call->head.end += name + (size_t)(end - value) + 2;
    return 0;
}

static size_t on_head_line(char *line, size_t size, size_t count, void *arg)
{
    struct fetch_call *call = arg;
    size_t n = size * count;
    if (n > 5 && memcmp(line, "HTTP/", 5) == 0)
        return begin_head(call, line, n);
    if (!call->head_open)
        return n; /* trailers */
    if (n > 2 || (n == 2 && line[0] != '\r'))
        return add_field(call, line, n) == 0 ? n : 0;
    long status = 0;
    curl_easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
    if (status >= 200) {
        call->head_open = false;
        call->status = (int)status;
        if (status == 401 && call->server->refused_ms != NULL)
            *call->server->refused_ms = call->started_ms;
        call->quiet_since_ms = uv_now(call->fetcher->loop);
        mark(call);
    }
    return n;
}

static bool is_full(const struct fetch_call *call)
{
    const size_t n = base_buf_len(&call->in);
    return n >= FETCH_IN_SCARCE && n > call->most_bytes &&
           (n >= FETCH_IN_HIGH || (call->scarce != NULL && *call->scarce));
}

/* A pause waits for the records that were read ahead, because nothing would announce them later.
 * This also stops reading ahead, so the wait has an end. */
static bool may_pause(const struct fetch_call *call)
{
    const struct fetch_ahead *ahead = &call->lane->sockets.ahead;
    return ahead->link != call->link || !fetch_ahead_stop(ahead->tls);
}

static size_t on_body(char *bytes, size_t size, size_t count, void *arg)
{
    struct fetch_call *call = arg;
    size_t n = size * count;
    if (call->status == 0)
        return 0; /* bytes without a final head: the server switched protocols unasked */
    if ((call->pause_asked || is_full(call)) && may_pause(call)) {
        call->paused = true;
        mark(call);
        return CURL_WRITEFUNC_PAUSE;
    }
    if (base_buf_add(&call->in, bytes, n) < 0)
        return 0;
    call->quiet_since_ms = uv_now(call->fetcher->loop);
    mark(call);
    return n;
}

static ssize_t read_pieces(const struct fetch_call *call, char *out, size_t room)
{
    size_t skip = (size_t)call->body_at, n = 0;
    room = MIN(room, call->body_len - skip);
    for (const struct iovec *piece = call->pieces; n < room; piece++) {
        const size_t at = MIN(skip, piece->iov_len), part = MIN(piece->iov_len - at, room - n);
        memcpy(out + n, (const char *)piece->iov_base + at, part);
        skip -= at;
        n += part;
    }
    return (ssize_t)n;
}

static size_t on_read(char *out, size_t size, size_t count, void *arg)
{
    struct fetch_call *call = arg;
    const ssize_t n = call->pieces != NULL
                          ? read_pieces(call, out, size * count)
                          : pread(call->body_file, out, size * count, call->body_at);
    if (n < 0)
        return CURL_READFUNC_ABORT;
    call->body_at += n;
    return (size_t)n;
}

static int on_seek(void *arg, curl_off_t at, int origin)
{
    struct fetch_call *call = arg;
    call->body_at = at;
    return origin == SEEK_SET ? CURL_SEEKFUNC_OK : CURL_SEEKFUNC_FAIL;
}

/* libcurl is about to write the request. It does so a second time after a kept connection turned
 * out dead or the server refused a stream. That is allowed only if nothing was sent before. */
static int on_request(void *arg, char *remote, char *local, int remote_port, int local_port)
{
    struct fetch_call *call = arg;
    struct fetch_sockets *sockets = &call->lane->sockets;
    (void)local;
    if (fetch_was_sent(call)) {
        call->resend_refused = true;
        return CURL_PREREQFUNC_ABORT;
    }
    const uint64_t link = fetch_sockets_link(remote, remote_port, local_port);
    call->link = 0;
    /* libcurl has at most one attempt of each family under way, so the newest has succeeded. */
    const int fd = call->opened[strchr(remote, ':') != NULL];
    call->is_reusing = !fetch_sockets_connected(sockets, fd, link);
    if (call->is_reusing)
        fetch_sockets_check(sockets, link);
    call->opened[0] = call->opened[1] = CURL_SOCKET_BAD;
    call->link = link;
    if (call->body_len >= CORK_BYTES)
        fetch_sockets_cork(sockets, link);
    curl_easy_getinfo(call->easy, CURLINFO_REQUEST_SIZE, &call->tunnel_bytes);
    if (call->on_sending != NULL)
        call->on_sending(call->arg);
    return CURL_PREREQFUNC_OK;
}

/* ---- ends ---- */

bool fetch_body_sent(const struct fetch_call *call)
{
    curl_off_t bytes = 0;
    curl_easy_getinfo(call->easy, CURLINFO_SIZE_UPLOAD_T, &bytes);
    return (uint64_t)bytes >= call->body_len;
}

void fetch_call_withdraw(struct fetch_call *call)
{
    if (call->is_waiting)
        TAILQ_REMOVE(&call->fetcher->waiting, call, waiting);
    if (call->added)
        curl_multi_remove_handle(call->lane->multi, call->easy);
    call->is_waiting = call->added = false;
}

static void end(struct fetch_call *call, enum fetch_end how, const char *why)
{
    call->end = how;
    snprintf(call->why, sizeof call->why, "%s", why);
    fetch_call_withdraw(call);
    mark(call);
}

void fetch_call_ended(struct fetch_call *call, CURLcode code)
{
    char fault[sizeof call->why];
    if (call->end != FETCH_RUNNING)
        return;
    if (code == CURLE_OK && call->status != 0) {
        end(call, FETCH_COMPLETE, "");
        return;
    }
    /* On a new connection libcurl repeats a request only after HTTP/2's REFUSED_STREAM, which says
     * that the server has not acted (RFC 9113, section 8.7). On a kept one it does not tell. */
    if (call->resend_refused && !call->is_reusing && call->server->http2 && call->status == 0) {
        end(call, FETCH_NOT_SENT, "the server refused the HTTP/2 stream");
        return;
    }
    call->timed_out = call->timed_out || code == CURLE_OPERATION_TIMEDOUT;
    fetch_connect_fault(call, code, fault, sizeof fault);
    end(call, fetch_was_sent(call) ? FETCH_UNKNOWN : FETCH_NOT_SENT,
        call->resend_refused ? "the connection ended without an answer"
        : code == CURLE_OK   ? "no answer"
                             : fault);
}

int64_t fetch_silent_ms(const struct fetch_call *call)
{
    if (call->pause_asked || call->paused)
        return 0;
    return (int64_t)(uv_now(call->fetcher->loop) - call->quiet_since_ms);
}

/* The deadline that the call has missed; NULL: none. */
static const char *missed(const struct fetch_call *call, uint64_t now_ms)
{
    const struct fetch_server *server = call->server;
    bool first = call->status == 0;
    int64_t quiet_ms = first ? call->timeouts.first_byte_ms : call->timeouts.idle_ms;
    if (now_ms - call->started_ms >= (uint64_t)call->timeouts.request_ms)
        return "the answer took too long";
    if (fetch_silent_ms(call) < quiet_ms)
        return NULL;
    bool for_whole = first ? server->first_byte_for_whole : server->idle_for_whole;
    if (call->whole && !for_whole && fetch_was_sent(call))
        return NULL;
    return first ? "no answer in time" : "the answer stopped coming";
}

void fetch_call_expire(struct fetch_call *call, uint64_t now_ms)
{
    const char *why = call->end == FETCH_RUNNING && !call->timed_out ? missed(call, now_ms) : NULL;
    if (why == NULL)
        return;
    if (fetch_sockets_has_unread(&call->lane->sockets, call->link))
        return; /* Those bytes may have come in time. fetch_gather_read checks again. */
    call->timed_out = true;
    snprintf(call->why, sizeof call->why, "%s", why);
    if (fetch_was_sent(call)) {
        mark(call);
        return;
    }
    end(call, FETCH_NOT_SENT, why);
    fetch_connect_advise(call, call->why, sizeof call->why);
}

void fetch_call_resume(struct fetch_call *call)
{
    if (!call->paused || call->pause_asked || call->end != FETCH_RUNNING || is_full(call))
        return;
    call->paused = false;
    call->quiet_since_ms = uv_now(call->fetcher->loop);
    curl_easy_pause(call->easy, CURLPAUSE_CONT); /* may call on_body */
}

/* ---- the answer ---- */

const char *fetch_field(const struct fetch_call *call, const char *name)
{
    if (base_buf_len(&call->head) == 0)
        return NULL;
    const char *p = call->head.base + call->head.off, *stop = call->head.base + call->head.end;
    while (p < stop) {
        const char *value = p + strlen(p) + 1;
        if (strcmp(p, name) == 0)
            return value;
        p = value + strlen(value) + 1;
    }
    return NULL;
}

/* ---- the request ---- */

static int add_line(struct fetch_call *call, const char *line)
{
    struct curl_slist *longer = curl_slist_append(call->fields, line);
    if (longer == NULL)
        return -ENOMEM;
    call->fields = longer;
    return 0;
}

static int set_fields(struct fetch_call *call, const struct fetch_request *r)
{
    /* Without this line libcurl would wait for "100 Continue". */
    int rc = add_line(call, "Expect:");
    for (size_t i = 0; rc == 0 && i < FETCH_FIELDS_MAX && r->fields[i] != NULL; i++)
        rc = add_line(call, r->fields[i]);
    for (size_t i = 0; rc == 0 && r->proof != NULL && r->proof[i] != NULL; i++)
        rc = add_line(call, r->proof[i]);
    if (rc == 0 && r->proof == NULL && r->server->credential != NULL)
        rc = add_line(call, r->credential != NULL ? r->credential : r->server->credential);
    curl_easy_setopt(call->easy, CURLOPT_HTTPHEADER, call->fields);
    return rc;
}

static int set_url(struct fetch_call *call, const struct fetch_request *r)
{
    char url[FETCH_URL_MAX];
    int n = snprintf(url, sizeof url, "%s%s",
                     r->base_url != NULL ? r->base_url : r->server->base_url, r->path);
    if (n < 0 || (size_t)n >= sizeof url ||
        curl_easy_setopt(call->easy, CURLOPT_URL, url) != CURLE_OK)
        return -ENOMEM;
    return 0;
}

static void set_reader(struct fetch_call *call, const struct fetch_request *r)
{
    call->body_file = r->body_file != NULL ? *r->body_file : -1;
    call->pieces = r->pieces;
    curl_easy_setopt(call->easy, CURLOPT_READFUNCTION, on_read);
    curl_easy_setopt(call->easy, CURLOPT_READDATA, call);
    curl_easy_setopt(call->easy, CURLOPT_SEEKFUNCTION, on_seek);
    curl_easy_setopt(call->easy, CURLOPT_SEEKDATA, call);
}

/* A long body leaves no faster than it may arrive, for the same reason. A worker with a single
 * connection to its providers has no other calls to delay. */
static void throttle(struct fetch_call *call, const struct fetch_request *r)
{
    const curl_off_t bytes_per_s = (curl_off_t)HTTP_THROTTLE_BYTES_PER_MS * 1000;
    if (r->body_len > HTTP_THROTTLE_FROM && call->fetcher->lanes.first->sockets.n > 1)
        curl_easy_setopt(call->easy, CURLOPT_MAX_SEND_SPEED_LARGE, bytes_per_s);
}

static void set_http(struct fetch_call *call, const struct fetch_request *r)
{
    CURL *e = call->easy;
    curl_easy_setopt(e, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(e, CURLOPT_HTTP_VERSION,
                     r->server->http2 ? (long)CURL_HTTP_VERSION_2TLS : (long)CURL_HTTP_VERSION_1_1);
    /* Asks for plain text. If the server encodes the answer anyway, libcurl decodes it: the edge
     * must read the usage in it. */
    curl_easy_setopt(e, CURLOPT_ACCEPT_ENCODING, "identity");
    if (r->method != NULL) {
        curl_easy_setopt(e, CURLOPT_CUSTOMREQUEST, r->method);
    } else {
        curl_easy_setopt(e, CURLOPT_POST, 1L);
        curl_easy_setopt(e, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)r->body_len);
        throttle(call, r);
        if (r->body_file != NULL || r->pieces != NULL)
            set_reader(call, r);
        else
            curl_easy_setopt(e, CURLOPT_POSTFIELDS, r->body);
    }
    curl_easy_setopt(e, CURLOPT_PREREQFUNCTION, on_request);
    curl_easy_setopt(e, CURLOPT_PREREQDATA, call);
    curl_easy_setopt(e, CURLOPT_HEADERFUNCTION, on_head_line);
    curl_easy_setopt(e, CURLOPT_HEADERDATA, call);
    curl_easy_setopt(e, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(e, CURLOPT_WRITEDATA, call);
}

static struct fetch_timeouts timeouts_of(const struct fetch_request *r)
{
    const struct fetch_server *s = r->server;
    if (r->patient)
        return s->patient;
    return (struct fetch_timeouts){s->first_byte_timeout_ms, s->idle_timeout_ms,
                                   s->request_timeout_ms};
}

int fetch_call_prepare(struct fetch_call *call, const struct fetch_request *r)
{
    CURL *e = call->easy;
    call->timeouts = timeouts_of(r);
    curl_easy_setopt(e, CURLOPT_TIMEOUT_MS, (long)call->timeouts.request_ms + FETCH_LATE_MS);
    curl_easy_setopt(e, CURLOPT_PRIVATE, call);
    curl_easy_setopt(e, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(e, CURLOPT_QUICK_EXIT, 1L); /* ending a call does not wait for a name server */
    int rc = fetch_connect_prepare(call);
    if (rc == 0)
        rc = set_url(call, r);
    set_http(call, r);
    return rc == 0 ? set_fields(call, r) : rc;
}
