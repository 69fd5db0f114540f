/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/sso_flow.h"

#include "edge/fetch/encode.h"
#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <sodium.h>

enum { SEALED = sizeof(struct sso_flow) + VAULT_OVERHEAD };
_Static_assert(SEALED * 4 / 3 + 2 <= SSO_FLOW_TEXT, "a sealed flow fits");
_Static_assert(SSO_NAME_MAX + 1 + OIDC_RANDOM_TEXT <= OIDC_STATE_TEXT, "a state fits");

static const char use[] = "sso flow";

void sso_flow_seal(struct sso_flow *flow, const struct vault *vault, int64_t now_s,
                   char out[SSO_FLOW_TEXT])
{
    static const struct proto_uuid no_command; /* `random` makes the nonce unique */
    struct proto_text t = proto_text_over(out, SSO_FLOW_TEXT);
    struct vault own;
    uint8_t sealed[VAULT_SEALED_MAX];
    base_put_le(flow->expires_s, (uint64_t)(now_s + SSO_FLOW_S), sizeof flow->expires_s);
    vault_for(vault, use, &own);
    const struct proto_str plain = {(const char *)flow, sizeof *flow};
    fetch_put_base64url(&t, sealed, vault_seal(&own, &no_command, plain, sealed));
    vault_wipe(&own);
}

bool sso_flow_open(struct sso_flow *out, const struct vault *vault, int64_t now_s,
                   struct proto_str text)
{
    struct vault own;
    uint8_t sealed[SEALED];
    char plain[VAULT_TEXT_MAX + 1];
    size_t n;
    if (sodium_base642bin(sealed, SEALED, text.p, text.n, NULL, &n, NULL,
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0 ||
        n != SEALED)
        return false;
    vault_for(vault, use, &own);
    const bool opened = vault_open(&own, (struct proto_str){(const char *)sealed, SEALED}, plain);
    vault_wipe(&own);
    if (opened)
        memcpy(out, plain, sizeof *out);
    return opened && now_s < (int64_t)base_get_le(out->expires_s, sizeof out->expires_s);
}

static void put_derived(struct proto_text t, const struct sso_flow *flow, const char *what)
{
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, what, strlen(what) + 1);
    proto_sha256_add(&h, flow->random, sizeof flow->random);
    proto_sha256_out(&h, &hash);
    fetch_put_base64url(&t, hash.b, sizeof hash.b);
}

void sso_flow_secrets(const struct sso_flow *flow, struct oidc_secrets *out)
{
    struct proto_text state = proto_text_over(out->state, sizeof out->state);
    proto_text_put(&state, flow->name);
    proto_text_put(&state, ".");
    put_derived(state, flow, "state");
    put_derived(proto_text_over(out->nonce, sizeof out->nonce), flow, "nonce");
    put_derived(proto_text_over(out->verifier, sizeof out->verifier), flow, "verifier");
}
