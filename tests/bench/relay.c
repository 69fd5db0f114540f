/* SPDX-License-Identifier: Apache-2.0
 * bench-relay: the floor for the edge's CPU time. It takes each request with the edge's HTTP
 * server, posts its body to one URL with libcurl, and passes the response on. It parses no body and
 * holds no money. It has one thread and no back-pressure, and runs until it is killed.
 *
 *   bench-relay PORT CERT_FILE KEY_FILE URL CA_FILE
 */
#include "edge/fetch/sockets.h"
#include "proto/base/check.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/http/server.h"
#include "proto/http/server_tls.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    CONNECTIONS_KEPT = 256,
    CORK_BYTES = 16384, /* A longer body needs several TLS records. */
};

struct relay {
    const char *url, *ca_file;
    struct curl_slist *headers;
    CURLM *multi;
    struct fetch_sockets sockets;
    uv_timer_t timer;
    struct call *unused; /* Calls that have ended, and whose handles are used again. */
};

struct call {
    struct relay *relay;
    struct call *next_unused;
    CURL *easy;
    curl_socket_t opened; /* The socket, if libcurl has opened a new one for this call. */
    struct http_request *request;
    size_t body_len;
    bool responding;
};

/* ---- a call ---- */

static int on_socket_opened(void *arg, curl_socket_t fd, curlsocktype purpose)
{
    struct call *call = arg;
    (void)purpose;
    call->opened = fd;
    return CURL_SOCKOPT_OK;
}

/* Saves the same system calls and packets as the edge does. */
static int on_connected(void *arg, char *remote, char *local, int remote_port, int local_port)
{
    struct call *call = arg;
    struct fetch_sockets *sockets = &call->relay->sockets;
    const uint64_t link = fetch_sockets_link(remote, remote_port, local_port);
    (void)local;
    (void)fetch_sockets_connected(sockets, call->opened, link);
    if (call->body_len > CORK_BYTES)
        fetch_sockets_cork(sockets, link);
    return CURL_PREREQFUNC_OK;
}

static void begin_response(struct call *call)
{
    long status = 0;
    curl_off_t length = HTTP_LENGTH_UNKNOWN;
    char *type = NULL;
    curl_easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(call->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    curl_easy_getinfo(call->easy, CURLINFO_CONTENT_TYPE, &type);
    const struct http_header header = {"Content-Type", type};
    http_begin(call->request, (int)status, &header, 1, length, NULL);
    call->responding = true;
}

static size_t on_response_bytes(char *bytes, size_t size, size_t count, void *arg)
{
    struct call *call = arg;
    if (!call->responding)
        begin_response(call);
    http_write(call->request, bytes, size * count);
    return size * count;
}

static struct call *call_new(struct relay *relay)
{
    struct call *call = malloc(sizeof *call);
    CURL *easy = curl_easy_init();
    CHECK(call != NULL && easy != NULL);
    *call = (struct call){.relay = relay, .easy = easy};
    curl_easy_setopt(easy, CURLOPT_URL, relay->url);
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_CAINFO, relay->ca_file);
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, relay->headers);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_PRIVATE, call);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, on_socket_opened);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, call);
    curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, on_connected);
    curl_easy_setopt(easy, CURLOPT_PREREQDATA, call);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_response_bytes);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, call);
    fetch_sockets_use(&relay->sockets, easy);
    return call;
}

static void on_request(void *context, struct http_request *request)
{
    struct relay *relay = context;
    struct call *call = relay->unused;
    if (call == NULL)
        call = call_new(relay);
    relay->unused = call->next_unused;
    call->request = request;
    call->opened = CURL_SOCKET_BAD;
    call->responding = false;
    const char *body = http_request_body(request, &call->body_len);
    curl_easy_setopt(call->easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)call->body_len);
    curl_easy_setopt(call->easy, CURLOPT_POSTFIELDS, body);
    const CURLMcode added = curl_multi_add_handle(relay->multi, call->easy);
    CHECK(added == CURLM_OK);
}

