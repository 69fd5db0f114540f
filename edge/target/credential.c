/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/credential.h"

#include "edge/fetch/encode.h"
#include "edge/target/connection.h"
#include "proto/base/clock.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* ---- tokens in answers ---- */

struct proto_str edge_key_part(const char *key)
{
    struct proto_str best = {NULL, 0};
    for (size_t n; *key != '\0'; key += n + (key[n] != '\0')) {
        n = strspn(key, FETCH_UNRESERVED);
        if (n > best.n)
            best = (struct proto_str){key, (uint32_t)n};
    }
    while (best.n > 0 && best.p[best.n - 1] == '.') /* padding, which any text may have */
        best.n--;
    if (best.n < EDGE_KEY_PART_MIN)
        return (struct proto_str){NULL, 0};
    if (best.n > EDGE_KEY_PART_MAX)
        best = (struct proto_str){best.p + best.n - EDGE_KEY_PART_MAX, EDGE_KEY_PART_MAX};
    return best;
}

static void remember(struct edge_credential *c, const char *token)
{
    const struct proto_str part = edge_key_part(token);
    if (part.n == 0 || proto_str_eq(part, proto_str_of(c->parts[0])))
        return;
    memmove(c->parts + 1, c->parts, sizeof c->parts - sizeof c->parts[0]);
    (void)snprintf(c->parts[0], sizeof c->parts[0], "%.*s", (int)part.n, part.p);
}

/* The search runs outside the lock: an answer can be long. */
bool edge_credential_in(struct edge_credential *c, const char *bytes, size_t n)
{
    char parts[EDGE_TOKENS_KEPT][EDGE_KEY_PART_MAX + 1];
    bool found = false;
    pthread_rwlock_rdlock(&c->lock);
    memcpy(parts, c->parts, sizeof parts);
    pthread_rwlock_unlock(&c->lock);
    for (unsigned i = 0; !found && i < EDGE_TOKENS_KEPT && parts[i][0] != '\0'; i++)
        found = memmem(bytes, n, parts[i], strlen(parts[i])) != NULL;
    sodium_memzero(parts, sizeof parts);
    return found;
}

/* ---- writing ---- */

static bool is_same_secret(const struct cloud_secret *a, const struct cloud_secret *b)
{
    return a->ends_ms == b->ends_ms && strcmp(a->token, b->token) == 0 &&
           strcmp(a->key_id, b->key_id) == 0 && strcmp(a->secret_key, b->secret_key) == 0;
}

bool edge_credential_put(struct edge_credential *c, const struct cloud_secret *secret)
{
    struct edge_credential_state *s = &c->state;
    const int64_t life_ms = MAX(secret->ends_ms - base_wall_us() / 1000, 0);
    pthread_rwlock_wrlock(&c->lock);
    const bool is_new = !s->has_secret || !is_same_secret(&c->secret, secret);
    s->fault = (struct cloud_fault){0};
    /* A metadata server repeats its cached secret. The next renewal counts from this answer. */
    if (is_new || c->source.url != NULL) {
        c->secret = *secret;
        remember(c, secret->token);
        s->has_secret = true;
        s->got_ms = base_mono_ms();
        s->ends_ms = secret->ends_ms != 0 ? s->got_ms + (uint64_t)life_ms : UINT64_MAX;
        s->renewals++;
    }
    pthread_rwlock_unlock(&c->lock);
    return is_new;
}

void edge_credential_fail(struct edge_credential *c, const struct cloud_fault *fault)
{
    pthread_rwlock_wrlock(&c->lock);
    c->state.fault = *fault;
    c->state.failures++;
    pthread_rwlock_unlock(&c->lock);
}

/* ---- reading ---- */

struct edge_credential_state edge_credential_state(struct edge_credential *c)
{
    pthread_rwlock_rdlock(&c->lock);
    const struct edge_credential_state s = c->state;
    pthread_rwlock_unlock(&c->lock);
    return s;
}

bool edge_credential_is_pending(struct edge_credential *c)
{
    if (c == NULL)
        return false;
    const struct edge_credential_state s = edge_credential_state(c);
    return !s.has_secret && s.fault.cause == CLOUD_FINE;
}

bool edge_credential_lasts(struct edge_credential *c)
{
    const struct edge_credential_state s = edge_credential_state(c);
    const uint64_t margin_ms = MIN((s.ends_ms - s.got_ms) / 10, EDGE_TOKEN_MARGIN_MS);
    return s.has_secret &&
           (base_mono_ms() + margin_ms < s.ends_ms || cloud_source_outlasts_end(&c->source));
}

bool edge_credential_get(struct edge_credential *c, struct cloud_secret *out)
{
    pthread_rwlock_rdlock(&c->lock);
    const bool valid = c->state.has_secret &&
                       (base_mono_ms() < c->state.ends_ms || cloud_source_outlasts_end(&c->source));
    if (valid)
        *out = c->secret;
    pthread_rwlock_unlock(&c->lock);
    return valid;
}

/* ---- life ---- */

struct edge_credential *edge_credential_new(const char *provider)
{
    struct edge_credential *c = calloc(1, sizeof *c);
    if (c == NULL || pthread_rwlock_init(&c->lock, NULL) != 0) {
        free(c);
        return NULL;
    }
    c->references = 1;
    (void)snprintf(c->provider, sizeof c->provider, "%s", provider);
    return c;
}

void edge_credential_inherit(struct edge_credential *c, struct edge_credential *before)
{
    pthread_rwlock_rdlock(&before->lock);
    if (!c->state.has_secret && cloud_source_same(&c->source, &before->source)) {
        c->secret = before->secret;
        c->state = before->state;
        c->state.fault = (struct cloud_fault){0}; /* the reload may have mended it */
        c->refused_ms = before->refused_ms;
    }
    c->state.renewals = before->state.renewals;
    c->state.failures = before->state.failures;
    memcpy(c->parts, before->parts, sizeof c->parts);
    pthread_rwlock_unlock(&before->lock);
    remember(c, c->secret.token);
}

void edge_credential_release(struct edge_credential *c)
{
    if (c == NULL || --c->references > 0)
        return;
    cloud_source_close(&c->source);
    edge_connection_close(&c->token_server);
    pthread_rwlock_destroy(&c->lock);
    sodium_memzero(c, sizeof *c);
    free(c);
}
