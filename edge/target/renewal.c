/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/renewal.h"

#include "edge/cloud/keys.h"
#include "edge/fetch/encode.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text/plain.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

static void on_fetched(void *arg, struct fetch_call *call);

/* ---- the end of a try ---- */

/* A fault that stays is logged once. */
static void fail(struct edge_renewal *r, const struct cloud_fault *fault)
{
    struct edge_credential *c = r->credential;
    const struct edge_credential_state before = edge_credential_state(c);
    const bool of_file = fault->cause == CLOUD_BAD_FILE || fault->cause == CLOUD_EXPIRED_KEYS;
    if (strcmp(before.fault.text, fault->text) != 0)
        base_log(BASE_LOG_WARN, "token_failed", BASE_S("provider", c->provider),
                 BASE_S("cause", fault->text), BASE_S("file", of_file ? c->source.file : NULL),
                 BASE_S("hint", "holdfast-edge --check --probe names a remedy"), NULL);
    edge_credential_fail(c, fault);
    r->tried_ms = base_mono_ms();
}

static void succeed(struct edge_renewal *r, const struct cloud_secret *secret)
{
    struct edge_credential *c = r->credential;
    const bool had_failed = edge_credential_state(c).fault.cause != CLOUD_FINE;
    if (edge_credential_put(c, secret) || had_failed)
        base_log(BASE_LOG_INFO, "token_renewed", BASE_S("provider", c->provider), NULL);
    if (had_failed)
        r->pause_ms = EDGE_RENEWAL_PAUSE_MS;
    r->tried_ms = base_mono_ms();
}

/* ---- a file ---- */

/* False: the try has failed. */
static bool read_file(struct edge_renewal *r, struct cloud_secret *secret)
{
    struct cloud_fault fault = {0};
    char why[BASE_TYPED_WHY];
    if (!cloud_keys_read(&r->credential->source, secret, why))
        cloud_fail(&fault, CLOUD_BAD_FILE, "its file cannot be used: %s", why);
    else if (cloud_secret_has_ended(secret, base_wall_us() / 1000))
        cloud_fail(&fault, CLOUD_EXPIRED_KEYS, "the keys in its file have expired");
    else
        return true;
    fail(r, &fault);
    return false;
}

/* ---- a token server ---- */

static void end_request(struct edge_renewal *r)
{
    if (r->fetch == NULL)
        return;
    if (r->fetch->in.base != NULL)
        sodium_memzero(r->fetch->in.base, r->fetch->in.cap);
    fetch_free(r->fetch);
    r->fetch = NULL;
    sodium_memzero(r->body, sizeof r->body);
}

static void start(struct edge_renewal *r, char *url, struct fetch_request request)
{
    struct cloud_fault fault;
    r->server = r->credential->token_server;
    r->server.base_url = url;
    r->asked_ms = base_wall_us() / 1000;
    request.server = &r->server;
    if (fetch_whole(r->fetcher, &request, CLOUD_TEXT_MAX, on_fetched, r, &r->fetch) == 0)
        return;
    cloud_fail(&fault, CLOUD_UNREACHABLE, "the request to the token server cannot be made");
    fail(r, &fault);
}

static void post(struct edge_renewal *r, char *url, const char *type, const char *authorization)
{
    start(r, url,
          (struct fetch_request){.path = "",
                                 .body = r->body,
                                 .body_len = strlen(r->body),
                                 .fields = {type, authorization}});
}

static void get(struct edge_renewal *r, const char *path, const char *header)
{
    start(r, r->credential->source.url,
          (struct fetch_request){.method = "GET", .path = path, .fields = {header}});
}

static void ask_metadata(struct edge_renewal *r, const char *subject)
{
    static const struct fetch_request for_session = {
        .method = "PUT",
        .path = "/latest/api/token",
        .fields = {"X-aws-ec2-metadata-token-ttl-seconds: 21600", "Content-Length: 0"}};
    const struct cloud_source *s = &r->credential->source;
    (void)snprintf(r->body, sizeof r->body, "Authorization: %s", subject);
    r->step = s->identity == CLOUD_AWS_INSTANCE ? EDGE_ASKS_SESSION : EDGE_ASKS_SECRET;
    if (r->step == EDGE_ASKS_SESSION)
        start(r, s->url, for_session);
    else
        get(r, s->path, s->file != NULL ? r->body : s->header);
}

/* Sends the next request of IMDSv2. `word` is the session token or the role name just received. */
static void ask_instance(struct edge_renewal *r, const char *word)
{
    char path[FETCH_URL_MAX];
    struct proto_text t = proto_text_over(path, sizeof path);
    proto_text_put(&t, "/latest/meta-data/iam/security-credentials/");
    if (r->step == EDGE_ASKS_SESSION)
        (void)snprintf(r->session, sizeof r->session, "X-aws-ec2-metadata-token: %.*s",
                       EDGE_IMDS_WORD_MAX, word);
    else
        fetch_put_escaped(&t, proto_str_of(word), "+=,@");
    r->step = r->step == EDGE_ASKS_SESSION ? EDGE_ASKS_ROLE : EDGE_ASKS_SECRET;
    get(r, path, r->session);
}

