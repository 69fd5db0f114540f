/* SPDX-License-Identifier: Apache-2.0
 * Sealed bytes are the nonce, the encrypted JSON and its tag (XChaCha20-Poly1305). The nonce begins
 * with the id of the attempt from which the answer's secret is derived.
 */
#include "edge/admin/stored_answer.h"

#include "proto/admin/notice.h"
#include "proto/base/check.h"
#include "proto/base/random.h"

#include <sodium.h>
#include <stdlib.h>

enum {
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    OVERHEAD = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    TEXT_MAX = PROTO_REPEAT_ANSWER_MAX - OVERHEAD,
    PUBLIC_AT = sizeof "sk-hf-" - 1, /* Keys and tokens differ only in the text before this. */
    SECRET_AT = PUBLIC_AT + PROTO_KEY_PUBLIC_LEN + 1,
};

/* ---- keys ---- */

/* `use` has no NUL, so two uses never hash the same bytes. */
static struct proto_hash derive(const struct proto_hash *key, const char *use, const void *p,
                                size_t n)
{
    struct proto_hash out;
    crypto_auth_hmacsha256_state mac;
    crypto_auth_hmacsha256_init(&mac, key->b, sizeof key->b);
    crypto_auth_hmacsha256_update(&mac, (const uint8_t *)use, strlen(use) + 1);
    crypto_auth_hmacsha256_update(&mac, p, n);
    crypto_auth_hmacsha256_final(&mac, out.b);
    return out;
}

static void mix(struct proto_hash *sum, struct proto_hash part)
{
    sodium_add(sum->b, part.b, sizeof sum->b);
}

/* Adds the hash of each field to *sum. Returns false if memory runs out. */
static bool mix_fields(struct proto_hash *sum, const struct proto_hash *key, yyjson_mut_val *body)
{
    JSON_KEYS (name, body) {
        size_t n;
        char *value =
            yyjson_mut_val_write(JSON_VALUE(name), YYJSON_WRITE_ALLOW_INVALID_UNICODE, &n);
        if (value == NULL)
            return false;
        const struct proto_hash field =
            derive(key, "field", admin_text(name).p, admin_text(name).n);
        mix(sum, derive(&field, "value", value, n));
        sodium_memzero(value, n);
        free(value);
    }
    return true;
}

bool stored_answer_derive(const struct vault *installation,
                          const struct stored_answer_request *request,
                          struct stored_answer_keys *out)
{
    const char *query = request->query != NULL ? request->query : "";
    const struct proto_hash caller =
        derive(request->cred, "repeat", request->key.p, request->key.n);
    struct proto_hash whole = derive(&caller, "path", request->path, strlen(request->path));
    mix(&whole, derive(&caller, "query", query, strlen(query)));
    if (!mix_fields(&whole, &caller, request->body))
        return false;
    out->record = derive(&caller, "record", "", 0);
    out->digest = derive(&whole, "digest", "", 0);
    out->secret = derive(&whole, "installation", installation->key, sizeof installation->key);
    return true;
}

void stored_answer_seed(const struct stored_answer_keys *keys, const struct proto_uuid *maker,
                        uint8_t seed[ADMIN_SEED_BYTES])
{
    const struct proto_hash public = derive(&keys->secret, "public", maker->b, sizeof maker->b);
    struct proto_hash secret = derive(&keys->secret, "secret", maker->b, sizeof maker->b);
    memcpy(seed, public.b, ADMIN_SEED_BYTES - sizeof secret.b);
    memcpy(seed + ADMIN_SEED_BYTES - sizeof secret.b, secret.b, sizeof secret.b);
    sodium_memzero(&secret, sizeof secret);
}

/* ---- the new key or token ---- */

/* Replaces its secret part in `text` by asterisks, or the asterisks by the secret part. */
static void swap_secret(const struct stored_answer_keys *keys, const struct proto_uuid *maker,
                        char *text, size_t n, bool hides)
{
    enum { LENGTH = PROTO_KEY_TEXT_LEN - PUBLIC_AT };
    uint8_t seed[ADMIN_SEED_BYTES];
    char shown[PROTO_KEY_TEXT_LEN + 1], hidden[PROTO_KEY_TEXT_LEN];
    stored_answer_seed(keys, maker, seed);
    proto_key_make(seed, seed + ADMIN_SEED_BYTES - sizeof(struct proto_hash), shown);
    memset(hidden, '*', sizeof hidden);
    memcpy(hidden, shown, SECRET_AT);

    const char *from = hides ? shown : hidden;
    const char *to = hides ? hidden : shown;
    for (char *at; (at = memmem(text, n, from + PUBLIC_AT, LENGTH)) != NULL;)
        memcpy(at, to + PUBLIC_AT, LENGTH);
    sodium_memzero(seed, sizeof seed);
    sodium_memzero(shown, sizeof shown);
}

