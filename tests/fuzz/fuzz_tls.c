/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes TLS connections to a real HTTP server on loopback. If the first byte is even, the rest of
 * the input is sent raw, in place of a handshake. Otherwise a client completes a handshake as that
 * byte says (enum opening), and the second byte is the position at which its records are split.
 * Each line is then a step: one byte for an enum step, one byte for a position, and a text.
 *
 * - The handler gets exactly the bodies that the client has encrypted, however records are split.
 * - The handler gets no data from a corrupted record or from any later record.
 * - After the client disconnects, the server has no connection left.
 * - The server leaves nothing in the thread's queue of OpenSSL errors.
 */
#include "proto/base/buf.h"
#include "proto/base/log.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/http/server_tls.h"
#include "proto/http/tls_session.h"
#include "tests/fuzz/loopback.h"
#include "tools/certs/certs.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/param.h>

enum { STEPS_MAX = 16, HEAD_MAX = 64, TEXT_MAX = 4096, WAIT_MS = 10000 };

/* After an input that has made the heap grow, libFuzzer searches the whole heap for leaks. That
 * takes many times as long as the input, so the server's cache of sessions must be full soon. */
enum { SESSIONS_MAX = 32 };

/* The bits of the first byte. A full handshake takes much longer, so it needs several bits. */
enum opening { OPENING_SHAKES = 0x01, OPENING_TLS_1_3 = 0x02, OPENING_FULL = 0x1c };

enum step {
    STEP_TEAR,        /* Posts the text, and splits its TLS record at the position. */
    STEP_CHANGE,      /* Posts the text, and changes the byte at the position. */
    STEP_RAW,         /* Sends the text without encryption. */
    STEP_RENEGOTIATE, /* In TLS 1.3, it updates the keys instead. */
    STEP_CLOSE,
    STEPS
};

static uv_loop_t loop;
static struct http_server *server;
static struct base_buf expected; /* The bodies that the handler may still get. */

static struct {
    int fd;
    bool disturbed; /* The server may have ended the connection. */
    SSL_CTX *context;
    SSL *tls;                               /* It reads and writes memory. */
    SSL_SESSION *session_1_2, *session_1_3; /* The newest ones. NULL: none yet. */
} client;

static void on_request(void *context, struct http_request *req)
{
    size_t n;
    (void)context;
    const char *body = http_request_body(req, &n);
    FUZZ_HOLDS(http_request_is_tls(req) && n > 0 && n <= base_buf_len(&expected));
    FUZZ_HOLDS(memcmp(body, base_buf_at(&expected), n) == 0);
    base_buf_take(&expected, n);
    http_reply(req, 200, NULL, 0, body, n);
}

static struct http_tls *new_certificate(void)
{
    char path[] = "/tmp/holdfast-fuzz-XXXXXX";
    const char *host = "localhost";
    const struct certs_request request = {
        .common_name = host, .hosts = &host, .n_hosts = 1, .usage = CERTS_SERVER, .days = 1};
    struct certs_pair ca, pair;
    struct certs_error error;
    struct http_tls *tls;
    const int fd = mkstemp(path);
    FUZZ_HOLDS(fd >= 0 && certs_ca_make("fuzz", &ca, &error) == 0);
    FUZZ_HOLDS(certs_issue(&ca, &request, &pair, &error) == 0);
    FUZZ_HOLDS(dprintf(fd, "%s%s", pair.cert_pem, pair.key_pem) > 0 && close(fd) == 0);
    FUZZ_HOLDS(http_tls_new(&tls, path, path, error.text, sizeof error.text) == 0);
    FUZZ_HOLDS(unlink(path) == 0);
    return tls;
}

static SSL_SESSION **session_of(int version)
{
    if (version == TLS1_3_VERSION)
        return &client.session_1_3;
    return &client.session_1_2;
}

/* It keeps a copy, because OpenSSL does not resume a session whose connection has failed. */
static int on_session(SSL *tls, SSL_SESSION *session)
{
    SSL_SESSION **kept = session_of(SSL_version(tls));
    SSL_SESSION_free(*kept);
    *kept = SSL_SESSION_dup(session);
    return 0;
}

