/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/sso_visit.h"

#include "edge/exchange/generation.h"
#include "proto/base/format.h"
#include "proto/base/log.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- life ---- */

static void release(void *own)
{
    struct sso_visit *v = own;
    fetch_free(v->fetch);
    yyjson_doc_free(v->answer);
    yyjson_doc_free(v->token);
    edge_generation_release(v->generation);
    explicit_bzero(v, sizeof *v);
    free(v);
}

struct sso_visit *sso_visit_begin(struct admin_call *c, const char *name)
{
    const struct sso_config *config = &c->port->reloaded->sso;
    unsigned i = 0;
    while (i < config->n && (name == NULL || strcmp(config->section[i]->name, name) != 0))
        i++;
    if (i == config->n) {
        admin_call_fail(c, 404, "sso_unknown", "this edge has no section [sso] of that name");
        return NULL;
    }
    struct sso_visit *v = calloc(1, sizeof *v);
    if (v == NULL) {
        admin_call_fail(c, 503, "unavailable", "out of memory");
        return NULL;
    }
    v->call = c;
    v->generation = edge_generation_take(c->port->people->generation);
    v->section = config->section[i];
    c->attempt.sso = v->section->name;
    v->known = &c->port->people->sso->known[i];
    c->own = v;
    c->release = release;
    return v;
}

/* NULL: the call does not wait for a provider. */
static struct sso_visit *fetching(const struct admin_call *c)
{
    struct sso_visit *v = c->release == release ? c->own : NULL;
    return v != NULL && v->fetch != NULL ? v : NULL;
}

void sso_visits_end(struct edge_admin *port)
{
    for (struct admin_call *c = TAILQ_FIRST(&port->calls), *next; c != NULL; c = next) {
        next = TAILQ_NEXT(c, link);
        if (fetching(c) != NULL)
            admin_call_fail(c, 503, "unavailable", "the edge stops: sign in again");
    }
}

/* ---- failures ---- */

const char *sso_quote(const char *text, char out[SSO_QUOTE_MAX])
{
    size_t n = 0;
    for (; text != NULL && text[n] != '\0' && n < SSO_QUOTE_MAX - 1; n++)
        out[n] = (char)(text[n] >= ' ' && text[n] <= '~' ? text[n] : ' ');
    out[n] = '\0';
    return out;
}

/* detail: is not logged, because a provider may name the person in it. */
static void fail(struct sso_visit *v, int status, const char *code, const char *cause,
                 const char *detail)
{
    base_log_seldom(BASE_LOG_WARN, "sso_failed", code, BASE_S("sso", v->section->name),
                    BASE_S("why", cause), NULL);
    if (v->otherwise != NULL) {
        fetch_free(v->fetch);
        v->fetch = NULL;
        v->otherwise(v);
        return;
    }
    v->call->attempt.why = cause;
    admin_call_fail(v->call, status, code,
                    "%s%s%s. Sign in again; if this stays, tell the operator", cause,
                    detail[0] != '\0' ? ": " : "", detail);
}

void sso_visit_fail(struct sso_visit *v, int status, const char *code, const char *format, ...)
{
    char cause[ADMIN_WHY_MAX];
    BASE_FORMAT(cause, sizeof cause, format);
    fail(v, status, code, cause, "");
}

/* RFC 6749, section 5.2. */
static void fail_by_answer(struct sso_visit *v, int status)
{
    char cause[ADMIN_WHY_MAX], error[SSO_QUOTE_MAX], detail[SSO_QUOTE_MAX];
    yyjson_val *root = yyjson_doc_get_root(v->answer);
    sso_quote(yyjson_get_str(yyjson_obj_get(root, "error")), error);
    sso_quote(yyjson_get_str(yyjson_obj_get(root, "error_description")), detail);
    error[strspn(error, "abcdefghijklmnopqrstuvwxyz_")] = '\0';
    (void)snprintf(cause, sizeof cause, "the provider's %s answered %d%s%s%s", v->what, status,
                   error[0] != '\0' ? " " : "", error,
                   strcmp(error, "invalid_client") == 0
                       ? " (client_id or the client's secret is wrong, or the secret has expired "
                         "or has special characters that the provider rejects)"
                   : status == 200 ? " without a JSON object"
                                   : "");
    if (strcmp(error, "invalid_grant") == 0)
        fail(v, 403, "sso_refused", cause, detail);
    else
        fail(v, 502, "sso_provider", cause, detail);
}

/* ---- requests ---- */