/* Returns whether the object had one. In LiteLLM's answers, `key` is the API key, not its number. */
static bool remove_secrets(yyjson_mut_val *object)
{
    static const char *const names[] = {"api_key", "admin_token", "secret", "link", "key"};
    bool removed = false;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (yyjson_mut_is_str(yyjson_mut_obj_get(object, names[i])))
            removed |= yyjson_mut_obj_remove_key(object, names[i]) != NULL;
    return removed;
}

void stored_answer_withhold_secrets(yyjson_mut_doc *doc, yyjson_mut_val *answer)
{
    bool removed = remove_secrets(answer);
    JSON_KEYS (name, answer)
        JSON_EACH (row, JSON_VALUE(name))
            removed |= remove_secrets(row);
    if (removed)
        admin_notify(doc, answer, &(struct admin_notice){.kind = "secret_withheld"},
                     "this repeated answer lacks its secret, which may have been rotated, revoked "
                     "or used since the first request");
}

/* ---- sealing ---- */

static size_t length_of(yyjson_mut_val *v)
{
    size_t n = 0;
    char *text = yyjson_mut_val_write(v, 0, &n);
    if (text != NULL)
        sodium_memzero(text, n);
    free(text);
    return n;
}

static void remove_longest_field(yyjson_mut_val *answer)
{
    const char *longest = admin_text(admin_first_key(answer)).p;
    size_t most = 0;
    JSON_KEYS (name, answer) {
        const size_t n = length_of(JSON_VALUE(name));
        if (n > most) {
            most = n;
            longest = admin_text(name).p;
        }
    }
    yyjson_mut_obj_remove_key(answer, longest);
}

/* Returns a copy that has at most TEXT_MAX bytes as JSON. */
static yyjson_mut_val *shorten(yyjson_mut_doc *doc, yyjson_mut_val *answer)
{
    enum { NOTICE_BYTES = 384 };
    yyjson_mut_val *copy =
        yyjson_mut_is_obj(answer) ? yyjson_mut_val_mut_copy(doc, answer) : yyjson_mut_obj(doc);
    while (length_of(copy) > TEXT_MAX - NOTICE_BYTES)
        remove_longest_field(copy);
    admin_notify(doc, copy, &(struct admin_notice){.kind = "answer_shortened"},
                 "this repeated answer lacks the longest fields of the first one");
    return copy;
}

size_t stored_answer_seal(const struct stored_answer_keys *keys, const struct proto_uuid *maker,
                          yyjson_mut_doc *doc, yyjson_mut_val *answer,
                          uint8_t out[PROTO_REPEAT_ANSWER_MAX])
{
    if (length_of(answer) > TEXT_MAX)
        answer = shorten(doc, answer);
    size_t n;
    char *text = yyjson_mut_val_write(answer, 0, &n);
    if (text == NULL)
        return 0;
    CHECK(n <= TEXT_MAX);
    swap_secret(keys, maker, text, n, true);
    memcpy(out, maker->b, sizeof maker->b);
    base_random(out + sizeof maker->b, NONCE_BYTES - sizeof maker->b);
    const struct proto_hash key = derive(&keys->secret, "answer", "", 0);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(out + NONCE_BYTES, NULL, (const uint8_t *)text,
                                                     n, NULL, 0, NULL, out, key.b);
    sodium_memzero(text, n);
    free(text);
    return n + OVERHEAD;
}

yyjson_mut_val *stored_answer_open(const struct stored_answer_keys *keys, struct proto_str sealed,
                                   yyjson_mut_doc *doc, struct proto_uuid *maker)
{
    const uint8_t *bytes = (const uint8_t *)sealed.p;
    const struct proto_hash key = derive(&keys->secret, "answer", "", 0);
    char text[TEXT_MAX];
    if (sealed.n < OVERHEAD || sealed.n > PROTO_REPEAT_ANSWER_MAX ||
        crypto_aead_xchacha20poly1305_ietf_decrypt((uint8_t *)text, NULL, NULL, bytes + NONCE_BYTES,
                                                   sealed.n - NONCE_BYTES, NULL, 0, bytes,
                                                   key.b) != 0)
        return NULL;
    const size_t n = sealed.n - OVERHEAD;
    memcpy(maker->b, bytes, sizeof maker->b);
    swap_secret(keys, maker, text, n, false);
    yyjson_doc *parsed = yyjson_read(text, n, YYJSON_READ_NUMBER_AS_RAW);
    yyjson_mut_val *answer = yyjson_val_mut_copy(doc, yyjson_doc_get_root(parsed));
    yyjson_doc_free(parsed);
    sodium_memzero(text, n);
    return answer;
}
