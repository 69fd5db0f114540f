/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/signature.h"

#include "proto/text/plain.h"
#include "proto/text/text.h"

#include <sodium.h>

/* Takes items off the list until one begins with `name`, as "t=". false: there is no further one. */
static bool next_value(struct proto_str *list, const char *name, struct proto_str *value)
{
    const uint32_t n = (uint32_t)strlen(name);
    while (list->n > 0) {
        const struct proto_str item = proto_plain_item(list, ",");
        if (item.n >= n && memcmp(item.p, name, n) == 0) {
            *value = (struct proto_str){item.p + n, item.n - n};
            return true;
        }
    }
    return false;
}

static bool has_signed(const char *secret, struct proto_str list, struct proto_str time,
                       struct proto_str body)
{
    crypto_auth_hmacsha256_state state;
    uint8_t right[crypto_auth_hmacsha256_BYTES], given[sizeof right];
    bool found = false;
    crypto_auth_hmacsha256_init(&state, (const uint8_t *)secret, strlen(secret));
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)time.p, time.n);
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)".", 1);
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)body.p, body.n);
    crypto_auth_hmacsha256_final(&state, right);
    for (struct proto_str hex; next_value(&list, "v1=", &hex);)
        found |= proto_hex_parse(hex, given, sizeof given) && crypto_verify_32(given, right) == 0;
    sodium_memzero(&state, sizeof state);
    return found;
}

const char *billing_signature_fault(const struct edge_billing_secrets *secrets, const char *field,
                                    struct proto_str body, int64_t now_s)
{
    if (field == NULL)
        return "the field Stripe-Signature is missing";
    struct proto_str list = proto_str_of(field), time;
    int64_t t;
    bool right = false;
    if (!next_value(&list, "t=", &time) || !proto_plain_integer(time, &t))
        return "Stripe-Signature has no time";
    for (unsigned i = 0; i < EDGE_BILLING_WEBHOOK_SECRETS; i++)
        right |= secrets->webhook[i][0] != '\0' &&
                 has_signed(secrets->webhook[i], proto_str_of(field), time, body);
    if (!right)
        return "no v1 signature fits the body and a secret of webhook_secret_file";
    if (t < now_s - BILLING_SIGNATURE_SKEW_S || t > now_s + BILLING_SIGNATURE_SKEW_S)
        return "the signature's time is more than 300 seconds from this edge's clock";
    return NULL;
}
