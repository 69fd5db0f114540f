/* SPDX-License-Identifier: Apache-2.0
 * The sealed bytes are the seed, the start in seconds, and the text "IP CLIENT DEVICE".
 *
 * Neither the start nor a poll has a rate limit: the start stores nothing, and a poll costs no more
 * than a call with an unknown key. The user code has 34 bits and works only with its link, where a
 * member of any org can try it. The device code is never displayed. If it is stolen, it can fetch
 * the key again until the grant expires.
 */
#include "edge/people/grant.h"

#include "proto/base/bytes.h"
#include "proto/text/str.h"
#include "proto/text/text.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>

#define BASE64 sodium_base64_VARIANT_URLSAFE_NO_PADDING

enum {
    SEED_BYTES = sizeof(struct proto_uuid),
    TIME_BYTES = 5,
    HEAD_BYTES = SEED_BYTES + TIME_BYTES,
    PLAIN_MAX = HEAD_BYTES + 3 * (GRANT_NAME_MAX + 1),
    SEALED_MAX = PLAIN_MAX + VAULT_OVERHEAD,
    CODE_DASH = 4, /* The position of the dash in a user code. */
};
_Static_assert(sodium_base64_ENCODED_LEN(SEALED_MAX, BASE64) <= GRANT_TEXT, "room");

static const char *const uses[] = {
    [GRANT_DEVICE_CODE] = "device-code", [GRANT_TICKET] = "device-ticket"};

static void copy_name(char out[GRANT_NAME_MAX + 1], const char *name)
{
    const size_t n = strnlen(name, GRANT_NAME_MAX);
    for (size_t i = 0; i < n; i++) {
        out[i] = name[i];
        if (!isalnum((unsigned char)name[i]) && name[i] != '.' && name[i] != '-')
            out[i] = '_';
    }
    out[n] = '\0';
}

void grant_start(struct grant *g, struct proto_str ip, const char *client, const char *device,
                 int64_t now_us)
{
    struct proto_text address = proto_text_over(g->ip, sizeof g->ip);
    proto_text_ip(&address, ip);
    randombytes_buf(g->seed.b, SEED_BYTES);
    g->started_s = now_us / 1000000;
    copy_name(g->client, client);
    copy_name(g->device, device);
}

/* ---- sealing ---- */

void grant_seal(const struct grant *g, const struct vault *vault, enum grant_use use,
                char out[GRANT_TEXT])
{
    char plain[PLAIN_MAX];
    uint8_t sealed[VAULT_SEALED_MAX];
    struct vault own;
    memcpy(plain, g->seed.b, SEED_BYTES);
    base_put_be((uint8_t *)plain + SEED_BYTES, (uint64_t)g->started_s, TIME_BYTES);
    const int names_n = snprintf(plain + HEAD_BYTES, sizeof plain - HEAD_BYTES, "%s %s %s", g->ip,
                                 g->client, g->device);
    const struct proto_str text = {plain, (uint32_t)(HEAD_BYTES + names_n)};
    vault_for(vault, uses[use], &own);
    const size_t n = vault_seal(&own, &g->seed, text, sealed);
    vault_wipe(&own);
    sodium_bin2base64(out, GRANT_TEXT, sealed, n, BASE64);
}

static void take_name(struct proto_str *names, char out[GRANT_NAME_MAX + 1])
{
    const struct proto_str name = proto_str_take(names, ' ');
    struct proto_text t = proto_text_over(out, GRANT_NAME_MAX + 1);
    proto_text_raw(&t, name.p, name.n);
}

enum grant_state grant_open(const char *text, const struct vault *vault, enum grant_use use,
                            int64_t now_us, struct grant *out)
{
    uint8_t sealed[SEALED_MAX];
    char plain[VAULT_TEXT_MAX + 1] = {0};
    struct vault own;
    size_t n;
    if (sodium_base642bin(sealed, sizeof sealed, text, strlen(text), NULL, &n, NULL, BASE64) != 0)
        return GRANT_INVALID;
    vault_for(vault, uses[use], &own);
    const bool ours =
        vault_open(&own, (struct proto_str){(const char *)sealed, (uint32_t)n}, plain);
    vault_wipe(&own);
    if (!ours)
        return GRANT_INVALID;
    struct proto_str names = proto_str_of(plain + HEAD_BYTES);
    memcpy(out->seed.b, plain, SEED_BYTES);
    out->started_s = (int64_t)base_get_be((const uint8_t *)plain + SEED_BYTES, TIME_BYTES);
    take_name(&names, out->ip);
    take_name(&names, out->client);
    take_name(&names, out->device);
    return now_us / 1000000 < out->started_s + GRANT_LIFE_S ? GRANT_OPEN : GRANT_EXPIRED;
}

/* ---- what follows from the seed ---- */

static void derive(const struct grant *g, const struct vault *vault, const char *use,
                   uint8_t out[crypto_auth_hmacsha256_BYTES])
{
    struct vault own;
    vault_for(vault, use, &own);
    crypto_auth_hmacsha256(out, g->seed.b, SEED_BYTES, own.key);
    vault_wipe(&own);
}

void grant_user_code(const struct grant *g, const struct vault *vault, char out[GRANT_CODE_TEXT])
{
    static const char letters[] = "BCDFGHJKLMNPQRSTVWXZ"; /* Without vowels, they form no words. */
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    derive(g, vault, "device-user-code", mac);
    uint64_t number = base_get_be(mac, sizeof number);
    for (unsigned i = 0; i < GRANT_CODE_TEXT - 1; i++) {
        out[i] = letters[number % strlen(letters)];
        number /= strlen(letters);
    }
    out[CODE_DASH] = '-';
    out[GRANT_CODE_TEXT - 1] = '\0';
}

bool grant_user_code_is(const struct grant *g, const struct vault *vault, const char *typed)
{
    char expected[GRANT_CODE_TEXT], given[GRANT_CODE_TEXT] = {0};
    size_t n = 0;
    for (; *typed != '\0' && n < sizeof given; typed++) {
        if (n == CODE_DASH)
            given[n++] = '-';
        if (*typed != '-' && *typed != ' ')
            given[n++] = (char)toupper((unsigned char)*typed);
    }
    grant_user_code(g, vault, expected);
    return sodium_memcmp(given, expected, sizeof expected) == 0;
}

void grant_key(const struct grant *g, const struct vault *vault, char out[PROTO_KEY_TEXT_LEN + 1])
{
    uint8_t public_part[crypto_auth_hmacsha256_BYTES], secret[crypto_auth_hmacsha256_BYTES];
    derive(g, vault, "device-key-public", public_part);
    derive(g, vault, "device-key-secret", secret);
    proto_key_make(public_part, secret, out);
    sodium_memzero(secret, sizeof secret);
}
