/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/session.h"

#include "proto/net/dates.h"
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

enum { ERR_REVOKED = 100, CERTIFICATE_MAX = 8192 }; /* a code that BearSSL does not use */
enum { DAY_S = 86400, EPOCH_DAYS = 719528 /* 1970-01-01: BearSSL counts days from the year 0 */ };

struct net_tls {
    struct net_keyring *ring;
    struct net_keyring *own; /* the same, if it was made here; else NULL */
    struct net_revoked *revoked;
};

int net_tls_load(struct net_tls **out, const struct net_tls_files *files, char error[256])
{
    if (!files->ca_file || !files->cert_file) {
        (void)snprintf(error, 256, "a CA file and a certificate file are needed");
        return -EINVAL;
    }
    struct net_tls *tls = calloc(1, sizeof *tls);
    if (!tls) {
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    int rv = files->keyring ? 0
                            : net_keyring_new(&tls->own, files->cert_file, files->cert_file,
                                              files->ca_file, error, 256);
    if (rv != 0) {
        net_tls_free(tls);
        return rv;
    }
    tls->ring = files->keyring ? files->keyring : tls->own;
    tls->revoked = files->revoked;
    *out = tls;
    return 0;
}

struct net_keyring *net_tls_keyring(const struct net_tls *tls)
{
    return tls->ring;
}

void net_tls_free(struct net_tls *tls)
{
    if (!tls)
        return;
    net_keyring_free(tls->own);
    free(tls);
}

const uint16_t net_tls_suites[NET_TLS_SUITES] = {
    BR_TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
    BR_TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
    BR_TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
    BR_TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
    BR_TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
    BR_TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
};

/* ---- the other side's certificates ---- */

/* BearSSL checks a chain of any length, and each link costs a signature: somebody without a valid
 * certificate could keep the thread busy for minutes. */
static void start_cert(const br_x509_class **ctx, uint32_t length)
{
    br_x509_minimal_context *x509 = (br_x509_minimal_context *)(void *)ctx;
    if (x509->err == 0 && (x509->num_certs >= NET_CHAIN_MAX || length > CERTIFICATE_MAX))
        x509->err = BR_ERR_X509_LIMIT_EXCEEDED;
    br_x509_minimal_vtable.start_cert(ctx, length);
}

static struct net_session *session_of(const br_x509_class **ctx)
{
    return (void *)((char *)(void *)ctx - offsetof(struct net_session, x509));
}

/* BearSSL stops at the dates of an expired certificate, before it has checked the signature. So a
 * server checks such a chain as of its last second, and refuses the client later. */
static void release_leaf(struct net_session *s)
{
    if (!s->holds_leaf)
        return;
    s->holds_leaf = false;
    const int64_t ends_s = net_dates_of(s->leaf, s->leaf_n).ends_s;
    if (s->is_server && ends_s > 0 && ends_s < time(NULL)) {
        s->refusal = NET_REFUSED_EXPIRED;
        br_x509_minimal_set_time(&s->x509, (uint32_t)(ends_s / DAY_S + EPOCH_DAYS),
                                 (uint32_t)(ends_s % DAY_S));
    }
    br_x509_minimal_vtable.append(&s->x509.vtable, s->leaf, s->leaf_n);
}

static void append(const br_x509_class **ctx, const unsigned char *bytes, size_t n)
{
    struct net_session *s = session_of(ctx);
    size_t held = 0;
    if (s->holds_leaf) {
        held = MIN(n, sizeof s->leaf - s->leaf_n);
        memcpy(s->leaf + s->leaf_n, bytes, held);
        s->leaf_n += held;
    }
    if (held == n)
        return;
    release_leaf(s);
    br_x509_minimal_vtable.append(ctx, bytes + held, n - held);
}

static void end_cert(const br_x509_class **ctx)
{
    release_leaf(session_of(ctx));
    br_x509_minimal_vtable.end_cert(ctx);
}

static bool look_up(struct net_session *s)
{
    /* The version is read first. If the list changes in between, the key is looked up again. */
    s->revoked_version = net_revoked_version(s->revoked);
    return net_revoked_has(s->revoked, &s->x509.pkey);
}

static unsigned end_chain(const br_x509_class **ctx)
{
    struct net_session *s = session_of(ctx);
    const unsigned code = br_x509_minimal_vtable.end_chain(ctx);
    if (code != 0 || !look_up(s))
        return code;
    if (!s->is_server)
        return ERR_REVOKED;
    s->refusal = NET_REFUSED_REVOKED;
    return 0;
}

bool net_session_revoked(struct net_session *s)
{
    return s->revoked_version != net_revoked_version(s->revoked) && look_up(s);
}

/* ---- sessions ---- */

static void init_client(struct net_session *s, const struct net_keys *keys)
{
    const struct net_identity *id = &keys->identity;
    br_ssl_client_context *c = &s->side.client;
    br_ssl_client_init_full(c, &s->x509, keys->anchors.anchor, keys->anchors.n);
    if (br_skey_decoder_key_type(&id->key) == BR_KEYTYPE_RSA)
        br_ssl_client_set_single_rsa(c, id->chain, id->chain_len, br_skey_decoder_get_rsa(&id->key),
                                     br_rsa_pkcs1_sign_get_default());
    else /* BR_KEYTYPE_EC, the issuer's key type, matters only to static ECDH: not offered */
        br_ssl_client_set_single_ec(c, id->chain, id->chain_len, br_skey_decoder_get_ec(&id->key),
                                    BR_KEYTYPE_SIGN, BR_KEYTYPE_EC, br_ec_get_default(),
                                    br_ecdsa_sign_asn1_get_default());
    s->engine = &c->eng;
}

/* A client without a certificate is refused: BR_OPT_TOLERATE_NO_CLIENT_AUTH is not set. */
static void init_server(struct net_session *s, const struct net_keys *keys)
{
    static const unsigned char common_name_oid[] = {3, 0x55, 0x04, 0x03};
    const struct net_identity *id = &keys->identity;
    br_ssl_server_context *c = &s->side.server;
    if (br_skey_decoder_key_type(&id->key) == BR_KEYTYPE_RSA)
        br_ssl_server_init_full_rsa(c, id->chain, id->chain_len, br_skey_decoder_get_rsa(&id->key));
    else
        br_ssl_server_init_full_ec(c, id->chain, id->chain_len, BR_KEYTYPE_EC,
                                   br_skey_decoder_get_ec(&id->key));
    s->engine = &c->eng;
    br_x509_minimal_init_full(&s->x509, keys->anchors.anchor, keys->anchors.n);
    s->name_element = (br_name_element){
        .oid = common_name_oid, .buf = s->common_name, .len = sizeof s->common_name};
    br_x509_minimal_set_name_elements(&s->x509, &s->name_element, 1);
    br_ssl_engine_set_x509(s->engine, &s->x509.vtable);
    br_ssl_engine_set_default_ecdsa(s->engine);
    br_ssl_engine_set_default_rsavrfy(s->engine);
    /* br_x509_minimal_init_full() selects generic curve code, which is slower for P-256. */
    br_x509_minimal_set_ecdsa(&s->x509, br_ec_get_default(), br_ecdsa_vrfy_asn1_get_default());
    br_ssl_server_set_trust_anchor_names_alt(c, keys->anchors.anchor, keys->anchors.n);
}

struct net_session *net_session_new(const struct net_tls *tls, const char *server_name)
{
    struct net_session *s = malloc(sizeof *s);
    if (!s)
        return NULL;
    s->keys = net_keyring_take(tls->ring);
    if (server_name)
        init_client(s, s->keys);
    else
        init_server(s, s->keys);
    s->revoked = tls->revoked;
    s->leaf_n = 0;
    s->holds_leaf = true;
    s->is_server = server_name == NULL;
    s->refusal = NET_NOT_REFUSED;
    s->common_name[0] = '\0';
    s->checks = br_x509_minimal_vtable;
    s->checks.start_cert = start_cert;
    s->checks.append = append;
    s->checks.end_cert = end_cert;
    s->checks.end_chain = end_chain;
    s->x509.vtable = &s->checks;
    br_ssl_engine_set_versions(s->engine, BR_TLS12, BR_TLS12);
    br_ssl_engine_set_suites(s->engine, net_tls_suites, NET_TLS_SUITES);
    br_ssl_engine_add_flags(s->engine, BR_OPT_NO_RENEGOTIATION |
                                           (server_name ? 0U : BR_OPT_ENFORCE_SERVER_PREFERENCES));
    br_ssl_engine_set_buffers_bidi(s->engine, s->in, sizeof s->in, s->out, sizeof s->out);
    int ok = server_name ? br_ssl_client_reset(&s->side.client, server_name, 0)
                         : br_ssl_server_reset(&s->side.server);
    if (!ok) {
        net_session_free(s);
        return NULL;
    }
    return s;
}

void net_session_free(struct net_session *s)
{
    if (!s)
        return;
    net_keys_release(s->keys);
    explicit_bzero(s, sizeof *s); /* it holds traffic keys and clear text */
    free(s);
}

const char *net_session_cause(const struct net_session *s)
{
    int e = br_ssl_engine_last_error(s->engine);
    if (e == BR_ERR_OK && s->refusal == NET_REFUSED_EXPIRED)
        e = BR_ERR_X509_EXPIRED;
    else if (e == BR_ERR_OK && s->refusal == NET_REFUSED_REVOKED)
        e = ERR_REVOKED;
    else if (e >= BR_ERR_SEND_FATAL_ALERT)
        e -= BR_ERR_SEND_FATAL_ALERT;
    else if (e >= BR_ERR_RECV_FATAL_ALERT)
        return "TLS: the other side refused us: our certificate is not signed by its CA, or not "
               "valid";
    switch (e) {
    case BR_ERR_OK:
        return "closed by the other side";
    case BR_ERR_NO_CLIENT_AUTH:
        return "TLS: the other side sent no certificate";
    case BR_ERR_X509_EXPIRED:
    case BR_ERR_X509_TIME_UNKNOWN:
        return "TLS: the other side's certificate has expired or is not valid yet (or our clock is "
               "wrong)";
    case BR_ERR_X509_NOT_TRUSTED:
    case BR_ERR_X509_BAD_SIGNATURE:
    case BR_ERR_X509_DN_MISMATCH:
    case BR_ERR_X509_NOT_CA:
        return "TLS: the other side's certificate is not signed by our CA";
    case BR_ERR_X509_BAD_SERVER_NAME:
        return "TLS: the server's certificate is for another name";
    case BR_ERR_X509_LIMIT_EXCEEDED:
        return "TLS: the other side's certificates are too many or too large";
    case ERR_REVOKED:
        return "TLS: the other side's certificate is revoked";
    case BR_ERR_BAD_MAC:
        return "TLS: a damaged record";
    case BR_ERR_UNSUPPORTED_VERSION:
    case BR_ERR_BAD_VERSION:
    case BR_ERR_BAD_CIPHER_SUITE:
        return "TLS: no version or cipher suite in common";
    default:
        return e >= BR_ERR_X509_OK ? "TLS: the other side's certificate cannot be accepted"
                                   : "TLS: these bytes are not TLS, or not a kind that we accept";
    }
}

/* The name goes into commands that people copy, so it may have no character of the shell. */
void net_session_edge_name(const struct net_session *s, char *out, size_t size)
{
    static const char domain[] = ".edge.holdfast";
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    const char *name = s->common_name;
    const size_t n = strlen(name);
    out[0] = '\0';
    if (n <= strlen(domain) || strspn(name, allowed) != n)
        return;
    const size_t own = n - strlen(domain);
    if (strcmp(name + own, domain) == 0)
        (void)snprintf(out, size, "%.*s", (int)own, name);
}
