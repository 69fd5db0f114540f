/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/tail.h"

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <sodium.h>
#include <stdio.h>

#define MARK "_hf"
#define BASE64 sodium_base64_VARIANT_URLSAFE_NO_PADDING
/* X(member, bytes) */
/* clang-format off */
#define NUMBERS(X)                                                                                 \
    X(endpoint, 1) X(lines, 3) X(unbounded_line, 4) X(marks, 8) X(amount_nanos, 8)                  \
    X(rules_mark, 8) X(price_mark, 8)
/* clang-format on */

enum {
    MARK_BYTES = sizeof MARK - 1,
    TAG_BYTES = 3,
    MAC_BYTES = crypto_stream_chacha20_ietf_NONCEBYTES,
    NUMBERS_BYTES = 40,
    FACTS_MAX = 1 + NUMBERS_BYTES + 2 * (PROTO_NAME_MAX + 1) + sizeof(uint64_t) + 1,
};

struct tail {
    uint8_t tag[TAG_BYTES], mac[MAC_BYTES], facts[FACTS_MAX];
};
_Static_assert(MARK_BYTES + sodium_base64_ENCODED_LEN(sizeof(struct tail), BASE64) <=
                   BATCH_TAIL_MAX,
               "every tail fits");

bool batch_id_take(struct batch_id *id, struct proto_str own)
{
    if (own.n == 0 || own.n > BATCH_ID_MAX)
        return false;
    memcpy(id->own, own.p, own.n);
    id->own[own.n] = '\0';
    return strspn(id->own, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") ==
           own.n;
}

/* ---- the facts ---- */

static size_t put_facts(const struct batch_id *id, uint8_t out[FACTS_MAX])
{
    uint8_t *p = out;
    *p++ = (uint8_t)id->kind;
    if (id->kind != BATCH_INPUT) {
        base_put_le(p, id->batch, sizeof id->batch);
        return 1 + sizeof id->batch;
    }
#define X(member, bytes) base_put_le(p, (uint64_t)id->terms.member, bytes), p += (bytes);
    NUMBERS(X)
#undef X
    char *end = stpcpy(stpcpy((char *)p, id->terms.model) + 1, id->terms.customer);
    const bool long_cache = id->terms.cache != BATCH_CACHE_SHORT;
    if (id->upload != 0 || long_cache) { /* behind a NUL; older ids end there */
        base_put_le((uint8_t *)end + 1, id->upload, sizeof id->upload);
        end += 1 + sizeof id->upload;
    }
    if (long_cache)
        *end++ = (char)id->terms.cache;
    return (size_t)(end - (char *)out);
}

/* Zeros follow the facts. */
static void get_facts(struct batch_id *id, const uint8_t facts[FACTS_MAX])
{
    const uint8_t *p = facts;
    struct batch_terms *t = &id->terms;
    id->kind = *p++;
    if (id->kind != BATCH_INPUT) {
        id->batch = (uint32_t)base_get_le(p, sizeof id->batch);
        return;
    }
#define X(member, bytes) t->member = (__typeof__(t->member))base_get_le(p, bytes), p += (bytes);
    NUMBERS(X)
#undef X
    (void)snprintf(t->model, sizeof t->model, "%.*s", PROTO_NAME_MAX, (const char *)p);
    p += strlen(t->model) + 1;
    (void)snprintf(t->customer, sizeof t->customer, "%.*s", PROTO_NAME_MAX, (const char *)p);
    p += strlen(t->customer) + 1;
    id->upload = base_get_le(p, sizeof id->upload);
    t->cache = p[sizeof id->upload];
}

/* ---- the seal ---- */

struct keys {
    uint8_t mac[crypto_auth_hmacsha256_KEYBYTES], cipher[crypto_stream_chacha20_ietf_KEYBYTES];
};

static void make_keys(struct keys *k, const char *secret, const struct proto_uuid *org,
                      uint32_t member)
{
    static const char purpose[] = "holdfast batch ids";
    crypto_auth_hmacsha512_state h;
    uint8_t whose[sizeof member];
    base_put_le(whose, member, sizeof whose);
    _Static_assert(sizeof *k == crypto_auth_hmacsha512_BYTES, "one hash gives both keys");
    crypto_auth_hmacsha512_init(&h, (const uint8_t *)secret, strlen(secret));
    crypto_auth_hmacsha512_update(&h, (const uint8_t *)purpose, sizeof purpose);
    crypto_auth_hmacsha512_update(&h, org->b, sizeof org->b);
    crypto_auth_hmacsha512_update(&h, whose, member != 0 ? sizeof whose : 0);
    crypto_auth_hmacsha512_final(&h, (uint8_t *)k);
    sodium_memzero(&h, sizeof h);
}

static void mac_of(const struct keys *k, const char *own, const uint8_t *facts, size_t n,
                   uint8_t mac[MAC_BYTES])
{
    uint8_t whole[crypto_auth_hmacsha256_BYTES];
    crypto_auth_hmacsha256_state h;
    crypto_auth_hmacsha256_init(&h, k->mac, sizeof k->mac);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)own, strlen(own) + 1);
    crypto_auth_hmacsha256_update(&h, facts, n);
    crypto_auth_hmacsha256_final(&h, whole);
    sodium_memzero(&h, sizeof h);
    memcpy(mac, whole, MAC_BYTES);
}

