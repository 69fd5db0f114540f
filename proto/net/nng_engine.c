/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/nng_engine.h"

#include "proto/net/framing.h"
#include "proto/net/session.h"

#include <nng/supplemental/tls/engine.h>
#include <nng/supplemental/tls/tls.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

enum { LENGTH_BYTES = 8 }; /* The length precedes each message (framing.h). */

struct net_link {
    atomic_uint references; /* of the connection, and of libnng's configuration */
    atomic_bool has_begun;
    const char *_Atomic cause;
    pthread_mutex_t mutex;       /* guards the fields below */
    struct net_session *session; /* NULL: closed */
    bool is_waiting;             /* libnng's last send or receive could not go on. */
};

struct nng_tls_engine_config {
    struct net_link *link; /* NULL in the configuration that each dialer begins with */
};

struct nng_tls_engine_conn {
    struct net_link *link;
    void *tcp;
    unsigned length_got; /* bytes so far of the length of the message that is being sent */
    uint64_t owed;       /* bytes of that message or of the greeting that are yet to come */
};

/* The link for the configuration that this thread is making. libnng cannot pass a pointer to it. */
static _Thread_local struct net_link *offered;

/* ---- records: on any thread, with the link's mutex ---- */

/* Moves records between BearSSL and libnng until BearSSL is in the wanted state. */
static int run_until(nng_tls_engine_conn *c, unsigned wanted)
{
    if (!c->link->session)
        return NNG_ECRYPTO;
    br_ssl_engine_context *e = c->link->session->engine;
    for (;;) {
        const unsigned state = br_ssl_engine_current_state(e);
        size_t n;
        if (state & BR_SSL_CLOSED) {
            c->link->cause = net_session_cause(c->link->session);
            return NNG_ECRYPTO;
        }
        if (state & BR_SSL_SENDREC) {
            const uint8_t *record = br_ssl_engine_sendrec_buf(e, &n);
            const int rv = nng_tls_engine_send(c->tcp, record, &n);
            if (rv == 0) {
                br_ssl_engine_sendrec_ack(e, n);
                continue;
            }
            if (rv != NNG_EAGAIN)
                return rv;
        }
        if (state & wanted)
            return 0;
        if (!(state & BR_SSL_RECVREC))
            return NNG_EAGAIN;
        uint8_t *space = br_ssl_engine_recvrec_buf(e, &n);
        const int rv = nng_tls_engine_recv(c->tcp, space, &n);
        if (rv != 0)
            return rv;
        br_ssl_engine_recvrec_ack(e, n);
    }
}

/* libnng hands over a message in pieces. One record and one write for all of them are cheaper. */
static bool ends_message(nng_tls_engine_conn *c, const uint8_t *bytes, size_t n)
{
    for (; n > 0 && c->length_got < LENGTH_BYTES; n--, c->length_got++)
        c->owed = c->owed << 8 | *bytes++;
    c->owed -= n;
    if (c->length_got < LENGTH_BYTES || c->owed > 0)
        return false;
    c->length_got = 0;
    return true;
}

static int encrypt(nng_tls_engine_conn *c, const uint8_t *bytes, size_t *size)
{
    size_t room;
    int rv = run_until(c, BR_SSL_SENDAPP);
    if (rv != 0)
        return rv;
    br_ssl_engine_context *e = c->link->session->engine;
    uint8_t *space = br_ssl_engine_sendapp_buf(e, &room);
    *size = MIN(*size, room);
    memcpy(space, bytes, *size);
    br_ssl_engine_sendapp_ack(e, *size);
    if (ends_message(c, bytes, *size))
        br_ssl_engine_flush(e, 0);
    rv = run_until(c, BR_SSL_SENDAPP);
    return rv == NNG_EAGAIN ? 0 : rv; /* libnng's pending receive sends the rest. */
}

static int decrypt(nng_tls_engine_conn *c, uint8_t *out, size_t *size)
{
    size_t n;
    const int rv = run_until(c, BR_SSL_RECVAPP);
    if (rv != 0)
        return rv;
    const uint8_t *plain = br_ssl_engine_recvapp_buf(c->link->session->engine, &n);
    *size = MIN(*size, n);
    memcpy(out, plain, *size);
    br_ssl_engine_recvapp_ack(c->link->session->engine, *size);
    return 0;
}

/* ---- libnng's calls ---- */