static void end_call(struct call *call, CURLcode result)
{
    struct relay *relay = call->relay;
    curl_multi_remove_handle(relay->multi, call->easy);
    if (result == CURLE_OK && call->responding)
        http_end(call->request, NULL, 0);
    else
        http_abort(call->request);
    call->next_unused = relay->unused;
    relay->unused = call;
}

/* ---- libcurl on the loop ---- */

static void on_event(void *arg, curl_socket_t fd, int flags)
{
    struct relay *relay = arg;
    const CURLMsg *done;
    int left;
    fetch_sockets_act(&relay->sockets, relay->multi, fd, flags);
    while ((done = curl_multi_info_read(relay->multi, &left)) != NULL) {
        struct call *call = NULL;
        curl_easy_getinfo(done->easy_handle, CURLINFO_PRIVATE, (char **)&call);
        end_call(call, done->data.result);
    }
}

static void on_timer(uv_timer_t *timer)
{
    on_event(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static int set_timer(CURLM *multi, long timeout_ms, void *arg)
{
    struct relay *relay = arg;
    (void)multi;
    if (timeout_ms < 0)
        return uv_timer_stop(&relay->timer);
    return uv_timer_start(&relay->timer, on_timer, (uint64_t)timeout_ms, 0);
}

/* This is asked only of a connection that libcurl does not watch. No call is paused, so it is idle. */
static bool is_in_use(void *arg, uint64_t link)
{
    (void)arg, (void)link;
    return false;
}

static void start_client(struct relay *relay, uv_loop_t *loop)
{
    const CURLcode started = curl_global_init(CURL_GLOBAL_DEFAULT);
    CHECK(started == CURLE_OK);
    relay->headers = curl_slist_append(NULL, "Content-Type: application/json");
    relay->headers = curl_slist_append(relay->headers, "Authorization: Bearer none");
    relay->headers = curl_slist_append(relay->headers, "Expect:");
    relay->multi = curl_multi_init();
    CHECK(relay->headers != NULL && relay->multi != NULL);
    relay->sockets = (struct fetch_sockets){
        .loop = loop, .on_event = on_event, .is_in_use = is_in_use, .arg = relay};
    fetch_sockets_init(&relay->sockets, relay->multi);
    uv_timer_init(loop, &relay->timer);
    relay->timer.data = relay;
    curl_multi_setopt(relay->multi, CURLMOPT_TIMERFUNCTION, set_timer);
    curl_multi_setopt(relay->multi, CURLMOPT_TIMERDATA, relay);
    curl_multi_setopt(relay->multi, CURLMOPT_MAXCONNECTS, (long)CONNECTIONS_KEPT);
}

static int fail(const char *why)
{
    (void)fprintf(stderr, "bench-relay: %s\n", why);
    return 1;
}

int main(int argc, char **argv)
{
    static struct relay relay;
    if (argc != 6) {
        (void)fputs("usage: bench-relay PORT CERT_FILE KEY_FILE URL CA_FILE\n", stderr);
        return 2;
    }
    /* As in the edge, the memory of a body is kept for the next one. */
    (void)mallopt(M_MMAP_THRESHOLD, 4 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 8 << 20);
    uv_loop_t *loop = uv_default_loop();
    relay.url = argv[4];
    relay.ca_file = argv[5];
    start_client(&relay, loop);

    char error[256];
    struct http_config config;
    http_config_init(&config);
    config.port = (uint16_t)strtoul(argv[1], NULL, 10);
    config.context = &relay;
    config.handler.on_request = on_request;
    if (http_tls_new(&config.tls, argv[2], argv[3], error, sizeof error) != 0)
        return fail(error);
    struct http_server *server;
    const int rv = http_server_new(&server, loop, &config);
    if (rv != 0)
        return fail(uv_strerror(rv));
    return uv_run(loop, UV_RUN_DEFAULT);
}