static void ask(struct edge_renewal *r, const char *subject)
{
    const struct cloud_source *s = &r->credential->source;
    struct proto_text form = proto_text_over(r->body, sizeof r->body);
    struct cloud_fault fault;
    if (cloud_grant_form(s, subject, base_wall_us() / 1000000, &form)) {
        post(r, s->url, "Content-Type: application/x-www-form-urlencoded", NULL);
        return;
    }
    cloud_fail(&fault, CLOUD_BAD_FILE, "its request cannot be signed, or has more than %d bytes",
               CLOUD_GRANT_BYTES);
    fail(r, &fault);
}

static void impersonate(struct edge_renewal *r, const char *token)
{
    const struct cloud_source *s = &r->credential->source;
    struct proto_text json = proto_text_over(r->body, sizeof r->body);
    char field[CLOUD_TOKEN_MAX + 32];
    (void)snprintf(field, sizeof field, "Authorization: Bearer %s", token);
    cloud_grant_impersonation(s, &json);
    post(r, s->impersonation_url, "Content-Type: application/json", field);
    sodium_memzero(field, sizeof field);
}

static void read_answer(const struct edge_renewal *r, struct fetch_call *call,
                        struct cloud_secret *secret, struct cloud_fault *fault)
{
    struct proto_str body = {base_buf_at(&call->in), (uint32_t)base_buf_len(&call->in)};
    const bool of_aws = r->credential->source.kind == CLOUD_AWS;
    if (call->status != 200 || r->step == EDGE_ASKS_SECRET)
        (void)cloud_answer_read(of_aws, call->status, body, r->asked_ms, secret, fault);
    else if (body.n == 0 ||
             !cloud_word(secret->token, EDGE_IMDS_WORD_MAX + 1, proto_plain_item(&body, "\n")))
        cloud_fail(fault, CLOUD_NO_TOKEN,
                   "the token server's answer has no %s of 1 to %d visible ASCII characters",
                   r->step == EDGE_ASKS_ROLE ? "role" : "session token", EDGE_IMDS_WORD_MAX);
}

static void on_fetched(void *arg, struct fetch_call *call)
{
    struct edge_renewal *r = arg;
    const char *impersonation_url = r->credential->source.impersonation_url;
    const bool is_second = r->server.base_url == impersonation_url;
    struct cloud_fault fault = {0};
    struct cloud_secret secret;
    if (call->too_large)
        cloud_fail(&fault, CLOUD_NO_TOKEN, "the token server's answer has more than %d bytes",
                   CLOUD_TEXT_MAX);
    else if (call->end == FETCH_COMPLETE)
        read_answer(r, call, &secret, &fault);
    else
        cloud_fail(&fault, CLOUD_UNREACHABLE, "the token server failed: %s", call->why);
    fault.of_tls = fetch_blames_certificate(call->fault);
    end_request(r);
    if (fault.is_stale && cloud_source_outlasts_end(&r->credential->source))
        fault.cause = CLOUD_FINE;
    if (is_second && fault.cause == CLOUD_REFUSED)
        fault.cause = CLOUD_NOT_IMPERSONATED;
    if (fault.cause != CLOUD_FINE)
        fail(r, &fault);
    else if (r->step != EDGE_ASKS_SECRET)
        ask_instance(r, secret.token);
    else if (impersonation_url != NULL && !is_second)
        impersonate(r, secret.token);
    else
        succeed(r, &secret);
    sodium_memzero(&secret, sizeof secret);
}

/* ---- when ---- */

/* If a try is due, this also sets the pause behind it. */
static bool wants_token(struct edge_renewal *r, uint64_t now_ms)
{
    const struct edge_credential_state s = edge_credential_state(r->credential);
    const bool refused = s.has_secret && r->credential->refused_ms >= s.got_ms;
    const bool is_young = s.has_secret && now_ms < s.got_ms + (s.ends_ms - s.got_ms) / 2;
    if (is_young && !refused) {
        if (now_ms > r->tried_ms + EDGE_RENEWAL_PAUSE_MAX_MS)
            r->pause_ms = 0;
        return false;
    }
    const bool came_stale = s.has_secret && s.ends_ms == s.got_ms;
    const bool again = r->pause_ms > 0 && (refused || came_stale || s.fault.cause != CLOUD_FINE);
    r->pause_ms = again ? MIN(2 * r->pause_ms, EDGE_RENEWAL_PAUSE_MAX_MS) : EDGE_RENEWAL_PAUSE_MS;
    return true;
}

void edge_renewal_tick(struct edge_renewal *r, struct fetcher *fetcher)
{
    const struct cloud_source *s = &r->credential->source;
    const uint64_t now_ms = base_mono_ms();
    if (r->fetch != NULL || now_ms < r->tried_ms + r->pause_ms)
        return;
    if (s->url == NULL)
        r->pause_ms = EDGE_RENEWAL_PAUSE_MS;
    else if (!wants_token(r, now_ms))
        return;
    struct cloud_secret secret = {0};
    r->fetcher = fetcher;
    if (s->file == NULL || read_file(r, &secret)) {
        if (cloud_source_asks_metadata(s))
            ask_metadata(r, secret.token);
        else if (s->url != NULL)
            ask(r, secret.token);
        else
            succeed(r, &secret);
    }
    sodium_memzero(&secret, sizeof secret);
}

struct edge_renewal *edge_renewal_new(struct edge_credential *c)
{
    struct edge_renewal *r = calloc(1, sizeof *r);
    if (r == NULL)
        return NULL;
    c->references++;
    r->credential = c;
    return r;
}

void edge_renewal_free(struct edge_renewal *r)
{
    end_request(r);
    edge_credential_release(r->credential);
    sodium_memzero(r, sizeof *r);
    free(r);
}