static void on_fetched(void *arg, struct fetch_call *fetch)
{
    struct sso_visit *v = arg;
    const int status = fetch->status;
    if (fetch->too_large) {
        sso_visit_fail(v, 502, "sso_provider", "the provider's %s sent %d KiB or more", v->what,
                       FETCH_IN_HIGH / 1024);
    } else if (fetch->end == FETCH_COMPLETE) {
        yyjson_doc_free(v->answer);
        v->answer = yyjson_read(base_buf_at(&fetch->in), base_buf_len(&fetch->in), 0);
        fetch_free(fetch);
        v->fetch = NULL;
        if (status == 200 && yyjson_is_obj(yyjson_doc_get_root(v->answer)))
            v->then(v);
        else
            fail_by_answer(v, status);
    } else {
        sso_visit_fail(v, 502, "sso_provider", "the provider's %s cannot be reached: %s", v->what,
                       fetch->why);
    }
}

/* A visit that has had an answer has just given up its place, so it finds one. */
static bool has_room(const struct sso_visit *v)
{
    unsigned all = 0, of_sender = 0;
    for (const struct admin_call *c = TAILQ_FIRST(&v->call->port->calls); c != NULL;
         c = TAILQ_NEXT(c, link)) {
        const struct sso_visit *other = fetching(c);
        if (other != NULL && other->section == v->section) {
            all++;
            of_sender += memcmp(c->party.id, v->call->party.id, sizeof c->party.id) == 0;
        }
    }
    return all < SSO_REQUESTS_MAX && of_sender < SSO_SENDER_REQUESTS_MAX;
}

void sso_visit_fetch(struct sso_visit *v, const char *what, const char *url, const char *field,
                     bool post, sso_step *then)
{
    struct admin_call *c = v->call;
    const struct fetch_request request = {
        .server = &v->server,
        .method = post ? NULL : "GET",
        .path = "",
        .body = v->body,
        .body_len = post ? strlen(v->body) : 0,
        .fields = {"Accept: application/json", "User-Agent: Holdfast", field}};
    v->server = v->section->server;
    v->server.base_url = (char *)url;
    const bool is_optional = v->otherwise != NULL && !v->address_open;
    if (is_optional && v->server.request_timeout_ms > SSO_OPTIONAL_MS)
        v->server.request_timeout_ms = v->server.connect_timeout_ms = SSO_OPTIONAL_MS;
    v->what = what;
    v->then = then;
    if (!has_room(v))
        admin_call_fail(c, 429, "busy", "too many sign-ins wait for the provider: try again soon");
    else if (fetch_whole(c->port->people->sso->fetcher, &request, FETCH_IN_HIGH - 1, on_fetched, v,
                         &v->fetch) < 0)
        admin_call_fail(c, 503, "unavailable", "out of memory");
}

/* ---- discovery ---- */

static uint64_t now_ms(const struct sso_visit *v)
{
    return uv_now(v->call->port->people->service->loop);
}

/* After a reload, the cache's entry may belong to another provider. */
static bool may_use_cache(const struct sso_visit *v)
{
    return v->generation == v->call->port->people->generation;
}

static void on_document(struct sso_visit *v)
{
    char named[SSO_QUOTE_MAX];
    yyjson_val *root = yyjson_doc_get_root(v->answer), *issuer = yyjson_obj_get(root, "issuer");
    if (!oidc_is_issuer(&v->section->client, issuer)) {
        sso_visit_fail(v, 502, "sso_provider",
                       "the provider calls itself '%s', and [sso %s] has another issuer",
                       sso_quote(yyjson_get_str(issuer), named), v->section->name);
        return;
    }
    const char *why = oidc_discovery_read(&v->section->client, root, &v->at);
    if (why != NULL) {
        sso_visit_fail(v, 502, "sso_provider", "the provider cannot be used: %s", why);
        return;
    }
    if (may_use_cache(v))
        *v->known = (struct sso_known){v->at, now_ms(v) + SSO_DISCOVERY_S * UINT64_C(1000)};
    v->discovered(v);
}

void sso_visit_discover(struct sso_visit *v, sso_step *then)
{
    if (may_use_cache(v) && now_ms(v) < v->known->until_ms) {
        v->at = v->known->at;
        then(v);
        return;
    }
    struct proto_text url = proto_text_over(v->body, sizeof v->body); /* a GET has no body */
    oidc_put_discovery_url(&url, &v->section->client);
    v->discovered = then;
    sso_visit_fetch(v, "discovery document", url.base, NULL, false, on_document);
}