static void tag_of(const struct edge_provider *provider, uint8_t tag[TAG_BYTES])
{
    struct proto_hash hash;
    proto_sha256_of(provider->name, strlen(provider->name), &hash);
    memcpy(tag, hash.b, TAG_BYTES);
}

void batch_id_show(const struct batch_id *id, const struct proto_uuid *org,
                   char out[BATCH_SHOWN_BYTES])
{
    struct tail t;
    struct keys k;
    const size_t n = put_facts(id, t.facts);
    tag_of(id->provider, t.tag);
    make_keys(&k, edge_provider_signer(id->provider, 0), org, id->member);
    mac_of(&k, id->own, t.facts, n, t.mac);
    crypto_stream_chacha20_ietf_xor(t.facts, t.facts, n, t.mac, k.cipher);
    sodium_memzero(&k, sizeof k);
    sodium_bin2base64(stpcpy(stpcpy(out, id->own), MARK), BATCH_TAIL_MAX - MARK_BYTES,
                      (const uint8_t *)&t, offsetof(struct tail, facts) + n, BASE64);
}

/* n: bytes of the facts. */
static bool unseal(struct batch_id *id, const struct tail *t, size_t n, const char *secret,
                   const struct proto_uuid *org)
{
    uint8_t facts[FACTS_MAX] = {0}, mac[MAC_BYTES];
    struct keys k;
    make_keys(&k, secret, org, id->member);
    crypto_stream_chacha20_ietf_xor(facts, t->facts, n, t->mac, k.cipher);
    mac_of(&k, id->own, facts, n, mac);
    sodium_memzero(&k, sizeof k);
    if (sodium_memcmp(mac, t->mac, MAC_BYTES) != 0)
        return false;
    get_facts(id, facts);
    return true;
}

static bool read_tail(struct batch_id *id, struct proto_str text, const struct proto_uuid *org,
                      const struct edge_targets *targets)
{
    struct tail t;
    size_t n;
    uint8_t tag[TAG_BYTES];
    const char *secret;
    if (sodium_base642bin((uint8_t *)&t, sizeof t, text.p, text.n, NULL, &n, NULL, BASE64) != 0 ||
        n <= offsetof(struct tail, facts))
        return false;
    for (unsigned p = 0; p < targets->n_providers; p++) {
        /* Two sections can have one name. Only the one that routes use has made ids. */
        id->provider = edge_targets_provider(targets, proto_str_of(targets->providers[p].name));
        tag_of(id->provider, tag);
        if (memcmp(tag, t.tag, TAG_BYTES) != 0)
            continue;
        for (unsigned i = 0; (secret = edge_provider_signer(id->provider, i)) != NULL; i++)
            if (unseal(id, &t, n - offsetof(struct tail, facts), secret, org))
                return true;
    }
    return false;
}

/* The mark can also stand in the provider's id, and in the tail. */
bool batch_id_read(struct batch_id *id, struct proto_str shown, const struct proto_uuid *org,
                   uint32_t member, const struct edge_targets *targets)
{
    *id = (struct batch_id){0};
    for (uint32_t at = 1; at <= BATCH_ID_MAX && at + MARK_BYTES < shown.n; at++) {
        const struct proto_str tail = {shown.p + at + MARK_BYTES, shown.n - at - MARK_BYTES};
        if (memcmp(shown.p + at, MARK, MARK_BYTES) != 0 ||
            !batch_id_take(id, (struct proto_str){shown.p, at}))
            continue;
        id->member = member;
        if (member != 0 && read_tail(id, tail, org, targets))
            return true;
        id->member = 0;
        if (read_tail(id, tail, org, targets))
            return true;
    }
    return false;
}
