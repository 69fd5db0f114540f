/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/request.h"

#include "edge/cloud/sigv4.h"
#include "edge/target/path.h"
#include "proto/base/clock.h"
#include "proto/base/str.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <strings.h>

/* What a request shows in place of a fixed key. */
struct proof {
    struct cloud_secret secret;
    union {
        struct cloud_signature signature;
        struct {
            const char *fields[2];
            char line[CLOUD_TOKEN_MAX + 32];
        } token;
    };
};

bool edge_provider_signs(const struct edge_provider *p)
{
    return p->credential != NULL && p->credential->source.kind == CLOUD_AWS;
}

static int prove(const struct edge_provider *p, struct fetch_request *r, struct proof *proof)
{
    const struct cloud_source *s = &p->credential->source;
    if (!edge_credential_get(p->credential, &proof->secret))
        return -ENOKEY;
    if (edge_provider_signs(p)) {
        r->proof = proof->signature.fields;
        const int64_t now_s = base_wall_us() / 1000000;
        return cloud_sigv4(s, &proof->secret, &p->url, r, now_s, &proof->signature) ? 0 : -E2BIG;
    }
    const char *field = r->credential != NULL ? r->credential : p->key_field;
    const int before_key = (int)(strrchr(field, ' ') + 1 - field);
    (void)snprintf(proof->token.line, sizeof proof->token.line, "%.*s%s", before_key, field,
                   proof->secret.token);
    proof->token.fields[0] = proof->token.line;
    proof->token.fields[1] = NULL;
    r->proof = proof->token.fields;
    return 0;
}

static void drop_field(struct fetch_request *r, const char *name)
{
    size_t kept = 0;
    for (size_t i = 0; i < FETCH_FIELDS_MAX; i++) {
        const char *field = r->fields[i];
        r->fields[i] = NULL;
        if (field == NULL || strncmp(field, name, strlen(name)) != 0)
            r->fields[kept++] = field;
    }
}

/* InvokeModel lies beside base_url. It takes the version from the body, refuses other values of
 * Accept than JSON, and takes an API key only as a bearer token. */
struct invocation {
    char base_url[FETCH_URL_MAX], credential[CLOUD_TOKEN_MAX + 32];
};

static void aim_at_invoke(const struct edge_provider *p, struct fetch_request *r,
                          struct invocation *at)
{
    const char *url = p->server.base_url, *key = p->server.credential;
    (void)snprintf(at->base_url, sizeof at->base_url, "%.*s",
                   (int)(strlen(url) - strlen(EDGE_BEDROCK_MESSAGES)), url);
    r->base_url = at->base_url;
    drop_field(r, "anthropic-version:");
    drop_field(r, "accept:");
    if (p->key_field == NULL || strncasecmp(p->key_field, "x-api-key:", 10) != 0)
        return;
    (void)snprintf(at->credential, sizeof at->credential, "Authorization: Bearer %s",
                   key != NULL ? key + strlen(p->key_field) : "");
    r->credential = at->credential;
}

int edge_provider_fetch(const struct edge_provider *p, struct fetcher *f,
                        const struct fetch_request *request, fetch_progress *on_progress, void *arg,
                        struct fetch_call **out)
{
    char path[FETCH_URL_MAX];
    struct proof proof;
    struct invocation invocation;
    struct fetch_request r = *request;
    if (r.server == NULL)
        r.server = &p->server;
    if (p->layout == EDGE_LAYOUT_VERTEX) /* it takes the version from the body */
        drop_field(&r, "anthropic-version:");
    if (p->layout == EDGE_LAYOUT_BEDROCK && base_starts_with(r.path, EDGE_BEDROCK_INVOKE))
        aim_at_invoke(p, &r, &invocation);
    edge_extras_add(&p->extras, &r, path);
    int rc = p->credential != NULL ? prove(p, &r, &proof) : 0;
    if (rc == 0)
        rc = fetch_start(f, &r, on_progress, arg, out);
    if (p->credential != NULL)
        sodium_memzero(&proof, sizeof proof);
    if (r.credential == invocation.credential)
        sodium_memzero(invocation.credential, sizeof invocation.credential);
    return rc;
}

bool edge_provider_lacks_token(const struct edge_provider *p, char why[EDGE_LACK_BYTES])
{
    if (p->credential == NULL || edge_credential_lasts(p->credential))
        return false;
    if (why == NULL)
        return true;
    const struct edge_credential_state s = edge_credential_state(p->credential);
    (void)snprintf(why, EDGE_LACK_BYTES, "The gateway has no token for the provider: %s.",
                   s.fault.cause != CLOUD_FINE         ? s.fault.text
                   : p->credential->source.url != NULL ? "the token server has not answered yet"
                                                       : "the keys in its file expire");
    return true;
}