static void open_both(void)
{
    struct http_config config;
    base_log_open("fuzz", BASE_LOG_ERROR);
    http_config_init(&config);
    config.tls = new_certificate();
    SSL_CTX_sess_set_cache_size(config.tls->context, SESSIONS_MAX);
    config.handler.on_request = on_request;
    FUZZ_HOLDS(uv_loop_init(&loop) == 0 && http_server_new(&server, &loop, &config) == 0);
    client.context = SSL_CTX_new(TLS_client_method());
    /* The machine's openssl.cnf may prefer P-384, which takes ten times as long. */
    FUZZ_HOLDS(client.context != NULL && SSL_CTX_set1_groups_list(client.context, "X25519:P-256"));
    SSL_CTX_set_session_cache_mode(client.context,
                                   SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
    SSL_CTX_sess_set_new_cb(client.context, on_session);
}

static void send_raw(const void *bytes, size_t n)
{
    if (send(client.fd, bytes, n, MSG_NOSIGNAL | MSG_DONTWAIT) != (ssize_t)n)
        client.disturbed = true;
    loopback_run(&loop);
    FUZZ_HOLDS(ERR_peek_error() == 0);
}

/* Sends the records that the client has ready, if there are any. */
static void send_records(size_t position, bool changes)
{
    unsigned char records[2 * TEXT_MAX];
    const int n = BIO_read(SSL_get_wbio(client.tls), records, sizeof records);
    ERR_clear_error(); /* the client's own */
    if (n <= 0)
        return;
    position %= (size_t)n;
    if (changes)
        records[position] ^= 1;
    if (position > 0)
        send_raw(records, position);
    send_raw(records + position, (size_t)n - position);
}

/* Returns whether the server had sent something. */
static bool receive_records(void)
{
    char bytes[TEXT_MAX];
    const ssize_t n = recv(client.fd, bytes, sizeof bytes, MSG_DONTWAIT);
    if (n > 0)
        FUZZ_HOLDS(BIO_write(SSL_get_rbio(client.tls), bytes, (int)n) == n);
    return n > 0;
}

/* In TLS 1.3, the ticket for the next connection comes after the handshake. */
static void take_ticket(void)
{
    char unused;
    if (receive_records())
        FUZZ_HOLDS(SSL_read(client.tls, &unused, 1) <= 0 && ERR_peek_error() == 0);
}

static void offer_session(const SSL_SESSION *session)
{
    if (session == NULL)
        return;
    SSL_SESSION *copy = SSL_SESSION_dup(session);
    FUZZ_HOLDS(copy != NULL && SSL_set_session(client.tls, copy));
    SSL_SESSION_free(copy);
}

static void shake_hands(uint8_t opening, size_t position)
{
    const int version = opening & OPENING_TLS_1_3 ? TLS1_3_VERSION : TLS1_2_VERSION;
    const uint64_t until_ms = uv_now(&loop) + WAIT_MS;
    client.tls = SSL_new(client.context);
    FUZZ_HOLDS(client.tls != NULL && SSL_set_max_proto_version(client.tls, version));
    SSL_set_bio(client.tls, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    if ((opening & OPENING_FULL) != OPENING_FULL)
        offer_session(*session_of(version));
    while (SSL_connect(client.tls) != 1) {
        FUZZ_HOLDS(ERR_peek_error() == 0 && uv_now(&loop) < until_ms);
        send_records(position, false);
        if (!receive_records())
            loopback_run(&loop);
    }
    FUZZ_HOLDS(SSL_version(client.tls) == version);
    send_records(position, false);
    take_ticket();
}

static void post(struct fuzz_source text, size_t position, bool changes)
{
    char out[HEAD_MAX + TEXT_MAX];
    const int head = snprintf(out, HEAD_MAX,
                              "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %zu\r\n\r\n", text.n);
    memcpy(out + head, text.p, text.n);
    const int written = SSL_write(client.tls, out, head + (int)text.n);
    if (!client.disturbed)
        FUZZ_HOLDS(written > 0 && base_buf_add(&expected, text.p, text.n) == 0);
    send_records(position, changes);
    while (!client.disturbed && base_buf_len(&expected) > 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
}

static void ask_for_new_keys(void)
{
    if (SSL_version(client.tls) == TLS1_3_VERSION) {
        (void)SSL_key_update(client.tls, SSL_KEY_UPDATE_REQUESTED);
    } else {
        client.disturbed = true;
        (void)SSL_renegotiate(client.tls);
    }
    (void)SSL_do_handshake(client.tls);
}

static void take_step(struct fuzz_source line)
{
    const enum step step = fuzz_byte(&line) % STEPS;
    const size_t position = fuzz_byte(&line);
    if (line.n == 0)
        return;
    if (step != STEP_TEAR && step != STEP_RENEGOTIATE)
        client.disturbed = true;
    if (step == STEP_RAW)
        send_raw(line.p, line.n);
    else if (step == STEP_RENEGOTIATE)
        ask_for_new_keys();
    else if (step == STEP_CLOSE)
        (void)SSL_shutdown(client.tls);
    else
        post(line, position, step == STEP_CHANGE);
    send_records(position, false);
    loopback_discard(client.fd);
}

static void take_steps(struct fuzz_source s)
{
    for (unsigned i = 0; i < STEPS_MAX && s.n > 0; i++) {
        const uint8_t *end = memchr(s.p, '\n', s.n);
        const size_t n = end != NULL ? (size_t)(end - s.p) + 1 : s.n;
        take_step((struct fuzz_source){s.p, MIN(n, TEXT_MAX)});
        s.p += n;
        s.n -= n;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct fuzz_source s = {data, n};
    if (server == NULL)
        open_both();
    client.fd = loopback_dial(http_server_port(server));
    client.disturbed = false;
    const uint8_t opening = fuzz_byte(&s);
    if (opening & OPENING_SHAKES) {
        shake_hands(opening, fuzz_byte(&s));
        take_steps(s);
        SSL_free(client.tls);
    } else {
        send_raw(s.p, s.n);
    }
    loopback_leave(client.fd, &loop, server);
    base_buf_close(&expected);
    return 0;
}
