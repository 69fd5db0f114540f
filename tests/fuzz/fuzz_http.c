/* SPDX-License-Identifier: Apache-2.0
 * Sends the input to a real HTTP server on loopback. The first byte has flags, and the next four
 * choose how the input is cut. Every request that reaches the handler must be legal, and its
 * decompressed body must fit the limit. When the client is gone, no connection and no body memory
 * may be left.
 */
#include "proto/base/buf.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "tests/fuzz/loopback.h"

enum { BODY_MAX = 4096, STREAMED_MAX = 3 * HTTP_BODY_PIECE, HEAD_MAX = 2048, CUTS = 4 };

enum flag {
    HALF_CLOSE = 1,
    HOLD = 2,   /* The handler defers reading the body. */
    STREAM = 4, /* The handler reads a deferred body in chunks. */
    LIMIT = 8,  /* The handler lowers the limit of the body. */
    SCARCE = 16 /* The server has memory for only one uncompressed body. */
};

static uv_loop_t loop;
static struct {
    uint8_t flags;
    struct http_request *held;
    size_t streamed_bytes;
} handler;

static void on_head(void *context, struct http_request *req)
{
    (void)context;
    const char *path = http_request_path(req);
    FUZZ_HOLDS(path[0] == '/' || strcmp(path, "*") == 0);
    FUZZ_HOLDS(!strpbrk(path, " \r\n?") && !strpbrk(http_request_query(req), " \r\n"));
    FUZZ_HOLDS(!strpbrk(http_request_host(req), " \r\n/@"));
    for (size_t i = 0; i < http_request_header_count(req); i++) {
        const char *name, *value;
        http_request_header_at(req, i, &name, &value);
        FUZZ_HOLDS(name[0] && !strpbrk(name, " \t\r\n:") && !strpbrk(value, "\r\n"));
    }
    (void)http_request_decode_body(req);
    if (handler.flags & LIMIT)
        http_request_limit_body(req, BODY_MAX / 64);
    if (handler.flags & HOLD) {
        http_request_hold_body(req);
        handler.held = req;
    }
}

static void on_request(void *context, struct http_request *req)
{
    size_t n;
    (void)context;
    const char *body = http_request_body(req, &n);
    FUZZ_HOLDS(n <= BODY_MAX && n <= http_request_body_limit(req));
    http_reply(req, 200, NULL, 0, body, n);
}

static void on_body_news(void *req, int status, const char *reason)
{
    struct base_buf piece = {0};
    FUZZ_HOLDS(status <= 200 || reason != NULL);
    if (status <= 200)
        http_request_take_body(req, &piece);
    handler.streamed_bytes += base_buf_len(&piece);
    FUZZ_HOLDS(handler.streamed_bytes <= STREAMED_MAX);
    base_buf_close(&piece);
    if (status != 0)
        http_reply(req, status, NULL, 0, "", 0);
}

static void on_client_gone(void *context, struct http_request *req)
{
    (void)context;
    handler.held = NULL;
    http_abort(req);
}

static struct http_server *open_server(size_t body_total_bytes)
{
    struct http_server *server;
    struct http_config config;
    http_config_init(&config);
    config.limits.head_bytes = HEAD_MAX;
    config.limits.url_bytes = HEAD_MAX / 4;
    config.limits.body_bytes = BODY_MAX;
    config.limits.body_total_bytes = body_total_bytes;
    config.limits.pipelined = HTTP_PIPELINED_FEW;
    config.handler = (struct http_handler){
        .on_head = on_head, .on_request = on_request, .on_client_gone = on_client_gone};
    FUZZ_HOLDS(http_server_new(&server, &loop, &config) == 0);
    return server;
}

static void serve(int fd)
{
    for (loopback_run(&loop); handler.held != NULL; loopback_run(&loop)) {
        struct http_request *req = handler.held;
        handler.held = NULL;
        handler.streamed_bytes = 0;
        if (handler.flags & STREAM)
            http_request_stream_body(req, STREAMED_MAX, on_body_news, req);
        else
            http_request_read_body(req);
    }
    loopback_discard(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static struct http_server *roomy, *scarce;
    struct fuzz_source s = {data, n};
    size_t cut[CUTS];
    if (roomy == NULL) {
        FUZZ_HOLDS(uv_loop_init(&loop) == 0);
        roomy = open_server(SIZE_MAX);
        scarce = open_server(BODY_MAX);
    }
    handler.flags = fuzz_byte(&s);
    for (int i = 0; i < CUTS; i++)
        cut[i] = fuzz_byte(&s);
    const struct http_server *server = handler.flags & SCARCE ? scarce : roomy;
    const int fd = loopback_dial(http_server_port(server));
    for (int i = 0; s.n > 0; i++) {
        const size_t want = i < CUTS && cut[i] > 0 ? cut[i] : s.n;
        const size_t piece = want < s.n ? want : s.n;
        const ssize_t sent = send(fd, s.p, piece, MSG_NOSIGNAL | MSG_DONTWAIT);
        serve(fd);
        if (sent <= 0)
            break;
        s.p += sent;
        s.n -= (size_t)sent;
    }
    if (handler.flags & HALF_CLOSE) {
        (void)shutdown(fd, SHUT_WR);
        serve(fd);
    }
    loopback_leave(fd, &loop, server);
    return 0;
}