static int conn_init(nng_tls_engine_conn *c, void *tcp, nng_tls_engine_config *config)
{
    if (!config->link || atomic_exchange(&config->link->has_begun, true))
        return NNG_ECRYPTO; /* libnng redials by itself, and cannot be told not to. */
    *c = (nng_tls_engine_conn){
        .link = config->link, .tcp = tcp, .length_got = LENGTH_BYTES, .owed = NET_GREETING};
    return 0;
}

static int conn_handshake(nng_tls_engine_conn *c)
{
    pthread_mutex_lock(&c->link->mutex);
    const int rv = run_until(c, BR_SSL_SENDAPP);
    pthread_mutex_unlock(&c->link->mutex);
    return rv;
}

static int conn_send(nng_tls_engine_conn *c, const uint8_t *bytes, size_t *size)
{
    pthread_mutex_lock(&c->link->mutex);
    const int rv = encrypt(c, bytes, size);
    c->link->is_waiting = rv == NNG_EAGAIN;
    pthread_mutex_unlock(&c->link->mutex);
    return rv;
}

static int conn_recv(nng_tls_engine_conn *c, uint8_t *out, size_t *size)
{
    pthread_mutex_lock(&c->link->mutex);
    const int rv = decrypt(c, out, size);
    c->link->is_waiting = rv == NNG_EAGAIN;
    pthread_mutex_unlock(&c->link->mutex);
    return rv;
}

static void conn_end(nng_tls_engine_conn *c)
{
    (void)c; /* The configuration outlives the connection, and holds the link. */
}

static bool conn_verified(nng_tls_engine_conn *c)
{
    (void)c; /* The session accepts no server without a valid certificate. */
    return true;
}

static void release(struct net_link *l)
{
    if (!l || --l->references > 0)
        return;
    pthread_mutex_destroy(&l->mutex);
    free(l);
}

static int config_init(nng_tls_engine_config *c, nng_tls_mode mode)
{
    if (mode != NNG_TLS_MODE_CLIENT)
        return NNG_ENOTSUP;
    c->link = offered;
    if (c->link)
        c->link->references++;
    return 0;
}

static void config_fini(nng_tls_engine_config *c)
{
    release(c->link);
}

static int config_server(nng_tls_engine_config *c, const char *name)
{
    (void)c;
    (void)name; /* This is the address. The session has the name to check. */
    return 0;
}

int net_engine_register(void)
{
    static nng_tls_engine_config_ops config = {.size = sizeof(nng_tls_engine_config),
                                               .init = config_init,
                                               .fini = config_fini,
                                               .server = config_server};
    static nng_tls_engine_conn_ops conn = {.size = sizeof(nng_tls_engine_conn),
                                           .init = conn_init,
                                           .fini = conn_end,
                                           .close = conn_end,
                                           .handshake = conn_handshake,
                                           .recv = conn_recv,
                                           .send = conn_send,
                                           .verified = conn_verified};
    static const nng_tls_engine engine = {.version = NNG_TLS_ENGINE_VERSION,
                                          .config_ops = &config,
                                          .conn_ops = &conn,
                                          .name = "bearssl",
                                          .description = "BearSSL"};
    return nng_tls_engine_register(&engine);
}

/* ---- links: the loop thread ---- */

struct net_link *net_link_new(nng_dialer dialer, const struct net_tls *tls, const char *server_name)
{
    nng_tls_config *config;
    struct net_link *l = malloc(sizeof *l);
    if (!l)
        return NULL;
    *l = (struct net_link){.references = 1,
                           .mutex = PTHREAD_MUTEX_INITIALIZER,
                           .session = net_session_new(tls, server_name)};
    offered = l;
    int rv = l->session ? nng_tls_config_alloc(&config, NNG_TLS_MODE_CLIENT) : NNG_ENOMEM;
    offered = NULL;
    if (rv == 0) {
        rv = nng_dialer_set_ptr(dialer, NNG_OPT_TLS_CONFIG, config);
        nng_tls_config_free(config);
    }
    if (rv == 0)
        return l;
    (void)net_link_close(l);
    return NULL;
}

bool net_link_close(struct net_link *l)
{
    pthread_mutex_lock(&l->mutex);
    const bool is_waiting = l->is_waiting;
    net_session_free(l->session);
    l->session = NULL;
    pthread_mutex_unlock(&l->mutex);
    release(l);
    return is_waiting;
}

bool net_link_has_begun(struct net_link *l)
{
    return l->has_begun;
}

bool net_link_revoked(struct net_link *l)
{
    pthread_mutex_lock(&l->mutex);
    const bool revoked = net_session_revoked(l->session);
    pthread_mutex_unlock(&l->mutex);
    return revoked;
}

const char *net_link_cause(struct net_link *l)
{
    return l->cause;
}
