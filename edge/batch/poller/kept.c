/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/kept.h"

#include "proto/base/random.h"

#include <sodium.h>
#include <stdlib.h>

enum {
    NONCE_BYTES = crypto_secretbox_NONCEBYTES,
    ADDED_BYTES = NONCE_BYTES + crypto_secretbox_MACBYTES,
    TEXT_MAX = PROTO_BATCH_OBJECT_MAX - ADDED_BYTES,
};

static void make_key(uint8_t key[crypto_secretbox_KEYBYTES], const char *secret, const char *id)
{
    static const char purpose[] = "holdfast batch objects";
    crypto_auth_hmacsha256_state h;
    crypto_auth_hmacsha256_init(&h, (const uint8_t *)secret, strlen(secret));
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)purpose, sizeof purpose);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)id, strlen(id));
    crypto_auth_hmacsha256_final(&h, key);
    sodium_memzero(&h, sizeof h);
}

/* NULL: it does not fit. The caller frees it. */
static char *write_short(yyjson_val *object, size_t *n)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *copy = yyjson_val_mut_copy(doc, object);
    yyjson_mut_val *errors = yyjson_mut_obj_get(yyjson_mut_obj_get(copy, "errors"), "data");
    char *text = yyjson_mut_val_write(copy, 0, n);
    while (text != NULL && *n > TEXT_MAX) {
        const size_t all = yyjson_mut_arr_size(errors);
        free(text);
        text = all > 0 && yyjson_mut_arr_remove_range(errors, all / 2, all - all / 2)
                   ? yyjson_mut_val_write(copy, 0, n)
                   : NULL;
    }
    yyjson_mut_doc_free(doc);
    return text;
}

struct proto_str poller_kept_seal(const struct edge_provider *provider, const char *id,
                                  yyjson_val *object, uint8_t room[PROTO_BATCH_OBJECT_MAX])
{
    uint8_t key[crypto_secretbox_KEYBYTES];
    size_t n = 0;
    const char *secret = edge_provider_signer(provider, 0);
    char *text = secret != NULL ? write_short(object, &n) : NULL;
    if (text == NULL)
        return proto_str_of("");
    make_key(key, secret, id);
    base_random(room, NONCE_BYTES);
    crypto_secretbox_easy(room + NONCE_BYTES, (const uint8_t *)text, n, room, key);
    sodium_memzero(key, sizeof key);
    free(text);
    return (struct proto_str){(const char *)room, (uint32_t)(n + ADDED_BYTES)};
}

bool poller_kept_open(const struct edge_provider *provider, const char *id, struct proto_str sealed,
                      struct base_buf *to)
{
    uint8_t key[crypto_secretbox_KEYBYTES], text[TEXT_MAX];
    const uint8_t *nonce = (const uint8_t *)sealed.p;
    bool opened = false;
    if (sealed.n <= ADDED_BYTES || sealed.n > PROTO_BATCH_OBJECT_MAX)
        return false;
    for (unsigned i = 0; !opened && edge_provider_signer(provider, i) != NULL; i++) {
        make_key(key, edge_provider_signer(provider, i), id);
        opened = crypto_secretbox_open_easy(text, nonce + NONCE_BYTES, sealed.n - NONCE_BYTES,
                                            nonce, key) == 0;
    }
    sodium_memzero(key, sizeof key);
    return opened && base_buf_add(to, text, sealed.n - ADDED_BYTES) == 0;
}
