/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes TLS connections to a real HTTP server on loopback. If the first byte is even, the rest of
 * the input is sent raw, in place of a handshake. Otherwise a client completes a handshake, and
 * each line is a step: one byte for an enum step, one byte for a position, and a text.
 *
 * - The handler gets exactly the bodies that the client has encrypted, however records are split.
 * - The handler gets no data from a corrupted record or from any later record.
 * - After the client disconnects, the server has no connection left.
 */
#include "edge/curves.h"
#include "proto/base/buf.h"
#include "proto/base/log.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/http/server_tls.h"
#include "proto/http/tls_session.h"
#include "proto/net/keyring.h"
#include "tests/fuzz/loopback.h"
#include "tools/certs/certs.h"

#include <sys/param.h>

enum { STEPS_MAX = 16, TEXT_MAX = 4096, WAIT_MS = 10000 };

enum step {
    STEP_TEAR,   /* Posts the text, and splits its TLS record at the position. */
    STEP_CHANGE, /* Posts the text, and changes the byte at the position. */
    STEP_RAW,    /* Sends the text without encryption. */
    STEP_RENEGOTIATE,
    STEP_CLOSE,
    STEPS
};

static uv_loop_t loop;
static struct http_server *server;
static struct base_buf expected; /* The bodies that the handler may still get. */

static struct {
    int fd;
    bool disturbed; /* The server may have ended the connection. */
    br_ssl_client_context tls;
    br_x509_minimal_context unused_chain_check;
    br_x509_knownkey_context known_key;
    unsigned char point[BR_EC_KBUF_PUB_MAX_SIZE], records[BR_SSL_BUFSIZE_BIDI];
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
    struct certs_pair pair;
    struct certs_error error;
    struct http_tls *tls;
    const int fd = mkstemp(path);
    FUZZ_HOLDS(fd >= 0 && certs_ca_make("fuzz", &pair, &error) == 0);
    FUZZ_HOLDS(dprintf(fd, "%s%s", pair.cert_pem, pair.key_pem) > 0 && close(fd) == 0);
    FUZZ_HOLDS(http_tls_new(&tls, path, path, error.text, sizeof error.text) == 0);
    FUZZ_HOLDS(unlink(path) == 0);
    edge_curves_install(tls);
    return tls;
}

static void open_client(struct http_tls *tls)
{
    br_ec_public_key key;
    struct http_tls_session *session = http_tls_session_new(tls);
    FUZZ_HOLDS(session != NULL);
    const br_ec_private_key *secret = br_skey_decoder_get_ec(&session->keys->identity.key);
    FUZZ_HOLDS(br_ec_compute_pub(br_ec_get_default(), &key, client.point, secret) > 0);
    http_tls_session_free(session);
    br_ssl_client_init_full(&client.tls, &client.unused_chain_check, NULL, 0);
    br_x509_knownkey_init_ec(&client.known_key, &key, BR_KEYTYPE_SIGN);
    br_ssl_engine_set_x509(&client.tls.eng, &client.known_key.vtable);
    br_ssl_engine_set_buffer(&client.tls.eng, client.records, sizeof client.records, 1);
}

static void open_both(void)
{
    struct http_config config;
    base_log_open("fuzz", BASE_LOG_ERROR);
    http_config_init(&config);
    config.tls = new_certificate();
    config.handler.on_request = on_request;
    FUZZ_HOLDS(uv_loop_init(&loop) == 0 && http_server_new(&server, &loop, &config) == 0);
    open_client(config.tls);
}

static void send_raw(const void *bytes, size_t n)
{
    if (send(client.fd, bytes, n, MSG_NOSIGNAL | MSG_DONTWAIT) != (ssize_t)n)
        client.disturbed = true;
    loopback_run(&loop);
}

/* Sends the record that the client has ready, if there is one. */
static void send_record(size_t position, bool changes)
{
    size_t n;
    unsigned char *record = br_ssl_engine_sendrec_buf(&client.tls.eng, &n);
    if (record == NULL)
        return;
    position %= n;
    if (changes)
        record[position] ^= 1;
    if (position > 0)
        send_raw(record, position);
    send_raw(record + position, n - position);
    br_ssl_engine_sendrec_ack(&client.tls.eng, n);
}

/* Resumes the last session if the server still has it, because that is much faster. */
static void shake_hands(size_t position)
{
    br_ssl_engine_context *engine = &client.tls.eng;
    const uint64_t until_ms = uv_now(&loop) + WAIT_MS;
    FUZZ_HOLDS(br_ssl_client_reset(&client.tls, NULL, 1));
    while (!(br_ssl_engine_current_state(engine) & BR_SSL_SENDAPP)) {
        size_t room;
        FUZZ_HOLDS(br_ssl_engine_last_error(engine) == BR_ERR_OK && uv_now(&loop) < until_ms);
        send_record(position, false);
        unsigned char *in = br_ssl_engine_recvrec_buf(engine, &room);
        const ssize_t n = in != NULL ? recv(client.fd, in, room, MSG_DONTWAIT) : 0;
        if (n > 0)
            br_ssl_engine_recvrec_ack(engine, (size_t)n);
        else
            loopback_run(&loop);
    }
}

static void post(struct fuzz_source text, size_t position, bool changes)
{
    size_t room;
    char *out = (char *)br_ssl_engine_sendapp_buf(&client.tls.eng, &room);
    if (out == NULL || text.n == 0)
        return;
    const int head =
        snprintf(out, room, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %zu\r\n\r\n", text.n);
    FUZZ_HOLDS(head > 0 && (size_t)head + text.n < room);
    memcpy(out + head, text.p, text.n);
    br_ssl_engine_sendapp_ack(&client.tls.eng, (size_t)head + text.n);
    br_ssl_engine_flush(&client.tls.eng, 0);
    if (!client.disturbed)
        FUZZ_HOLDS(base_buf_add(&expected, text.p, text.n) == 0);
    send_record(position, changes);
    while (!client.disturbed && base_buf_len(&expected) > 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
}

static void take_step(struct fuzz_source line)
{
    const enum step step = fuzz_byte(&line) % STEPS;
    const size_t position = fuzz_byte(&line);
    if (line.n == 0)
        return;
    if (step != STEP_TEAR)
        client.disturbed = true;
    if (step == STEP_RAW)
        send_raw(line.p, line.n);
    else if (step == STEP_RENEGOTIATE)
        (void)br_ssl_engine_renegotiate(&client.tls.eng);
    else if (step == STEP_CLOSE)
        br_ssl_engine_close(&client.tls.eng);
    else
        post(line, position, step == STEP_CHANGE);
    send_record(position, false);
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
    const uint8_t first = fuzz_byte(&s);
    if (first % 2 == 0) {
        send_raw(s.p, s.n);
    } else {
        shake_hands(first / 2);
        take_steps(s);
    }
    loopback_leave(client.fd, &loop, server);
    base_buf_close(&expected);
    return 0;
}
