/* SPDX-License-Identifier: Apache-2.0
 * The main thread loads the files at start. After that, any loop's thread makes sessions.
 */
#include "proto/http/server_tls.h"

#include "proto/http/tls_curves.h"
#include "proto/http/tls_session.h"
#include "proto/net/keyring.h"
#include "proto/net/tls.h"

#include <errno.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    CACHE_BYTES = 1 << 20, /* about 10,000 sessions; a new one replaces the least recently used */
};

/* BearSSL calls the cache through this vtable, in the handshakes of all loops. */
struct shared_cache {
    const br_ssl_session_cache_class *vtable; /* first: BearSSL's object layout */
    pthread_mutex_t mutex;
    br_ssl_session_cache_lru lru;
    unsigned char store[CACHE_BYTES];
};

struct http_tls {
    struct net_keyring *ring;
    const br_ec_impl *curves;
    struct shared_cache cache;
};

static void cache_save(const br_ssl_session_cache_class **ctx, br_ssl_server_context *server,
                       const br_ssl_session_parameters *params)
{
    struct shared_cache *cache = (struct shared_cache *)(uintptr_t)ctx;
    pthread_mutex_lock(&cache->mutex);
    cache->lru.vtable->save(&cache->lru.vtable, server, params);
    pthread_mutex_unlock(&cache->mutex);
}

static int cache_load(const br_ssl_session_cache_class **ctx, br_ssl_server_context *server,
                      br_ssl_session_parameters *params)
{
    struct shared_cache *cache = (struct shared_cache *)(uintptr_t)ctx;
    pthread_mutex_lock(&cache->mutex);
    int found = cache->lru.vtable->load(&cache->lru.vtable, server, params);
    pthread_mutex_unlock(&cache->mutex);
    return found;
}

static const br_ssl_session_cache_class SHARED_CACHE = {
    sizeof(struct shared_cache),
    cache_save,
    cache_load,
};

static void cache_init(struct shared_cache *cache)
{
    cache->vtable = &SHARED_CACHE;
    pthread_mutex_init(&cache->mutex, NULL);
    br_ssl_session_cache_lru_init(&cache->lru, cache->store, sizeof cache->store);
}

int http_tls_new(struct http_tls **out, const char *chain_file, const char *key_file, char *error,
                 size_t error_cap)
{
    struct http_tls *tls = calloc(1, sizeof *tls);
    if (!tls) {
        (void)snprintf(error, error_cap, "no memory for the TLS context");
        return -ENOMEM;
    }
    cache_init(&tls->cache);
    tls->curves = br_ec_get_default();
    int rv = net_keyring_new(&tls->ring, chain_file, key_file, NULL, error, error_cap);
    if (rv) {
        http_tls_free(tls);
        return rv;
    }
    *out = tls;
    return 0;
}

void http_tls_set_curves(struct http_tls *tls, const br_ec_impl *curves,
                         struct net_signer (*signer_of)(const br_ec_private_key *key))
{
    tls->curves = curves;
    struct net_keys *keys = net_keyring_take(tls->ring);
    const br_ec_private_key *key = br_skey_decoder_get_ec(&keys->identity.key);
    if (key)
        keys->signer = signer_of(key);
    net_keys_release(keys);
}

void http_tls_free(struct http_tls *tls)
{
    if (!tls)
        return;
    net_keyring_free(tls->ring);
    pthread_mutex_destroy(&tls->cache.mutex);
    explicit_bzero(tls, sizeof *tls);
    free(tls);
}

/* A client that resumes a session sees no certificate. So the old one's sessions are forgotten. */
void http_tls_adopt(struct http_tls *tls, struct http_tls *from)
{
    if (!net_keyring_adopt(tls->ring, from->ring))
        return;
    pthread_mutex_lock(&tls->cache.mutex);
    br_ssl_session_cache_lru_init(&tls->cache.lru, tls->cache.store, sizeof tls->cache.store);
    pthread_mutex_unlock(&tls->cache.mutex);
}

struct net_dates http_tls_dates(struct http_tls *tls)
{
    return net_keyring_dates(tls->ring);
}

/* BearSSL gives the hook for signatures no context but the key, which lies within its set. */
static const struct net_keys *keys_of(const br_ec_private_key *key)
{
    return (const void *)((const char *)key - offsetof(struct net_keys, identity.key.key.ec));
}

/* BearSSL signs if the key has no faster signer, or if that one fails. */
static size_t sign(const br_ec_impl *curves, const br_hash_class *hash, const void *digest,
                   const br_ec_private_key *key, void *signature)
{
    const struct net_signer *signer = &keys_of(key)->signer;
    if (signer->key) {
        const size_t digest_len = (hash->desc >> BR_HASHDESC_OUT_OFF) & BR_HASHDESC_OUT_MASK;
        const size_t len = signer->sign(signer->key, digest, digest_len, signature);
        if (len > 0)
            return len;
    }
    return br_ecdsa_sign_asn1_get_default()(curves, hash, digest, key, signature);
}

static const char *const PROTOCOLS[] = {"http/1.1"};

struct http_tls_session *http_tls_session_new(struct http_tls *tls)
{
    struct http_tls_session *s = malloc(sizeof *s);
    if (!s)
        return NULL;
    s->sending = 0;
    s->keys = net_keyring_take(tls->ring);
    const struct net_identity *id = &s->keys->identity;
    /* The issuer's key type matters only to static ECDH, which is not offered. */
    if (br_skey_decoder_key_type(&id->key) == BR_KEYTYPE_RSA) {
        br_ssl_server_init_full_rsa(&s->server, id->chain, id->chain_len,
                                    br_skey_decoder_get_rsa(&id->key));
    } else {
        const br_ec_private_key *key = br_skey_decoder_get_ec(&id->key);
        br_ssl_server_init_full_ec(&s->server, id->chain, id->chain_len, BR_KEYTYPE_EC, key);
        br_ssl_server_set_single_ec(&s->server, id->chain, id->chain_len, key, BR_KEYTYPE_SIGN,
                                    BR_KEYTYPE_EC, tls->curves, sign);
    }
    br_ssl_engine_context *engine = &s->server.eng;
    br_ssl_engine_set_ec(engine, tls->curves);
    br_ssl_engine_set_versions(engine, BR_TLS12, BR_TLS12);
    br_ssl_engine_set_suites(engine, net_tls_suites, NET_TLS_SUITES);
    br_ssl_engine_set_protocol_names(engine, (const char **)(uintptr_t)PROTOCOLS, 1);
    br_ssl_engine_add_flags(engine, BR_OPT_ENFORCE_SERVER_PREFERENCES | BR_OPT_NO_RENEGOTIATION |
                                        BR_OPT_FAIL_ON_ALPN_MISMATCH);
    br_ssl_engine_set_buffers_bidi(engine, s->in, sizeof s->in, s->out, sizeof s->out);
    br_ssl_server_set_cache(&s->server, &tls->cache.vtable);
    if (!br_ssl_server_reset(&s->server)) {
        http_tls_session_free(s);
        return NULL;
    }
    return s;
}

void http_tls_session_free(struct http_tls_session *session)
{
    if (!session)
        return;
    net_keys_release(session->keys);
    explicit_bzero(session, sizeof *session); /* traffic keys, clear text */
    free(session);
}
